// Builds elements. Strings become text nodes, so no story and no link can inject markup.

/** @typedef {Node | string | false | null | undefined} Child */

/**
 * @template {keyof HTMLElementTagNameMap} Name
 * @param {Name} name
 * @param {Record<string, string | number | boolean | ((event: any) => unknown)>} attributes
 *     A function is the listener for the event of that name. `false` leaves an attribute out.
 * @param {(Child | Child[])[]} children
 */
function tag(name, attributes = {}, ...children) {
    const element = document.createElement(name);
    for (const [key, value] of Object.entries(attributes)) {
        if (typeof value === "function") element.addEventListener(key, value);
        else if (value !== false) element.setAttribute(key, String(value));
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

/** @type {(id: string) => any} */
const byId = (id) => document.getElementById(id);

/** @type {(number: number) => string} */
const grouped = (number) => number.toLocaleString("en");

/** @type {(number: number, noun: string) => string} */
const counted = (number, noun) => `${grouped(number)} ${noun}${number === 1 ? "" : "s"}`;

/**
 * @param {string} label
 * @param {(event: MouseEvent) => unknown} click
 * @param {Record<string, string | boolean>} attributes
 */
function button(label, click, attributes = {}) {
    return tag("button", {type: "button", click, ...attributes}, label);
}

/** @type {(value: string, label?: string) => HTMLOptionElement} */
const option = (value, label = value) => tag("option", {value}, label);

/**
 * A menu that shows `value`, also if that is none of its choices.
 * @param {string[]} choices
 * @param {string} value
 * @param {(value: string) => void} choose
 * @param {Record<string, string>} attributes
 */
function menu(choices, value, choose, attributes = {}) {
    const options = [...new Set([...choices, value])].map((each) => option(each, each || "–"));
    const select = tag("select", {change: () => choose(select.value), ...attributes}, options);
    select.value = value;
    return select;
}

/**
 * A line of text with a button that copies it.
 * @param {string} label
 * @param {string} text
 */
function copyLine(label, text) {
    const field = tag("input", {readonly: true, value: text, "aria-label": label, focus: () => field.select()});
    const copy = async () => {
        // Where a page may not use the clipboard, the user can still copy the selection.
        field.select();
        try {
            await navigator.clipboard.writeText(text);
            fill(control, "Copied");
        } catch {
            fill(control, "Selected");
        }
    };
    const control = button("Copy", copy, {"aria-live": "polite"});
    return tag("div", {class: "copy"}, tag("span", {class: "soft"}, label), field, control);
}

/**
 * @param {string} name
 * @param {string} text
 */
function saveFile(name, text) {
    const address = URL.createObjectURL(new Blob([text], {type: name.endsWith(".js") ? "text/javascript" : "application/json"}));
    tag("a", {href: address, download: name}).click();
    setTimeout(() => URL.revokeObjectURL(address), 60_000);
}
