// Decodes a playground link with the page's own scripts, and prints what it holds as JSON.
//
//   node tests/released/read_link.mjs FILE

import {readFileSync} from "node:fs";
import {runInThisContext} from "node:vm";

// The scripts are not modules: each uses global names of those before it.
for (const name of ["elements", "worker", "engine", "link"]) {
    const script = new URL(`../../playground/page/${name}.js`, import.meta.url);
    runInThisContext(readFileSync(script, "utf8"), {filename: script.pathname});
}
console.log(JSON.stringify(await readLink(readFileSync(process.argv[2], "utf8").trim())));
