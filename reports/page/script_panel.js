// The script of a design in JavaScript, with the line of the selected step marked.

class ScriptPanel {
    /**
     * @param {HTMLElement} host
     * @param {Trial} trial Its trace has a `script`.
     * @param {(step: number) => void} go
     */
    constructor(host, trial, go) {
        this.host = host;
        this.trial = trial;
        this.at = 0;
        /** @type {Map<number, {number: number}[]>} The steps of each line. */
        const steps = Map.groupBy(trial.steps, (/** @type {any} */ step) => step.script_line);
        /** @type {string[]} */
        const lines = trial.about.script;
        this.rows = lines.slice(0, lines.findLastIndex(Boolean) + 1).map((text, index) => {
            const here = steps.get(index + 1);
            const next = () => go((here.find(({number}) => number > this.at) ?? here[0]).number);
            const number = here
                ? el("button", {type: "button", title: "Go to the next step of this line", onclick: next}, String(index + 1))
                : el("span", {}, String(index + 1));
            return el("div", {class: "script_line"}, number, el("code", {}, text));
        });
        this.place = el("span", {class: "count"});
        this.scroller = el("div", {class: "script_lines", tabindex: 0, role: "group", "aria-label": "The script"}, this.rows);
        put(host, el("div", {class: "bar"}, el("b", {}, trial.about.script_file ?? "Script"), this.place), this.scroller);
        host.hidden = false;
        by_id("workbench").classList.add("scripted");
    }

    /**
     * @param {number} number The selected step.
     * @param {Picture | null} picture The picture, if it is shown. It hides the tables, so the script moves below it.
     */
    show(number, picture) {
        const {host, scroller, trial} = this;
        if (picture && !host.matches("#picture + *")) by_id("picture").after(host);
        if (!picture && host.matches("#picture + *")) by_id("tables_bench").prepend(host);
        this.at = number;
        // A frame covers several steps, and its caption describes one of them.
        const told = picture?.frames[picture.index].told;
        const line = (trial.step(told ?? number) ?? trial.step(number))?.script_line;
        const current = this.rows[line - 1];
        for (const row of this.rows) row.ariaCurrent = row === current ? "step" : null;
        this.place.textContent = current ? `line ${line}` : "no line runs in this step";
        if (!current) return;
        // scrollIntoView would move the whole page too.
        const top = current.offsetTop - scroller.scrollTop;
        if (top < 0 || top + current.offsetHeight > scroller.clientHeight)
            scroller.scrollTop = current.offsetTop - Math.max(0, scroller.clientHeight - current.offsetHeight) / 2;
    }
}
