// What the pages of the course share: the types of their data, their words, and a way to build elements.

/**
 * @typedef {"once" | "lost" | "twice"} Outcome
 * @typedef {{name: string, sentence: string, subject?: string, evidence?: string}} CoursePromise
 * @typedef {{
 *     trace: any, outcome: Outcome, broken: CoursePromise[], redone: number, longest_wait_us: number | null,
 *     copies: number, code: PictureLine[],
 * }} Trial
 * @typedef {{actor: string, operation: string, point: "after" | "during", trial: number}} Crash
 * @typedef {{tried: number, failed: number, trial: number | null}} CrashProof `trial` is the first that fails.
 * @typedef {{options: number[], trial: number, calm?: number, crashes?: Crash[], proof?: CrashProof}} Form
 *     One combination of the switches.
 * @typedef {{
 *     name: string, title: string, chapter: string, question: string, file: string, route_minutes: number | null,
 * }} LessonLink
 * @typedef {{promise: string, label: string, harm?: string, when?: string, table?: string}} Wording
 * @typedef {{
 *     title: string, intro: string, words: Record<string, string>, lessons: LessonLink[], challenges: LessonLink[],
 *     exercises: LessonLink[], has_playground: boolean,
 * }} Course
 * @typedef {{label: string, options: {label: string, set?: string[]}[]}} Switch
 * @typedef {{lines: PictureLine[], since: number | null}} MarkedCode
 * @typedef {{
 *     name: string, title: string, chapter: string, takeaway: string,
 *     promises: string[], wording?: Wording[], lists_promises?: boolean, draws_lag?: boolean,
 *     predict: {setup: string, question: string, answers: string[], correct: number, explanation: string},
 *     watch: {text: string, tables?: string[], hide?: string[]},
 *     break: {text: string, switches?: Switch[], slider?: {label: string}},
 *     prove: {text: string, set?: string[], only?: string[]},
 *     opening?: {text: string, stops: string[]}, goal?: {breaks?: string, survives?: string, hint: string},
 * }} Lesson A challenge has a `goal`, and neither `predict` nor `prove`.
 * @typedef {{
 *     course: Course, lesson?: Lesson, trials: Trial[], forms: Form[], kills: Kills,
 *     code: {course: MarkedCode, route: MarkedCode},
 *     exercise?: {name: string, task: string[], script: string, commands: string[]},
 *     slider?: {value: string, trial: number}[],
 *     proof: {trial: number, faults: number, command: string, holds: CoursePromise[]},
 * }} CourseData Only `course` is present on the index page.
 * @typedef {Node | string | false | null | undefined} Child
 */

/** @type {CourseData} */
const courseData = JSON.parse(document.getElementById("course-data").textContent);

/**
 * Returns a text of course.json, with each {placeholder} filled in.
 * @param {string} key
 * @param {Record<string, string | number>} values
 */
function say(key, values = {}) {
    const pattern = courseData.course.words[key] ?? key;
    return pattern.replace(/\{(\w+)\}/g, (whole, name) =>
        Object.hasOwn(values, name) ? String(values[name]) : whole,
    );
}

/**
 * Builds an element. Strings become text nodes, so a lesson cannot inject markup.
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Record<string, string | number | boolean | ((event: Event) => void)>} attributes
 *     A function is the listener for the event of that name.
 * @param {(Child | Child[])[]} children
 */
function tag(name, attributes = {}, ...children) {
    const element = document.createElement(name);
    for (const [key, value] of Object.entries(attributes)) {
        if (typeof value === "function") element.addEventListener(key, value);
        else element.setAttribute(key, String(value));
    }
    fill(element, ...children);
    return element;
}

/**
 * Replaces the children of an element, and skips those that are false or empty.
 * @param {Element} element
 * @param {(Child | Child[])[]} children
 */
function fill(element, ...children) {
    element.replaceChildren(.../** @type {(Node | string)[]} */ (children.flat().filter(Boolean)));
}

/**
 * Returns the text of a lesson, with what stands between backticks as code. A name such as run-1 stays on one line.
 * @param {string} text
 * @returns {Child[]}
 */
function prose(text = "") {
    return text.split(/(`[^`]+`|\b[a-z]{1,12}-\d{1,4}\b)/).map((piece, index) => {
        if (index % 2 === 0) return piece;
        return piece.startsWith("`") ? tag("code", {}, piece.slice(1, -1)) : tag("span", {class: "name"}, piece);
    });
}

/**
 * @param {string} className
 * @param {(event: UIEvent) => unknown} click
 * @param {(Child | Child[])[]} children
 */
function button(className, click, ...children) {
    return tag("button", {type: "button", class: className, click}, ...children);
}

/**
 * Returns a symbol that repeats the text next to it, so screen readers skip it.
 * @param {string} symbol
 */
function sign(symbol) {
    return tag("span", {class: "sign", "aria-hidden": true}, symbol);
}

const outcomeSigns = {once: "✓", lost: "✕", twice: "×2", broken: "!"};

/** @param {keyof typeof outcomeSigns} outcome */
function badge(outcome) {
    return tag("span", {class: "badge", "data-outcome": outcome}, sign(outcomeSigns[outcome]), say(outcome));
}

/**
 * Returns a command with a button that copies it.
 * @param {string} text
 */
function commandLine(text) {
    // A line must not break inside an option such as --set.
    const pieces = text.split(/ (?=--)/).flatMap((piece, index) => [index > 0 && " ", tag("span", {}, piece)]);
    const code = tag("code", {}, pieces);
    const copy = async () => {
        // Where a page may not use the clipboard, the reader can still copy the selection.
        getSelection().selectAllChildren(code);
        try {
            await navigator.clipboard.writeText(text);
            fill(control, say("prove.copied"));
        } catch {
            fill(control, say("prove.selected"));
        }
    };
    const control = button("action", copy, say("prove.copy"));
    control.ariaLive = "polite";
    return tag("div", {class: "command"}, code, control);
}

/** @param {number} number */
function formatNumber(number) {
    try {
        return number.toLocaleString(document.documentElement.lang, {maximumFractionDigits: 1});
    } catch {
        // The language in a teacher's course.json may not be a valid language tag.
        return String(number);
    }
}

function prefersStillness() {
    return matchMedia("(prefers-reduced-motion: reduce)").matches;
}
