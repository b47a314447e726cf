// Writes FOLDER/codemirror.js, which defines the global `CodeMirror`, and prints the notices of the packages in it.
//
//   node playground/bundle.mjs FOLDER
//
// FOLDER holds the node_modules of package.json.

// @ts-nocheck: the type checker has no types for Node.
import {readFileSync} from "node:fs";
import {createRequire} from "node:module";
import {join, resolve} from "node:path";

const folder = resolve(process.argv[2]);
const {buildSync} = createRequire(join(folder, "package.json"))("esbuild");
const {metafile} = buildSync({
    stdin: {contents: readFileSync(new URL("codemirror.mjs", import.meta.url), "utf8"), resolveDir: folder},
    absWorkingDir: folder,
    outfile: "codemirror.js",
    bundle: true,
    minify: true,
    globalName: "CodeMirror",
    metafile: true,
});

const packageOf = (file) => /^.*node_modules\/(@[^/]+\/)?[^/]+/.exec(file)?.[0];
const packages = [...new Set(Object.keys(metafile.inputs).map(packageOf))].filter(Boolean).sort();
const byLicence = Map.groupBy(packages, (each) => readFileSync(join(folder, each, "LICENSE"), "utf8"));
for (const [licence, names] of byLicence)
    console.log(`\n==> CodeMirror: ${names.join(" ").replaceAll("node_modules/", "")} <==\n${licence.trimEnd()}`);
