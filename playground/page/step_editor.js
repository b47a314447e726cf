// Shows a pipeline as lists of steps, which the user edits by dragging, with buttons or with the keyboard.

/** @typedef {(string | number)[]} Path From the story's `system` to a value. */

/** @type {(path: Path) => string} */
const pointerOf = (path) =>
    ["/system", ...path.map((key) => String(key).replaceAll("~", "~0").replaceAll("/", "~1"))].join("/");

const listTitles = new Map([
    ["if_exists", "if it exists"],
    ["if_missing", "if it is missing"],
    ["on_error", "on an error"],
    ["on_no_answer", "without an answer"],
    ["on_give_up", "after the last attempt"],
]);

/** @param {Record<string, any>} step */
function stepLabel(step) {
    const options = Object.keys(step).filter((key) => key !== verbOf(step) && !Array.isArray(step[key]));
    return [
        tag("b", {}, stepWords(step)),
        ...options.map((key) => tag("span", {class: "soft"}, ` ${key}: ${valueText(step[key])}`)),
    ];
}

class StepEditor {
    /**
     * @param {HTMLElement} host
     * @param {(story: any) => void} onChange
     */
    constructor(host, onChange) {
        this.host = host;
        this.onChange = onChange;
        this.marks = new StepMarks(host);
        /** @type {any} */
        this.story = undefined;
        /** The pointer of the step whose form is open. */
        this.opened = "";
        /** @type {WeakMap<Element, Path>} Of each list. */
        this.listPaths = new WeakMap();
        // Safari leaves the focus in a field when a button is tapped, so that button would miss what was typed.
        addEventListener("pointerdown", ({target}) => {
            const field = document.activeElement;
            if (field instanceof HTMLInputElement && field !== target && host.contains(field)) field.blur();
        });
    }

    /** @param {any} story */
    static canShow(story) {
        const handlers = story?.system?.handlers;
        return story?.system?.kind === "pipeline" && isObject(handlers) && Object.values(handlers).every(isObject);
    }

    /** @param {any} story */
    show(story) {
        if (JSON.stringify(story) === JSON.stringify(this.story)) return;
        this.story = story;
        this.opened = "";
        this.draw();
    }

    /** @param {Path} path */
    at(path) {
        return path.reduce((value, key) => value[key], this.story.system);
    }

    /** @param {string} [focus] The `data-focus` of the control that gets the focus, if that is another than before. */
    draw(focus = /** @type {HTMLElement} */ (document.activeElement)?.dataset.focus) {
        const {system} = this.story;
        const parts = ["queues", "tables", "services"]
            .filter((part) => namesIn(system[part]).length > 0)
            .map((part) =>
                tag("span", {"data-pointer": pointerOf([part])}, tag("span", {class: "soft"}, part), " ", namesIn(system[part]).join(", ")),
            );
        const handlers = namesIn(system.handlers).map((name) => this.handler(name));
        fill(this.host, tag("div", {class: "parts"}, this.broker(), this.messages(), parts), tag("div", {class: "handlers"}, handlers));
        this.marks.update();
        if (focus) /** @type {HTMLElement} */ (this.host.querySelector(`[data-focus="${CSS.escape(focus)}"]`))?.focus();
    }

    /**
     * @param {string} announcement For screen readers.
     * @param {string} [focus]
     */
    changed(announcement, focus) {
        this.draw(focus);
        fill(byId("announcement"), announcement);
        this.onChange(this.story);
    }

    broker() {
        const {system} = this.story;
        /** @param {string} kind */
        const choose = (kind) => {
            if (isObject(system.broker)) system.broker.kind = kind;
            else system.broker = kind;
            this.changed(`The broker is ${kind}.`);
        };
        const brokers = ["redis", "kafka", "rabbitmq", "sqs", "rocketmq", "pulsar"];
        const current = valueText(system.broker?.kind ?? system.broker ?? "");
        const select = menu(brokers, current, choose, {id: "broker", "data-focus": "broker"});
        return tag("label", {"data-pointer": pointerOf(["broker"])}, tag("span", {class: "soft"}, "broker"), " ", select);
    }

    /** A story that lists its messages, or has a rate, is edited as text. */
    messages() {
        const {workload} = this.story;
        if (!(workload?.runs > 0)) return undefined;
        const change = () => {
            workload.runs = typedValue(count.value);
            this.onChange(this.story);
        };
        const count = tag("input", {type: "number", min: 1, value: workload.runs, id: "messages", "data-focus": "messages", change});
        return tag("label", {}, tag("span", {class: "soft"}, "messages"), " ", count);
    }

