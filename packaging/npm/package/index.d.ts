export interface CheckOptions {
    /** The working directory of the run. */
    cwd?: string;
    /** Variables to add to the environment of the run. */
    env?: Record<string, string>;
    /** Each call writes its results into a new folder inside this one. The default is `out`. */
    out?: string;
}

export interface AsyncCheckOptions extends CheckOptions {
    /** Stops the run. The promise is rejected with the signal's reason after the workers have ended. */
    signal?: AbortSignal;
}

/** The worker did not pass. The message has the findings, or the reason why there is no result. */
export class WorkerTestError extends Error {
    constructor(message: string, exitCode: number, folder: string);
    /** The exit code of `redeliver test`, or 128 plus the number of the signal that ended it. */
    readonly exitCode: number;
    /** The output folder of this run. */
    readonly folder: string;
}

/** The path of the program that was installed with this package. */
export const programPath: string;

/**
 * Runs `redeliver test` with these arguments, and rejects with WorkerTestError unless the worker passes.
 * The event loop keeps running. Return or await the promise, or the test passes without a result.
 *
 * The worker runs in a sandbox: its file writes are private, and it reaches a mock server only with
 * `--allow-port`. If the machine denies user namespaces, the error has exit code 64 and shows the fix.
 *
 * @example
 * test("worker", ({signal}) => checkWorkerAsync(["--", "node", "worker.js"], {signal}), 600_000);
 */
export function checkWorkerAsync(args: readonly string[], options?: AsyncCheckOptions): Promise<void>;

/**
 * Runs `redeliver test` with these arguments, and throws WorkerTestError unless the worker passes.
 * The call blocks the event loop, which Vitest 3 reports as an error after 60 s. Prefer checkWorkerAsync.
 *
 * @example
 * test("worker", () => checkWorker(["--effects-in", "paid:{}", "--", "node", "worker.js"]));
 */
export function checkWorker(args: readonly string[], options?: CheckOptions): void;
