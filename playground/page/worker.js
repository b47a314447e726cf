// Runs in a Web Worker, so that no trial can freeze the page. wasm_main.cpp is its other side.

/** @param {{postMessage: (message: object) => void, onmessage: unknown}} scope */
function serveRequests(scope) {
    /** @type {any} The exports of the module. */
    let simulator;
    let lastReport = 0;
    const memory = () => new DataView(simulator.memory.buffer);
    const notSupported = 58;
    const mostKeptBytes = 256 << 20;

    // The few system calls that the C and C++ libraries link. The simulator has no files and no environment.
    const system = {
        /** @type {(clock: number, precision: bigint, result: number) => number} */
        clock_time_get: (_clock, _precision, result) => {
            memory().setBigUint64(result, BigInt(Math.round(performance.now() * 1e6)), true);
            return 0;
        },
        /** @type {(count: number, bytes: number) => number} */
        environ_sizes_get: (count, bytes) => {
            for (const result of [count, bytes]) memory().setUint32(result, 0, true);
            return 0;
        },
        environ_get: () => 0,
        /** @param {number} code */
        proc_exit: (code) => {
            throw new Error(`it exited with ${code}`);
        },
    };

    /** @type {(done: number, total: number) => void} */
    const progress = (done, total) => {
        if (performance.now() - lastReport < 100) return;
        lastReport = performance.now();
        scope.postMessage({progress: {done, total}});
    };

    /** @param {WebAssembly.Module} module */
    const start = async (module) => {
        const instance = await WebAssembly.instantiate(module, {
            wasi_snapshot_preview1: new Proxy(system, {get: (known, name) => known[name] ?? (() => notSupported)}),
            env: {emscripten_notify_memory_growth: () => {}},
            page: {progress},
        });
        simulator = instance.exports;
        simulator._initialize();
    };

    /** @param {object} request */
    const answer = (request) => {
        const bytes = new TextEncoder().encode(JSON.stringify(request));
        const address = simulator.reserve(bytes.length);
        new Uint8Array(simulator.memory.buffer).set(bytes, address);
        const first = simulator.answer();
        const all = new Uint8Array(simulator.memory.buffer);
        return JSON.parse(new TextDecoder().decode(all.subarray(first, all.indexOf(0, first))));
    };

    scope.onmessage = async (/** @type {MessageEvent} */ {data}) => {
        try {
            if (!simulator) await start(data.module);
            scope.postMessage({answer: answer(data.request)});
            // The simulator keeps every version of a script that it has read, and a module's memory never shrinks.
            if (memory().byteLength > mostKeptBytes) simulator = undefined;
        } catch (error) {
            // After a trap the memory may be in any state, so the next request gets a new instance.
            simulator = undefined;
            // QuickJS measures only the module's own stack. See large_stack_bytes() in sim/wasm/fiber.cpp.
            const isTooDeep = data.request.file !== undefined && /call stack|too much recursion/.test(error.message);
            const message = isTooDeep
                ? "found an endless recursion, or values that are nested too deeply; allowed are 200 nested calls"
                : `the simulator itself failed: ${error.message}`;
            scope.postMessage({answer: {error: {message}}});
        }
    };
}