    /** @param {string} name */
    handler(name) {
        const path = ["handlers", name];
        const handler = this.at(path);
        const source = handler.on?.rows ? `rows of ${handler.on.rows}` : valueText(handler.on);
        const change = () => {
            handler.count = typedValue(count.value);
            this.onChange(this.story);
        };
        const count = tag("input", {type: "number", min: 0, value: handler.count ?? 1, "aria-label": `Copies of ${name}`, "data-focus": `count ${name}`, change});
        const branches = [...listTitles.keys()].filter((key) => Array.isArray(handler[key]));
        const addErrors = () => {
            handler.on_error = [];
            this.changed("Added a list for errors.", `add ${pointerOf([...path, "on_error"])}`);
        };
        return tag(
            "section",
            {class: "handler", "data-pointer": pointerOf(path)},
            tag("header", {}, tag("div", {}, tag("h2", {}, name), tag("small", {}, `on ${source}`)), tag("label", {}, "×", count)),
            Array.isArray(handler.steps) && this.list([...path, "steps"]),
            branches.map((key) => this.branch([...path, key])),
            !handler.on_error && button("+ on an error", addErrors, {class: "quiet"}),
        );
    }

    /** @param {Path} path */
    branch(path) {
        const key = String(path.at(-1));
        const title = listTitles.get(key) ?? key;
        const remove = () => {
            delete this.at(path.slice(0, -1))[key];
            this.changed(`Removed the list “${title}”.`);
        };
        const control = button("✕", remove, {class: "quiet", "aria-label": `Remove the list “${title}”`});
        return tag("div", {class: "branch"}, tag("div", {class: "soft title"}, tag("span", {}, title), control), this.list(path));
    }

    /** @param {Path} path */
    list(path) {
        const steps = this.at(path);
        const pointer = pointerOf(path);
        const offered = offeredSteps(this.story.system, this.at(path.slice(0, 2)));
        const add = () => {
            if (adder.value === "") return;
            const step = offered[Number(adder.value)];
            // A new step almost always belongs before the answer.
            const endsInAnswer = steps.length > 0 && ["ack", "nack", "reply"].includes(verbOf(asObject(steps.at(-1))));
            const index = steps.length - Number(endsInAnswer);
            steps.splice(index, 0, step);
            this.opened = "";
            this.changed(`Added ${stepWords(asObject(step))} as step ${index + 1}.`, `${pointer}/${index}`);
        };
        const choices = offered.map((step, index) => option(String(index), stepWords(asObject(step))));
        const adder = tag("select", {class: "add", "aria-label": `Add a step to ${path[1]}`, "data-focus": `add ${pointer}`, change: add}, option("", "+ step"), choices);
        const items = tag("ol", {}, steps.map((/** @type {Step} */ _, /** @type {number} */ index) => this.step(path, index)));
        const end = steps.length > 0 && this.gap("after", [...path, steps.length - 1]);
        const element = tag("div", {class: "list", "data-pointer": pointer}, items, end, adder);
        this.listPaths.set(element, path);
        return element;
    }

    /**
     * @param {Path} list
     * @param {number} index
     */
    step(list, index) {
        const path = [...list, index];
        const pointer = pointerOf(path);
        const step = asObject(this.at(path));
        const verb = verbOf(step);
        const branches = branchNames.filter((key) => Array.isArray(step[key]));
        const toggle = () => {
            this.opened = this.opened === pointer ? "" : pointer;
            this.draw(pointer);
        };
        const words = tag(
            "button",
            {
                type: "button",
                class: "words",
                "data-focus": pointer,
                "aria-expanded": String(this.opened === pointer),
                "aria-describedby": "keys",
                click: toggle,
                keydown: (event) => this.handleKey(event.key, list, index) && event.preventDefault(),
            },
            stepLabel(step),
        );
        const row = tag("div", {class: "row"}, tag("span", {class: "grip", "aria-hidden": true}, "⠿"), words);
        const item = tag(
            "li",
            {class: "step", "data-pointer": pointer, "data-verb": verb},
            this.gap("before", path),
            row,
            this.opened === pointer && this.form(list, index),
            branches.map((key) => this.branch([...path, key])),
        );
        makeDraggable(row, item, (target, place) => this.move(list, index, this.listPaths.get(target), place));
        return item;
    }

    /**
     * The place between two steps. The page listens for clicks on it.
     * @param {"before" | "after"} side
     * @param {Path} path
     */
    gap(side, path) {
        const name = `${side} ${path.join(".")}`;
        const label = `Crash ${path[1]} ${side} ${stepWords(asObject(this.at(path)))}`;
        return tag("button", {type: "button", class: "gap", "data-gap": name, "data-focus": name, title: label}, tag("span", {class: "offscreen"}, label));
    }

