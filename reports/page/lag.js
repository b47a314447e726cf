// Lag over time: the messages that are published and not yet settled or dropped.

/**
 * The steps that change the lag, each with the lag after it. A trace that begins in the middle of a
 * trial does not say what was waiting by then, so its lag is relative to its first step.
 */
function lag_of(trial) {
    const is_relative = trial.first > 1;
    const copies = new Map();
    const dropped = new Set();
    const changes = [];
    let lag = 0;
    let last_new;
    for (const step of trial.steps) {
        const message = trial.run_of(step);
        if (!message) continue;
        // A dropped message that is delivered after all, as to a new consumer group, counts again.
        const is_back = is_delivery(step) && copies.get(message) === 0 && dropped.has(message);
        if (step.meaning === "published" || is_back) {
            if (!copies.has(message)) last_new = step;
            copies.set(message, (copies.get(message) ?? 0) + 1);
            changes.push({step, lag: ++lag});
        } else if (step.meaning === "settled" || step.meaning === "dropped") {
            const waiting = copies.get(message) ?? (is_relative ? 1 : 0);
            if (waiting === 0) continue;
            copies.set(message, waiting - 1);
            lag -= 1;
            if (step.meaning === "dropped") dropped.add(message);
            else dropped.delete(message);
            // A publication that trims the stream adds first, and nobody sees the lag in between.
            const before = changes.at(-1);
            const is_at_once = before?.step.number === step.number - 1 && before.step.at_us === step.at_us;
            if (is_at_once && step.meaning === "dropped" && before.step.meaning === "published") before.lag = lag;
            changes.push({step, lag});
        }
    }
    const peak = changes.reduce((most, each) => (each.lag > most.lag ? each : most), changes[0]);
    const lowest = changes.reduce((least, each) => Math.min(least, each.lag), 0);
    return {changes, peak, lowest, last_new, is_relative};
}

const is_lag_fault = (step) => strikes.has(step.kind) || Boolean(step.fault);

// ------------------------------------------------------------------ the axes

const most_lag_gaps = 4;
const lag_gap_percent = 9;

/**
 * The idle stretches between sorted `times` that would squeeze everything else on a linear axis:
 * each lasts at least a second, and twice as long as all the time that is left to draw.
 */
function idle_gaps(times) {
    const gaps = times
        .slice(1)
        .map((to, i) => ({from: times[i], to}))
        .sort((a, b) => b.to - b.from - (a.to - a.from))
        .slice(0, most_lag_gaps);
    let rest = times.at(-1) - times[0];
    let count = 0;
    gaps.forEach(({from, to}, i) => {
        rest -= to - from;
        if (rest > 0 && to - from >= Math.max(1_000_000, 2 * rest)) count = i + 1;
    });
    return gaps.slice(0, count).sort((a, b) => a.from - b.from);
}

/** A time axis from 0 to 100 percent. It is linear, except that each gap has a fixed width. */
class LagAxis {
    constructor(from, to, gaps) {
        const idle = gaps.reduce((sum, gap) => sum + gap.to - gap.from, 0);
        this.gaps = gaps;
        this.from = from;
        this.percent_per_us = (100 - gaps.length * lag_gap_percent) / Math.max(to - from - idle, 1);
        this.stretches = [from, ...gaps.map((gap) => gap.to)].map((start, i) => [start, gaps[i]?.from ?? to]);
    }

    percent(at_us) {
        let percent = (at_us - this.from) * this.percent_per_us;
        for (const {from, to} of this.gaps) {
            const inside = Math.min(Math.max(at_us - from, 0), to - from);
            percent += (inside / (to - from)) * lag_gap_percent - inside * this.percent_per_us;
        }
        return percent;
    }

    /** Times to label, at least `apart` percent from each other. Each stretch gets its start if it can. */
    ticks(apart) {
        const least = apart / this.percent_per_us;
        const second = 1_000_000;
        const step =
            least > 10 * second ? 30 * second * round_step(least / (30 * second)) : round_step(least);
        const candidates = this.stretches.map(([from]) => from);
        for (const [from, to] of this.stretches)
            for (let at = Math.ceil(from / step) * step; at <= to; at += step) candidates.push(at);
        const chosen = [];
        for (const at of candidates)
            if (chosen.every((other) => Math.abs(this.percent(at) - this.percent(other)) >= 0.99 * apart))
                chosen.push(at);
        const unit = step >= 1000 ? 1000 : 1;
        return chosen.map((at) => ({percent: this.percent(at), text: exact_length(at - (at % unit))}));
    }
}

