import {test} from "node:test";
import {fileURLToPath} from "node:url";
import {checkWorkerAsync} from "redeliver";

const worker = fileURLToPath(new URL("worker.mjs", import.meta.url));

test("each order is charged once", ({signal}) =>
    checkWorkerAsync(["--effects-in", "paid:{}", "--", "node", worker], {signal}));
