// What interpreter.cpp passes to the prelude.

declare const host: {
    /** Starts a call that takes time. `site` is 0 for the script's current call. */
    send(verb: number, site: number, ...texts: unknown[]): Promise<any>;
    /** Makes a call that returns at once. */
    ask(verb: number, site: number, ...texts: unknown[]): any;
    /** Ends the run when the promise settles. */
    watch(run: string, promise: Promise<unknown>): void;
    returnsValue(body: Function): boolean;
    site(): number;
    line(): number;
    nearest(word: string, ...known: string[]): string;
    /** In milliseconds. */
    duration(text: string): number | undefined;
};
declare const verbs: Record<string, number>;
/** The values of the script's settings. */
declare const values: Record<string, any>;