/** The least of 1, 2, 5, 10, 20, … that is no less than this. */
function round_step(least) {
    for (let unit = 1; ; unit *= 10)
        for (const digit of [1, 2, 5]) if (digit * unit >= least) return digit * unit;
}

/** Short enough for a gap on a phone. */
function gap_text(microseconds) {
    const seconds = Math.round(microseconds / 1_000_000);
    if (seconds >= 7200) return `${Math.round(seconds / 3600)}h`;
    return seconds >= 120 ? `${Math.round(seconds / 60)}m` : `${seconds}s`;
}

// ------------------------------------------------------------------ the plot

/** Everything is placed in percent, so the plot fits any window and paper without being drawn again. */
class LagPlot {
    constructor(host, trial, on_pick) {
        this.host = host;
        this.trial = trial;
        this.on_pick = on_pick;
        this.lag = lag_of(trial);
        this.numbers = this.lag.changes.map(({step}) => step.number);
        host.hidden = this.numbers.length === 0;
    }

    /** With the scale "virtual" the time axis is linear. Otherwise long idle gaps are shortened. */
    draw(scale) {
        if (this.host.hidden) return;
        const {trial, lag} = this;
        const from = lag.is_relative ? trial.steps[0].at_us : 0;
        const marked = trial.steps.filter((step) => is_lag_fault(step) || trial.breaches.has(step.number));
        const times = [...lag.changes.map(({step}) => step), ...marked].map((step) => step.at_us);
        const gaps = scale === "virtual" ? [] : idle_gaps([from, ...times, trial.end_us].sort((a, b) => a - b));
        this.axis = new LagAxis(from, trial.end_us, gaps);
        this.step = round_step((Math.max(lag.peak.lag, 0) - lag.lowest) / 4);
        this.bottom = Math.floor(lag.lowest / this.step) * this.step;
        this.top = Math.max(Math.ceil(lag.peak.lag / this.step), 1) * this.step;
        this.cursor = el("span", {class: "lag_cursor"});
        this.readout = el("span", {class: "lag_now"});
        const summary = el("span", {class: "lag_summary"}, ...this.summary());
        const title = lag.is_relative ? `Change in lag since step ${grouped(trial.first)}` : "Lag";
        const area = el(
            "div",
            {
                class: "lag_area",
                role: "img",
                "aria-label": `${title}, in messages over time: ${summary.textContent}`,
                onclick: (event) => this.pick(event),
            },
            ...this.grid(),
            ...this.gaps(),
            this.curve(),
            ...this.marks(marked),
            this.cursor,
        );
        put(
            this.host,
            el(
                "div",
                {class: "lag_words"},
                el("b", {title: "Messages that are published and not yet settled or dropped"}, title),
                this.readout,
                summary,
            ),
            el("div", {class: "lag_plot"}, area, this.time_labels("wide", 11), this.time_labels("narrow", 24)),
        );
    }

    set_at(number) {
        const step = this.trial.steps[this.trial.index_until(number)];
        if (this.host.hidden || !step) return;
        const lag = this.lag.changes[count_until(this.numbers, number) - 1]?.lag ?? 0;
        this.cursor.style.left = `${this.axis.percent(step.at_us)}%`;
        this.readout.textContent = `${this.messages(lag)} at ${moment(step.at_us)}`;
    }

    /** Selects the nearest step that changes the lag or is marked. */
    pick(event) {
        const {left, width} = event.currentTarget.getBoundingClientRect();
        const wanted = ((event.clientX - left) / width) * 100;
        const distance = (step) => Math.abs(this.axis.percent(step.at_us) - wanted);
        const steps = [...this.marked, ...this.lag.changes.map(({step}) => step)];
        this.on_pick(steps.reduce((best, step) => (distance(step) < distance(best) ? step : best)).number);
    }

