// Places the boxes on the stage. All lengths are in em. The layout is the same for every frame, so nothing jumps.

/**
 * @typedef {{x: number, y: number, width: number, height: number}} PictureRect
 * @typedef {object} PictureTablePlan
 * @property {PictureTable} table
 * @property {{column: PictureColumn, width: number, heading: string}[]} columns
 * @property {boolean} hasTitle Whether its title has a line of its own.
 * @property {boolean} hasHeadings
 * @property {number} across How many rows stand side by side. A table of messages alone is drawn as a queue.
 * @property {number} lines
 * @property {number} width
 * @property {number} top Where its first row begins in its box.
 * @typedef {PictureRect & {box: PictureBox, lane: number, tables: PictureTablePlan[], slots: number,
 *                          slotsTop: number, hasState: boolean}} PictureBoxPlan
 * @typedef {{boxes: PictureBoxPlan[], scale: number, isUpright: boolean, width: number, height: number}} PicturePlan
 * @typedef {{weight: number, rows: number, isCompact?: boolean}} PictureDetail A compact worker has no line for its state.
 */

/** picture.css has the same lengths. */
const pictureSizes = {line: 1.4, pad: 0.5, padY: 0.25, cellGap: 0.7, tokenPad: 0.9, gauge: 5.4, sign: 1.2};
const pictureGaps = {along: 1.7, across: 0.45, edge: 0.5, widest: 7};

/** From the most detail to the least: the lightest column that is drawn, and the most lines of a table. */
const pictureDetails = [
    [30, 6], [60, 6], [60, 4], [60, 3], [70, 6], [70, 4], [70, 3], [60, 2], [70, 2], [80, 4], [80, 3], [80, 2],
    [90, 3], [90, 2], [80, 1], [90, 1],
].map(([weight, rows]) => ({weight, rows}));

class PictureLayout {
    /**
     * @param {PictureCast} cast
     * @param {PictureFrame[]} frames
     * @param {Record<string, string>} words
     * @param {string} fontFamily
     */
    constructor(cast, frames, words, fontFamily) {
        this.cast = cast;
        this.words = words;
        this.fontFamily = fontFamily;
        this.canvas = document.createElement("canvas").getContext("2d");
        /** @type {Map<string, number>} */
        this.widths = new Map();
        /** @type {Map<PictureTable | string, number>} The most rows of each table, and messages of each node. */
        this.peaks = new Map();
        for (const {tables, nodes} of frames) {
            for (const [table, {count}] of tables) this.peaks.set(table, Math.max(this.peak(table), count));
            for (const [name, {held}] of nodes) this.peaks.set(name, Math.max(this.peak(name), new Set(held).size));
        }
        const names = [...cast.numbers.keys()];
        this.tokenWidth =
            this.widest([...names.slice(0, 20), ...names.slice(-20)].map(pictureName), true) + pictureSizes.tokenPad;
    }

    /** @param {PictureTable | string} key */
    peak(key) {
        return this.peaks.get(key) ?? 1;
    }

    /** @param {string[]} texts */
    widest(texts, isBold = false) {
        const measure = (/** @type {string} */ text) => {
            const key = Number(isBold) + text;
            if (!this.widths.has(key)) {
                this.canvas.font = `${isBold ? 600 : 400} 100px ${this.fontFamily}`;
                this.widths.set(key, this.canvas.measureText(text).width / 100 + 0.1);
            }
            return this.widths.get(key);
        };
        return Math.max(0, ...texts.map(measure));
    }

    /**
     * The most detailed plan that fits. Text shrinks down to `leastScale` before detail is dropped, and further only
     * if nothing else helps.
     * @param {number} width
     * @param {number} height
     * @param {number} leastScale
     * @param {boolean} isNarrow Four zones side by side would be unreadable on a phone, however low the stage is.
     * @returns {PicturePlan}
     */
    fit(width, height, leastScale, isNarrow) {
        const isUpright = isNarrow || width < height * 1.15;
        // A small system is drawn larger.
        for (const scale of [1.2, 1.1]) {
            const size = {width: width / scale, height: height / scale};
            const roomy = {width: size.width * 0.93, height: size.height * 0.93};
            if (!this.arrange(pictureDetails[0], roomy, isUpright, "broker")) continue;
            const boxes = this.arrange(pictureDetails[0], size, isUpright, "broker");
            if (boxes) return {boxes, scale, isUpright, ...size};
        }
        // A table without a node belongs to the brokers, so it leaves them only if smaller text does not help.
        const hasLoose = this.cast.boxes.some(({zone}) => zone === "loose");
        const homes = isUpright || !hasLoose ? ["broker"] : ["broker", "shelf", "worker", "store", "producer"];
        // The steps beside the stage take room, but they also say what a worker is doing.
        const details = pictureDetails.flatMap((each) => (this.cast.isPipeline ? [each, {...each, isCompact: true}] : each));
        for (let least = leastScale; ; least *= 0.9)
            for (const detail of details) {
                // Below the wanted size, legible text no longer justifies tables that say nothing.
                if (least < leastScale && least > 0.5 && (detail.rows < 2 || detail.weight > 80)) continue;
                for (const home of homes)
                    for (let scale = least < leastScale ? least : 1; ; scale = Math.max(least, scale - 0.05)) {
                        const size = {width: width / scale, height: height / scale};
                        const boxes = this.arrange(detail, size, isUpright, home, least < 0.1);
                        if (boxes) return {boxes, scale, isUpright, ...size};
                        if (scale <= least) break;
                    }
            }
    }

