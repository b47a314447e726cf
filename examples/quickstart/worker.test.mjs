import {test} from "node:test";
import {fileURLToPath} from "node:url";
import {checkWorker} from "redeliver";

const worker = fileURLToPath(new URL("worker.mjs", import.meta.url));

test("each order is charged once", () => checkWorker(["--effects-in", "paid:{}", "--", "node", worker]));