    /**
     * @param {string} key
     * @param {Path} list
     * @param {number} index
     * @returns {boolean} True if the key was used.
     */
    handleKey(key, list, index) {
        const places = {ArrowUp: index - 1, ArrowDown: index + 2, Home: 0, End: this.at(list).length};
        if (Object.hasOwn(places, key)) this.move(list, index, list, places[key]);
        else if (key === "Delete" || key === "Backspace") this.remove(list, index);
        else return false;
        return true;
    }

    /**
     * @param {Path} from
     * @param {number} index
     * @param {Path} to
     * @param {number} place The index of the step before which it goes, counted before it is taken out.
     */
    move(from, index, to, place) {
        const [source, target] = [this.at(from), this.at(to)];
        const landing = source === target && place > index ? place - 1 : place;
        if (place < 0 || place > target.length || (source === target && landing === index)) return;
        const [step] = source.splice(index, 1);
        target.splice(landing, 0, step);
        // A move to another list may have renumbered the path to that list.
        const pointer = source === target ? pointerOf([...to, landing]) : "";
        this.opened = this.opened === pointerOf([...from, index]) ? pointer : "";
        this.changed(`${stepWords(asObject(step))} is now step ${landing + 1} of ${target.length}.`, pointer);
    }

    /**
     * @param {Path} list
     * @param {number} index
     */
    remove(list, index) {
        const steps = this.at(list);
        const [step] = steps.splice(index, 1);
        this.opened = "";
        const next = steps.length > 0 ? pointerOf([...list, Math.min(index, steps.length - 1)]) : `add ${pointerOf(list)}`;
        this.changed(`Removed ${stepWords(asObject(step))}.`, next);
    }

    /**
     * @param {Path} list
     * @param {number} index
     */
    form(list, index) {
        const step = asObject(this.at([...list, index]));
        const verb = verbOf(step);
        const {options, branches} = offeredOptions(this.story.system, step);
        /** @type {(key: string, value: any) => void} */
        const set = (key, value) => {
            if (value !== "") step[key] = value;
            else if (key === verb) step[key] = true;
            else delete step[key];
            this.at(list)[index] = shortest(step);
            // A field changes when it loses the focus. A new drawing would take away the control that is being clicked.
            fill(this.host.querySelector(".words[aria-expanded=true]"), stepLabel(step));
            this.onChange(this.story);
        };
        /** @param {string} key */
        const addList = (key) => {
            this.at(list)[index] = Object.assign(step, {[key]: []});
            this.changed("Added a list.", `add ${pointerOf([...list, index, key])}`);
        };
        const keys = [...(noArgument.includes(verb) || verb === "ack" ? [] : [verb]), ...Object.keys(options), ...Object.keys(step)];
        const fields = [...new Set(keys)]
            .filter((key) => !branchNames.includes(key) && !(key === verb && step[key] === true))
            .map((key) => {
                const value = Object.hasOwn(step, key) ? valueText(step[key]) : "";
                const offer = Object.hasOwn(options, key) ? options[key] : "";
                const named = {"data-focus": `option ${key}`, name: key};
                const field = Array.isArray(offer)
                    ? menu(["", ...offer], value, (text) => set(key, typedValue(text)), named)
                    : tag("input", {...named, value, placeholder: offer, change: (event) => set(key, typedValue(event.target.value.trim()))});
                return tag("label", {}, tag("span", {class: "soft"}, key), field);
            });
        const addBranch = branches
            .filter((key) => !step[key])
            .map((key) => button(`+ ${listTitles.get(key) ?? key}`, () => addList(key)));
        const actions = [
            button("↑", () => this.move(list, index, list, index - 1), {"aria-label": "Move up"}),
            button("↓", () => this.move(list, index, list, index + 2), {"aria-label": "Move down"}),
            button("Remove", () => this.remove(list, index)),
        ];
        return tag("div", {class: "form"}, fields, tag("div", {class: "actions"}, addBranch, actions));
    }

    /**
     * Puts a message at the innermost element that contains its place.
     * @param {Mistake | undefined} mistake
     * @returns {boolean} False if the lists do not show that place.
     */
    mark(mistake) {
        this.host.querySelector(".mistake")?.remove();
        this.host.querySelector(".wrong")?.classList.remove("wrong");
        const place = [...this.host.querySelectorAll(".handlers [data-pointer]")].findLast((each) =>
            `${mistake?.pointer}/`.startsWith(`${each.getAttribute("data-pointer")}/`),
        );
        if (!place) return false;
        place.classList.add("wrong");
        place.querySelector(":scope > :not(.gap)").after(tag("p", {class: "mistake", role: "alert"}, mistake.message));
        return true;
    }
}