    /**
     * @param {PictureDetail} detail
     * @param {{width: number, height: number}} size
     * @param {boolean} isUpright
     * @param {string} home The zone for tables without a node, or "shelf".
     * @param {boolean} isForced Whether to accept a plan that does not fit.
     */
    arrange(detail, size, isUpright, home, isForced = false) {
        const plans = this.cast.boxes.map((box) => this.planBox(box, detail, isUpright));
        const loose = plans.filter(({box}) => box.zone === "loose");
        const zones = ["producer", "broker", "worker", "store"].map((zone) =>
            plans.filter(({box}) => box.zone === zone).concat(home === zone ? loose : []),
        );
        return picturePlace(zones, home === "shelf" ? loose : [], size, isUpright) || isForced ? plans : null;
    }

    /**
     * @param {PictureBox} box
     * @param {PictureDetail} detail
     * @param {boolean} isUpright
     * @returns {PictureBoxPlan}
     */
    planBox(box, detail, isUpright) {
        const {line, pad, padY, sign, cellGap} = pictureSizes;
        const tables = box.tables.map((table) => this.planTable(table, detail));
        const states = ["waiting", "busy", "working", "paused", "dead", "restarted"];
        const stateWidth =
            this.widest(
                states.map((state) => this.words[`picture.state.${state}`]),
                true,
            ) + sign;
        const more = (/** @type {PictureTablePlan} */ {table}) =>
            this.peak(table) > detail.rows ? this.widest([` +${this.peak(table)}`]) + 0.4 : 0;
        let width = this.widest([pictureName(box.name)], true) + (box.holds ? 0 : sign);
        if (box.zone === "loose") width = 0;
        for (const plan of tables) {
            const title = this.widest([plan.table.label], box.zone === "loose") + more(plan);
            // A short title stands beside the name of its node.
            plan.hasTitle = box.zone !== "loose" && (tables.length > 1 || width + title > Math.max(plan.width, 11));
            width = Math.max(plan.hasTitle ? Math.max(width, title) : width + cellGap + title, plan.width);
        }
        if (box.holds) width = Math.max(width, this.tokenWidth + (box.zone === "store" ? 1.6 : 0));
        const hasState = box.zone === "worker" && box.holds && !detail.isCompact;
        if (hasState) width = Math.max(width, stateWidth);

        let height = padY + line * (hasState ? 2 : 1);
        const slotsTop = height;
        const slots = box.holds ? Math.min(this.peak(box.name), isUpright ? 2 : 3, Math.max(1, detail.rows - 1)) : 0;
        height += slots * line;
        for (const plan of tables) {
            const rows = Math.min(this.peak(plan.table), pictureMostRows) + Number(pictureShowsCursor(plan));
            if (plan.across) plan.across = Math.max(1, Math.floor((width + 0.31) / (plan.columns[0].width + 0.3)));
            plan.lines = Math.min(Math.ceil(rows / (plan.across || 1)), detail.rows);
            plan.top = height + line * (Number(plan.hasTitle) + Number(plan.hasHeadings));
            height = plan.top + plan.lines * line + 0.1;
        }
        const size = {width: width + 2 * pad, height: height + padY + 0.1};
        return {box, tables, slots, slotsTop, hasState, lane: 0, x: 0, y: 0, ...size};
    }

