// node supervisor.js RUNNER_PID PROGRAM ARGS...
//
// Runs the program, and stops it if the test runner dies, as when a timeout kills the runner's process.
// Node cannot ask the kernel for that (PR_SET_PDEATHSIG), and a killed runner cannot stop anything itself.
"use strict";

const {spawn} = require("node:child_process");
const {constants} = require("node:os");

const [runnerPid, program, ...args] = process.argv.slice(2);
// These come first, or an early signal would end this process and leave the program running.
for (const signal of /** @type {const} */ (["SIGHUP", "SIGINT", "SIGTERM"]))
    process.on(signal, () => child.kill(signal));
const child = spawn(program, args, {stdio: "inherit"});

child.on("error", (error) => {
    console.error(`cannot start ${program}: ${error.message}`);
    process.exit(127);
});
child.on("exit", (code, signal) => process.exit(code ?? 128 + constants.signals[signal]));

// A second SIGTERM, more than a second after the first, ends redeliver at once.
setInterval(() => {
    if (process.ppid !== Number(runnerPid)) child.kill("SIGTERM");
}, 200);
