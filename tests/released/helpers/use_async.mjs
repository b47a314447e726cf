// Uses checkWorkerAsync of the npm package, in a copy of workers/, and prints what happened as JSON.

import path from "node:path";
import {checkWorkerAsync, WorkerTestError} from "redeliver";

const options = ["--effects", "cat done.txt", "--only", "published-twice", "--messages", "1", "--workers", "1", "--first"];
const command = ["sh", "-c", 'exec python3 worker.py "$MISTAKE" "$0" .', "{name}"];
const check = (MISTAKE, signal) =>
    checkWorkerAsync([...options, "--", ...command], {cwd: "workers", env: {MISTAKE}, out: "found", signal});

const passing = check("none");
const answer = {is_promise: passing instanceof Promise, resolves_with: typeof (await passing)};

const error = await check("no_unique_key").catch((reason) => reason);
answer.is_worker_test_error = error instanceof WorkerTestError;
answer.exit_code = error.exitCode;
answer.names_finding = error.message.includes("TWICE");
answer.out = path.basename(path.dirname(error.folder));

const controller = new AbortController();
const aborted = check("none", controller.signal);
controller.abort("stopped by the test");
answer.abort_rejects_with = await aborted.catch((reason) => reason);
console.log(JSON.stringify(answer));
