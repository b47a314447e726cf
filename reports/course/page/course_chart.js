// The slider of Break it, next to two bar charts: what each value costs in duplicate work and in recovery time.

/** @param {number | null} microseconds */
function formatWait(microseconds) {
    if (microseconds === null) return say("chart.never");
    if (microseconds < 1e6) return say("chart.milliseconds", {number: formatNumber(Math.round(microseconds / 1e3))});
    return say("chart.seconds", {number: formatNumber(microseconds / 1e6)});
}

class TradeoffChart {
    /**
     * @param {string} label
     * @param {{value: string, trial: number}[]} stops
     * @param {Trial[]} trials
     * @param {(position: number) => void} onChange
     */
    constructor(label, stops, trials, onChange) {
        this.stops = stops;
        this.onChange = onChange;
        const results = stops.map(({trial}) => trials[trial]);
        this.series = [
            this.bars("redone", results.map(({redone}) => redone), formatNumber),
            this.bars("wait", results.map(({longest_wait_us}) => longest_wait_us), formatWait),
        ];
        this.value = tag("strong");
        this.input = tag("input", {type: "range", min: 0, max: stops.length - 1, value: 0, "aria-label": label});
        this.input.addEventListener("input", () => onChange(this.input.valueAsNumber));
        // A click on the thumb selects its value too, although the input does not change.
        this.input.addEventListener("click", () => this.position === undefined && onChange(this.input.valueAsNumber));
        this.element = tag(
            "div",
            {class: "chart"},
            tag("div", {class: "dial"}, tag("div", {class: "reading"}, tag("h2", {}, prose(label)), this.value), this.input),
            this.series.map(({element}) => element),
        );
    }

    /**
     * @param {string} name
     * @param {(number | null)[]} values Null stands for a message that never takes effect.
     * @param {(value: number) => string} format
     */
    bars(name, values, format) {
        const largest = Math.max(1, ...values);
        const texts = values.map(format);
        const columns = values.map((value, position) => {
            const bar = tag("i", {class: value === null ? "never" : ""});
            bar.style.height = `${(100 * (value ?? largest)) / largest}%`;
            const title = `${this.stops[position].value}: ${texts[position]}`;
            return tag("span", {title, click: () => this.onChange(position)}, bar);
        });
        const reading = tag("strong");
        // With many values there is room only for the labels of some.
        const every = Math.ceil(values.length / 7);
        const labels = this.stops.map(({value}, position) => tag("span", {}, position % every === 0 && value));
        const description = columns.map(({title}) => title).join(", ");
        const element = tag(
            "div",
            {class: `series ${name}`},
            tag("div", {class: "reading"}, tag("h2", {}, say(`chart.${name}`)), reading),
            tag("div", {class: "bars", role: "img", "aria-label": description}, columns),
            tag("div", {class: "axis", "aria-hidden": true}, labels),
        );
        return {element, columns, reading, texts};
    }

    /** @param {number | undefined} position Undefined while the picture shows a trial that is not the slider's. */
    select(position) {
        this.position = position;
        const isActive = position !== undefined;
        if (isActive) this.input.valueAsNumber = position;
        this.input.ariaValueText = String(this.stops[this.input.valueAsNumber].value);
        this.value.textContent = isActive ? this.input.ariaValueText : say("chart.drag");
        this.element.classList.toggle("active", isActive);
        for (const {columns, reading, texts} of this.series) {
            columns.forEach((column, index) => column.classList.toggle("selected", index === position));
            reading.textContent = isActive ? texts[position] : "";
        }
    }
}
