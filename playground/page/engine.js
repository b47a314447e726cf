// The page's side of the simulator: it loads the module, and sends requests to a worker.

/**
 * Each request has a member `do`. All but the first two also have the members of a Source.
 *
 *     list                                 {systems: [{name, stories}], build}
 *     open     name                        {text}
 *     check                                Checked
 *     set      set                         {text}, with the settings applied; not for a script
 *     run                                  Search
 *     prove    only                        Search
 *     crash    line, side                  TrialChoice
 *     replay   seed, set                   Replayed
 *     explain  seed, set, promise, hints   Explained
 *
 * @typedef {{text: string, file?: string, settings?: string[]}} Source A script has a `file` and `--set` arguments.
 * @typedef {{message: string, line?: number, column?: number, pointer?: string}} Mistake
 * @typedef {{path: string, value: string, words: string[]}} Knob
 * @typedef {{
 *     json?: string, mistake?: Mistake, name?: string, promises?: string[], ignored?: string[],
 *     file?: string, about?: string, defaults?: Knob[], settings?: Knob[], warnings?: string[],
 * }} Checked A story has `json`, and a script has the members from `file` on.
 * @typedef {{seed: string, set: string[], promise?: string}} TrialChoice
 * @typedef {{
 *     name: string, sentence: string, is_required: boolean, held: number, violated: number, excused: number,
 *     first: TrialChoice | null,
 * }} PromiseCounts
 * @typedef {{
 *     outcome: "as_expected" | "wrong" | "inconclusive", trials: number, tried: string[], remarks: string[],
 *     notes: string[], unreached: string[], has_all_faults?: boolean,
 *     promises: PromiseCounts[], command: string,
 * }} Search
 * @typedef {{line: string, side: "before" | "during" | "after", label: string}} FaultPlace
 * @typedef {{name: string, is_required: boolean, evidence: string, why: string[], lines: number[]}} Violation
 * @typedef {{fingerprint: string, command: string, is_conclusive: boolean, places: FaultPlace[], broken: Violation[]}} Replayed
 * @typedef {{
 *     is_proven: boolean, summary: string, proof: string, also_breaks: string[], set: string[],
 *     edits: {path: string, before: string, after: string}[],
 * }} Fix
 * @typedef {{
 *     page: string, fixes: Fix[], violation?: Violation, places?: FaultPlace[], needs_fault?: boolean, shrunk?: string,
 *     is_complete?: boolean, rejected?: string[],
 * }} Explained
 */

/** The simulator has refused a request, or has failed. */
class Refusal extends Error {
    /** @param {Mistake} mistake */
    constructor(mistake) {
        super(mistake.message);
        this.mistake = mistake;
    }
}

/** The request was ended by `Engine.stop`. */
class Stopped extends Error {}

/** @param {string} text Base64, in either alphabet. */
function bytesOf(text) {
    const binary = atob(text.replaceAll("-", "+").replaceAll("_", "/"));
    const bytes = new Uint8Array(binary.length);
    for (let index = 0; index < bytes.length; ++index) bytes[index] = binary.charCodeAt(index);
    return bytes;
}

/** The module is part of the page, because a page that is opened as a file may not fetch another file. */
async function compileModule() {
    const packed = bytesOf(document.getElementById("module").textContent);
    const stream = new Blob([packed]).stream().pipeThrough(new DecompressionStream("gzip"));
    return WebAssembly.compile(await new Response(stream).arrayBuffer());
}

/** One worker, which answers one request after the other. */
class Engine {
    static source = URL.createObjectURL(new Blob([`(${serveRequests})(self);`], {type: "text/javascript"}));

    /** @param {WebAssembly.Module} module */
    constructor(module) {
        this.module = module;
        /** @type {Worker | undefined} */
        this.worker = undefined;
        /**
         * The first is the one that the worker has.
         * @type {{
         *     request: object, resolve: (answer: any) => void, reject: (error: Error) => void,
         *     onProgress?: (done: number, total: number) => void,
         * }[]}
         */
        this.waiting = [];
    }

    /**
     * Rejects with a Refusal or with Stopped.
     * @param {object} request
     * @param {(done: number, total: number) => void} [onProgress]
     * @returns {Promise<any>}
     */
    ask(request, onProgress) {
        return new Promise((resolve, reject) => {
            if (this.waiting.push({request, resolve, reject, onProgress}) === 1) this.sendNext();
        });
    }

    sendNext() {
        if (this.waiting.length === 0) return;
        if (!this.worker) {
            const worker = (this.worker = new Worker(Engine.source));
            worker.onmessage = ({data}) => worker === this.worker && this.receive(data);
            worker.onerror = () => this.stop(new Refusal({message: "the browser could not start the simulator"}));
        }
        this.worker.postMessage({module: this.module, request: this.waiting[0].request});
    }

    /** @param {{progress?: {done: number, total: number}, answer?: any}} message */
    receive({progress, answer}) {
        if (progress) return this.waiting[0].onProgress?.(progress.done, progress.total);
        const {resolve, reject} = this.waiting.shift();
        this.sendNext();
        if (answer.error) reject(new Refusal(answer.error));
        else resolve(answer);
    }

    /** A busy worker reads no messages, so it is ended. The next request starts another. */
    stop(reason = new Stopped()) {
        if (this.waiting.length === 0) return;
        this.worker.terminate();
        this.worker = undefined;
        for (const {reject} of this.waiting.splice(0)) reject(reason);
    }
}
