// Joins the page's files and the module into one HTML file.
//
//   node playground/pack.mjs MODULE.wasm CODEMIRROR.js NOTICES PAGE.html

// @ts-nocheck: the type checker has no types for Node.
import {readdirSync, readFileSync, renameSync, writeFileSync} from "node:fs";
import {gzipSync} from "node:zlib";

const [modulePath, editorPath, noticesPath, pagePath] = process.argv.slice(2);
const scripts = [
    "elements", "worker", "engine", "link", "steps", "dragging", "step_marks", "step_editor", "text_editor", "script_settings", "editor",
    "changes", "results", "playground",
];
const read = (name) => readFileSync(new URL(`page/${name}`, import.meta.url), "utf8");

const module = readFileSync(modulePath);
// The link leaves symbols undefined without a word, and the page would fail only when it starts.
const undefinedSymbols = WebAssembly.Module.imports(new WebAssembly.Module(module)).filter(
    (each) => !["wasi_snapshot_preview1", "page"].includes(each.module) && each.name !== "emscripten_notify_memory_growth",
);
if (undefinedSymbols.length > 0) {
    console.error(`playground: undefined symbols: ${undefinedSymbols.map(({name}) => name).join(" ")}`);
    process.exit(1);
}

const editor = readFileSync(editorPath, "utf8");
if (/<\/script|<!--/i.test(editor)) {
    console.error(`playground: ${editorPath} contains markup that would end its script element`);
    process.exit(1);
}

const examplesFolder = new URL("../examples/scripts/", import.meta.url);
const examples = readdirSync(examplesFolder)
    .filter((file) => file.endsWith(".js"))
    .sort()
    .map((file) => ({name: file.slice(0, -3), text: readFileSync(new URL(file, examplesFolder), "utf8")}));
// What `redeliver init script` writes comes first.
examples.unshift({name: "starter", text: readFileSync(new URL("../scenarios/script/starter.js", import.meta.url), "utf8")});

const packed = gzipSync(module, {level: 9});
const parts = {
    style: `<style>\n${read("playground.css")}</style>`,
    notices: readFileSync(noticesPath, "utf8").replaceAll("&", "&amp;").replaceAll("<", "&lt;"),
    examples: `<script type="application/json" id="examples">${JSON.stringify(examples).replaceAll("<", "\\u003c")}</script>`,
    codemirror: `<script>\n${editor}</script>`,
    module: `<script type="application/octet-stream" id="module">${packed.toString("base64")}</script>`,
    script: `<script>\n"use strict";\n${scripts.map((name) => read(`${name}.js`)).join("\n")}</script>`,
};
writeFileSync(`${pagePath}.new`, read("playground.html").replace(/<!-- (\w+) -->/g, (_, name) => parts[name]));
renameSync(`${pagePath}.new`, pagePath);
const megabytes = ({length}) => (length / 1e6).toFixed(1);
console.error(`playground: the module has ${megabytes(module)} MB, and ${megabytes(packed)} MB compressed`);
