// Links that hold a story and a trial. All of it is after the #, which a browser sends to no server.

/** @typedef {Source & {trial?: TrialChoice, from?: string}} Shared `from` is such as "exercise=step-order". */

const linkStart = "#story=1.";
/** An older playground refuses this version, and does not take the script for a broken story. */
const scriptLinkStart = "#story=2.";
const longestLink = 32_000;
/** A short link can unpack to a thousand times its size. */
const mostLinkBytes = 256_000;

/**
 * Returns the part of the address from the # on.
 * @param {Shared} shared
 */
async function writeLink(shared) {
    const plain = new Blob([JSON.stringify(shared)]);
    const packed = await new Response(plain.stream().pipeThrough(new CompressionStream("deflate"))).arrayBuffer();
    const binary = Array.from(new Uint8Array(packed), (byte) => String.fromCharCode(byte)).join("");
    const start = shared.file === undefined ? linkStart : scriptLinkStart;
    const hash = start + btoa(binary).replaceAll("+", "-").replaceAll("/", "_").replaceAll("=", "");
    if (plain.size > mostLinkBytes || hash.length > longestLink)
        throw new Refusal({message: "this story is too large for a link; save it and send the file"});
    return hash;
}

/**
 * @param {string} hash
 * @returns {Promise<Shared>}
 */
async function readLink(hash) {
    /** @param {string} message */
    const refusal = (message) => new Refusal({message: `this link ${message}`});
    if (hash.length > longestLink)
        throw refusal(`is too large: it has ${grouped(hash.length)} characters, and ${grouped(longestLink)} are allowed`);
    const isScript = hash.startsWith(scriptLinkStart);
    if (!isScript && !hash.startsWith(linkStart)) throw refusal("is damaged, or was made by a newer playground");
    let shared;
    try {
        const packed = new Blob([bytesOf(hash.slice(linkStart.length))]);
        const reader = packed.stream().pipeThrough(new DecompressionStream("deflate")).getReader();
        const pieces = [];
        let size = 0;
        for (let piece = await reader.read(); !piece.done; piece = await reader.read()) {
            pieces.push(piece.value);
            size += piece.value.length;
            if (size > mostLinkBytes) throw refusal(`is too large: it holds more than ${grouped(mostLinkBytes)} bytes`);
        }
        shared = JSON.parse(await new Blob(pieces).text());
    } catch (error) {
        throw error instanceof Refusal ? error : refusal("is damaged; perhaps its end was cut off");
    }
    /** @param {unknown} value */
    const isText = (value) => typeof value === "string";
    const {text, file, settings, trial, from} = shared ?? {};
    const isTrial = isText(trial?.seed) && Array.isArray(trial.set) && [trial.promise ?? "", ...trial.set].every(isText);
    if (!isText(text) || (trial !== undefined && !isTrial)) throw refusal("holds no story");
    if (isScript && !(isText(file) && Array.isArray(settings) && settings.every(isText))) throw refusal("holds no script");
    const source = isScript ? {text, file, settings} : {text};
    return {...source, from: isText(from) ? from : "", trial: trial && {seed: trial.seed, set: trial.set, promise: trial.promise}};
}