    /**
     * @param {PictureTable} table
     * @param {PictureDetail} detail
     * @returns {PictureTablePlan}
     */
    planTable(table, detail) {
        const chosen = table.columns
            .filter(({weight}) => weight >= detail.weight)
            .sort((a, b) => b.weight - a.weight)
            .slice(0, 4)
            .sort((a, b) => a.index - b.index);
        // Names explain themselves. Numbers need a heading.
        const isNumber = (/** @type {PictureColumn} */ {type, values}) =>
            type === "age" || (type === "text" && [...values].some((value) => /^-?\d+$/.test(value)));
        const hasHeadings = chosen.some(isNumber);
        const columns = chosen.map((column, place) => {
            const isKey = column.type === "message" || (place === 0 && !isNumber(column));
            const {threshold} = this.cast;
            const name = hasHeadings && !isKey ? pictureShort(column.name, 16) : "";
            const heading =
                column.type === "age" && threshold ? pictureText(this.words["picture.gauge"], {name, threshold}) : name;
            const values = [...column.values].map((value) => pictureCell(this.cast, value));
            const content =
                column.type === "age"
                    ? pictureSizes.gauge
                    : column.type === "message"
                      ? Math.max(this.tokenWidth, this.widest(values.map(pictureName), true) + pictureSizes.tokenPad)
                      : this.widest(values);
            return {column, heading, width: Math.max(content, this.widest([heading]))};
        });
        const isQueue = columns.length === 1 && chosen[0].type === "message";
        const width = columns.reduce((sum, each) => sum + each.width + pictureSizes.cellGap, -pictureSizes.cellGap);
        const least = this.widest([this.words["picture.empty"]]);
        return {
            table,
            columns,
            hasHeadings,
            hasTitle: true,
            across: Number(isQueue),
            lines: 1,
            top: 0,
            width: Math.max(width, least),
        };
    }
}

/**
 * The cursor of a stream takes the place of one message in its queue.
 * @param {PictureTablePlan} plan
 */
const pictureShowsCursor = ({table, across}) => Boolean(table.hasCursor && across);

/** @param {string} name The name of a node or a message. */
const pictureName = (name) => pictureShort(name, 16);

/**
 * @param {PictureCast} cast
 * @param {string} value
 */
function pictureCell(cast, value = "") {
    // The default group of a pipeline's topic only repeats its name: "events_workers events-0".
    const text = cast.isPipeline ? value.replace(/^(\w+)_workers (?=\1-)/, "") : value;
    return value === "null" ? "" : pictureShort(cast.messages.get(value) ?? text, 26);
}

/**
 * Sets the position of each box. Zones follow each other along the flow, and a zone that is too long for the stage
 * takes several lanes. The shelf stands in the lower right corner.
 * @param {PictureBoxPlan[][]} zones
 * @param {PictureBoxPlan[]} shelf
 * @param {{width: number, height: number}} size
 * @param {boolean} isUpright Whether the flow runs from top to bottom.
 * @returns {boolean} whether all boxes fit
 */
function picturePlace(zones, shelf, size, isUpright) {
    /** @type {["x" | "y", "x" | "y", "width" | "height", "width" | "height"]} */
    const [along, across, depth, breadth] = isUpright ? ["y", "x", "height", "width"] : ["x", "y", "width", "height"];
    const {edge, widest} = pictureGaps;
    const room = size[breadth] - edge - 0.15;
    const span = (/** @type {PictureBoxPlan[]} */ plans, /** @type {"width" | "height"} */ side) =>
        plans.reduce((sum, plan) => sum + plan[side] + pictureGaps.across, -pictureGaps.across);

    /** @type {PictureBoxPlan[][]} */
    const lanes = [];
    for (const zone of zones)
        zone.forEach((plan, index) => {
            if (index === 0 || span([...lanes.at(-1), plan], breadth) > room) lanes.push([]);
            lanes.at(-1).push(plan);
        });
    const depths = lanes.map((lane) => Math.max(...lane.map((plan) => plan[depth])));
    const spare = size[depth] - 0.3 - depths.reduce((sum, each) => sum + each, 0);
    const gap = Math.min(widest, spare / Math.max(1, lanes.length - 1));
    let fits = gap >= (isUpright ? 0.9 : pictureGaps.along);

    const shelfHeight = Math.max(0, ...shelf.map(({height}) => height));
    let position = 0.15 + (spare - gap * (lanes.length - 1)) / 2;
    const shelfLeft = size.width - position - span(shelf, "width");
    lanes.forEach((lane, index) => {
        const isAboveShelf = shelf.length > 0 && position + depths[index] + pictureGaps.across > shelfLeft;
        const free = room - (isAboveShelf ? shelfHeight + pictureGaps.across : 0) - span(lane, breadth);
        fits &&= free >= 0;
        const extra = Math.max(0, Math.min(0.8, free / (lane.length + 1)));
        let offset = edge + (free - extra * (lane.length - 1)) / 2;
        for (const plan of lane) {
            if (!isUpright) plan.width = depths[index];
            plan.lane = index;
            plan[along] = position + (depths[index] - plan[depth]) / 2;
            plan[across] = offset;
            offset += plan[breadth] + pictureGaps.across + extra;
        }
        position += depths[index] + gap;
    });
    let x = shelfLeft;
    for (const plan of shelf) {
        Object.assign(plan, {x, y: size.height - shelfHeight - 0.15, lane: -1});
        x += plan.width + pictureGaps.across;
    }
    return fits && (shelf.length === 0 || shelfLeft >= 0);
}
