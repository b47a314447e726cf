// The lag of a trial over time, as a curve that grows while the picture plays.

/** @typedef {{at_us: number, step: number, lag: number}} LagPoint */

/**
 * Returns each change of the lag, summed over all rows of the tables that have a column `lag`.
 * @param {PictureTrace} trace
 */
function lagPoints({about, steps}) {
    /** @type {Map<string, {column: number, rows: string[][]}>} */
    const tables = new Map();
    /** @type {LagPoint[]} */
    const points = [{at_us: 0, step: 0, lag: 0}];
    for (const {at_us = 0, number: step = 0, tables: changes = []} of [{tables: about.tables}, ...steps]) {
        for (const {kind, title, columns = [], rows = []} of changes) {
            if (columns.includes("lag")) tables.set(title, {column: columns.indexOf("lag"), rows: []});
            if (kind === "drop") tables.delete(title);
            for (const {kind: edit, row = 0, cells} of rows)
                tables.get(title)?.rows.splice(row, edit ? 1 : 0, ...(cells ? [cells] : []));
        }
        let lag = 0;
        for (const {column, rows} of tables.values()) for (const row of rows) lag += Number(row[column]) || 0;
        if (lag !== points.at(-1).lag) points.push({at_us, step, lag});
    }
    return points;
}

class LagChart {
    /**
     * @param {Trial} trial
     * @param {Trial} watched Its curve stays in the background of other trials, for comparison.
     */
    constructor(trial, watched) {
        this.points = lagPoints(trial.trace);
        const compared = trial === watched ? [] : lagPoints(watched.trace);
        const all = [...this.points, ...compared];
        this.peak = Math.max(1, ...all.map(({lag}) => lag));
        this.end_us = Math.max(1, ...all.map(({at_us}) => at_us));
        this.curve = pictureShape("polyline", {class: "curve"});
        const plot = pictureShape("svg", {viewBox: "0 0 100 100", preserveAspectRatio: "none", "aria-hidden": "true"});
        plot.append(pictureShape("polyline", {class: "compared", points: this.outline(compared, this.end_us)}), this.curve);
        this.reading = tag("strong");
        const end = say("chart.seconds", {number: formatNumber(Math.round(this.end_us / 1e6))});
        this.element = tag(
            "div",
            {class: "lag"},
            tag("p", {class: "reading"}, tag("span", {}, say("lag.title")), this.reading),
            plot,
            tag("p", {class: "reading soft"}, tag("span", {}, "0"), tag("span", {}, end)),
        );
    }

    /**
     * Returns the corners of a staircase that ends on the time axis.
     * @param {LagPoint[]} points
     * @param {number} until_us
     */
    outline(points, until_us) {
        const corner = (/** @type {number} */ at_us, /** @type {number} */ lag) =>
            `${(100 * Math.min(1, at_us / this.end_us)).toFixed(1)},${(100 - (96 * lag) / this.peak).toFixed(1)}`;
        const stairs = points.flatMap(({at_us, lag}, index) => [
            corner(at_us, lag),
            corner(points[index + 1]?.at_us ?? until_us, lag),
        ]);
        return [...stairs, corner(until_us, 0)].join(" ");
    }

    /** @param {PictureFrame} frame */
    pointsUpTo({step}) {
        return this.points.filter((point) => point.step <= step);
    }

    /**
     * A backlog has too many steps to watch. The reader needs those that change the lag, start work or go wrong.
     * @param {PictureFrame[]} frames
     */
    select(frames) {
        return frames.filter((frame, index) => {
            if (index === 0 || frame.tone === "bad" || ["end", "work_started"].includes(frame.key)) return true;
            const isNews = !frame.values.message && frame.since_us === undefined;
            return isNews || this.pointsUpTo(frame).length > this.pointsUpTo(frames[index - 1]).length;
        });
    }

    /** @param {PictureFrame} frame */
    show(frame) {
        const points = this.pointsUpTo(frame);
        this.curve.setAttribute("points", this.outline(points, frame.at_us));
        this.reading.textContent = formatNumber(points.at(-1).lag);
    }
}
