// What all parts of the page share: elements, the state with its address, and who wants to know.

/** An element. What comes from the trace gets in as text and in no other way. */
function el(name, attributes = {}, ...children) {
    return filled(document.createElement(name), attributes, children);
}

function svg(name, attributes = {}, ...children) {
    return filled(document.createElementNS("http://www.w3.org/2000/svg", name), attributes, children);
}

function filled(element, attributes, children) {
    for (const [key, value] of Object.entries(attributes)) {
        if (value === undefined || value === false || value === null) continue;
        if (key.startsWith("on")) element.addEventListener(key.slice(2), value);
        else element.setAttribute(key, value === true ? "" : value);
    }
    element.append(
        ...children.flat().filter((child) => child !== undefined && child !== null && child !== ""),
    );
    return element;
}

/** Puts children in the place of whatever there is. */
function put(host, ...children) {
    host.replaceChildren();
    return filled(host, {}, children);
}

const by_id = (id) => document.getElementById(id);

/** A button that puts a text on the clipboard, and says so. */
function copy_button(text, label = "copy", title = "Copy") {
    const button = el("button", {type: "button", class: "copy", title}, label);
    button.addEventListener("click", async () => {
        await put_on_clipboard(typeof text === "function" ? text() : text);
        button.textContent = "copied ✓";
        setTimeout(() => {
            button.textContent = label;
        }, 1200);
    });
    return button;
}

async function put_on_clipboard(text) {
    try {
        await navigator.clipboard.writeText(text);
    } catch {
        // A file:// page may not be trusted with the clipboard; a selection always works.
        const area = el("textarea", {class: "offscreen"});
        area.value = text;
        document.body.append(area);
        area.select();
        document.execCommand("copy");
        area.remove();
    }
}

const command_line = (command, label = "") =>
    el("div", {class: "command"}, label && el("i", {}, label), el("code", {}, command), copy_button(command));

// Links are addresses like any other: `view.follow_address` brings the reader there.
const step_link = (number, label = `step ${number}`) =>
    el("a", {class: "step", href: `#step=${number}`}, label);
const run_link = (run, label = run) => el("a", {class: "run", href: `#focus=${encodeURIComponent(run)}`}, label);

/**
 * What the reader has chosen. Every choice is in the address, so that it can be sent to somebody:
 * `#step=14&focus=run-2&lane=worker-1`.
 */
const view = {
    trial: null,
    state: {step: 0, focus: "", lane: "", filter: "", only: "", detail: "", scale: "", theme: "", try: "", view: ""},
    listeners: [],

    /** Calls back with the state and the names of what changed. */
    observe(listener) {
        this.listeners.push(listener);
    },

    change(changes) {
        const changed = new Set();
        for (const [key, value] of Object.entries(changes)) {
            if (this.state[key] === value) continue;
            this.state[key] = value;
            changed.add(key);
        }
        if (changed.size === 0) return;
        // Browsers slow down pages that rewrite their address with every frame.
        clearTimeout(this.writing_);
        this.writing_ = setTimeout(() => this.write_address(), 60);
        for (const listener of this.listeners) listener(this.state, changed);
    },

    write_address() {
        const parts = Object.entries(this.state)
            .filter(([, value]) => value)
            .map(([key, value]) => `${key}=${encodeURIComponent(value)}`);
        history.replaceState(null, "", "#" + parts.join("&"));
    },

    /** To what an address names after its #; `part=plan` is a place on the page. */
    follow_address(hash, otherwise = {}) {
        const read = Object.fromEntries(new URLSearchParams(hash.slice(1)));
        const changes = {...otherwise};
        for (const key of Object.keys(this.state))
            if (key in read) changes[key] = key === "step" ? Number(read[key]) || 0 : read[key];
        if (changes.step) changes.step = Math.min(Math.max(changes.step, this.trial.first), this.trial.last);
        this.change(changes);
        // At once, or the same link leads nowhere when it is clicked again.
        this.write_address();
        if (read.part) by_id(read.part)?.scrollIntoView();
    },
};

function show_theme() {
    const {theme} = view.state;
    if (theme) document.documentElement.dataset.theme = theme;
    else delete document.documentElement.dataset.theme;
    const [sign, word] = {light: ["○", "light"], dark: ["●", "dark"]}[theme] ?? ["◐", "auto"];
    put(by_id("theme"), sign, el("span", {class: "wide"}, ` ${word}`));
}

const next_theme = () => view.change({theme: {"": "dark", dark: "light", light: ""}[view.state.theme] ?? ""});