    messages(lag) {
        const sign = lag < 0 ? "−" : this.lag.is_relative && lag > 0 ? "+" : "";
        return sign + counted(Math.abs(lag), "message");
    }

    summary() {
        const {trial} = this;
        const {changes, peak, last_new, is_relative} = this.lag;
        const last = changes.at(-1);
        const highest = peak.lag > 0 ? [step_link(peak.step.number, `peak ${this.messages(peak.lag)}`), "; "] : [];
        if (is_relative || trial.last < trial.about.step_count)
            return [...highest, "the trace holds only a part of the trial"];
        if (last.lag > 0) return [...highest, `never drains: ${this.messages(last.lag)} left`];
        const time = last.step.at_us - last_new.at_us;
        const drained = `drains in ${time < 1000 ? exact_length(time) : about_length(time)}`;
        return [...highest, step_link(last.step.number, drained), " after the last new message"];
    }

    /** From the top, in percent. */
    height(lag) {
        return ((this.top - lag) / (this.top - this.bottom)) * 100;
    }

    grid() {
        const lines = [];
        for (let lag = this.bottom; lag <= this.top; lag += this.step)
            lines.push(
                el(
                    "span",
                    {class: lag === 0 ? "lag_line zero" : "lag_line", style: `top:${this.height(lag)}%`},
                    el("span", {}, (lag < 0 ? "−" : "") + grouped(Math.abs(lag))),
                ),
            );
        return lines;
    }

    gaps() {
        return this.axis.gaps.map(({from, to}) =>
            el(
                "span",
                {
                    class: "lag_gap",
                    style: `left:${this.axis.percent(from)}%;width:${lag_gap_percent}%`,
                    title: `The lag does not change for ${about_length(to - from)}. Press t to draw this to scale.`,
                },
                el("span", {}, gap_text(to - from)),
            ),
        );
    }

    curve() {
        const zero = this.height(0).toFixed(2);
        const steps = this.lag.changes.map(
            ({step, lag}) => `H${this.axis.percent(step.at_us).toFixed(2)}V${this.height(lag).toFixed(2)}`,
        );
        const line = `M0 ${zero}${steps.join("")}H100`;
        return svg(
            "svg",
            {viewBox: "0 0 100 100", preserveAspectRatio: "none"},
            svg("path", {class: "lag_fill", d: `${line}V${zero}Z`}),
            svg("path", {class: "lag_curve", d: line}),
        );
    }

    /** Steps that would hide each other share one mark, whose title lists them. */
    marks(steps) {
        const {trial, axis} = this;
        const groups = [];
        for (const step of steps) {
            const group = groups.at(-1);
            if (group && axis.percent(step.at_us) - axis.percent(group[0].at_us) < 1.5) group.push(step);
            else groups.push([step]);
        }
        const words = (step) =>
            trial.breaches.has(step.number)
                ? `${moment(step.at_us)} ${trial.breaches.get(step.number).map(spaced).join(", ")} breaks`
                : [moment(step.at_us), step.actor, step.what].filter(Boolean).join(" ");
        const most_lines = 6;
        this.marked = [];
        return groups.map((group) => {
            const main =
                group.find((step) => trial.breaches.has(step.number)) ??
                group.find((step) => strikes.has(step.kind)) ??
                group[0];
            this.marked.push(main);
            const lines = group.slice(0, most_lines).map(words);
            if (group.length > most_lines) lines.push(`and ${grouped(group.length - most_lines)} more`);
            const sign = trial.sign(main) === "none" ? signs.crash : signs[trial.sign(main)];
            return el(
                "span",
                {class: "lag_mark", style: `left:${axis.percent(main.at_us)}%`},
                el("span", {title: lines.join("\n")}, sign),
            );
        });
    }

    /** The style sheet shows the set that fits the window. */
    time_labels(fits, apart) {
        return el(
            "div",
            {class: `lag_times for_${fits}`, "aria-hidden": "true"},
            ...this.axis.ticks(apart).map(({percent, text}) => el("span", {style: `left:${percent}%`}, text)),
        );
    }
}
