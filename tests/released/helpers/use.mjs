// Uses every function of the npm package, in a copy of workers/, and prints what happened as JSON.

import fs from "node:fs";
import {createRequire} from "node:module";
import path from "node:path";
import {checkWorker, programPath, WorkerTestError} from "redeliver";

const options = ["--effects", "cat done.txt", "--only", "published-twice", "--messages", "1", "--workers", "1", "--first"];
const command = ["sh", "-c", 'exec python3 worker.py "$MISTAKE" "$0" .', "{name}"];
const check = (MISTAKE) => checkWorker([...options, "--", ...command], {cwd: "workers", env: {MISTAKE}, out: "found"});

const answer = {
    program: path.basename(programPath),
    can_be_required: createRequire(import.meta.url)("redeliver").checkWorker === checkWorker,
    returns: typeof check("none"),
};
try {
    check("no_unique_key");
} catch (error) {
    answer.is_worker_test_error = error instanceof WorkerTestError;
    answer.exit_code = error.exitCode;
    answer.names_finding = error.message.includes("TWICE");
    answer.out = path.basename(path.dirname(error.folder));
    answer.has_reports = ["report.json", "junit.xml"].every((name) => fs.existsSync(path.join(error.folder, name)));
}
console.log(JSON.stringify(answer));
