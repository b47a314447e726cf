// Draws one frame on the stage: the boxes with their rows, the arrows, and the tokens in flight.

const pictureStateSigns = {
    waiting: "○",
    busy: "●",
    working: "",
    paused: "‖",
    dead: "✕",
    restarted: "↻",
    overloaded: "!",
    faulty: "!",
};
const pictureColours = 6;

/**
 * An element whose class is `picture-` and the name. What comes from a trace gets in only as text.
 * @param {string} name
 * @param {...(Node | string)} children
 */
function pictureElement(name, ...children) {
    const element = document.createElement("div");
    element.className = `picture-${name}`;
    element.append(...children);
    return element;
}

/**
 * @param {string} tag
 * @param {Record<string, string>} attributes
 */
function pictureShape(tag, attributes) {
    const shape = document.createElementNS("http://www.w3.org/2000/svg", tag);
    for (const [name, value] of Object.entries(attributes)) shape.setAttribute(name, value);
    return shape;
}

/**
 * A message. It has the same colour wherever it is.
 * @param {PictureCast} cast
 * @param {string} message
 */
function pictureToken(cast, message, text = pictureName(message)) {
    const token = pictureElement("token", text);
    if (cast.numbers.has(message)) token.dataset.colour = String(cast.numbers.get(message) % pictureColours);
    return token;
}

/**
 * @param {HTMLElement} element
 * @param {Partial<Record<"left" | "top" | "width" | "height", number>>} lengths In em.
 */
function pictureAt(element, lengths) {
    for (const [name, length] of Object.entries(lengths)) element.style.setProperty(name, `${length.toFixed(3)}em`);
    return element;
}

class PictureStage {
    /**
     * @param {Record<string, any>} about The header of the trace.
     * @param {PictureCast} cast
     * @param {PictureFrame[]} frames
     * @param {Record<string, string>} words
     */
    constructor(about, cast, frames, words) {
        this.about = about;
        this.cast = cast;
        this.words = words;
        this.scene = pictureElement("scene");
        this.element = pictureElement("stage", this.scene);
        /** @type {PicturePlan | null} */
        this.plan = null;
        /** @type {((at_us: number) => void)[]} Each sets a gauge of the current frame to a time. */
        this.gauges = [];
        /** @type {Map<PictureBox, PicturePoint>} Where the message of the current frame is in each box. */
        this.spots = new Map();
        /** @type {Map<PictureBox, Set<PictureBox>>} The boxes between which a message ever travels. */
        this.links = new Map(cast.boxes.map((box) => [box, new Set()]));
        for (const {from, to, sign} of frames.flatMap(({moves}) => moves))
            if (!sign) this.links.get(cast.boxOf.get(from))?.add(cast.boxOf.get(to));
    }

    /**
     * @param {PictureFrame} frame
     * @param {number} flight The milliseconds that a token travels, or 0 to show the frame at rest.
     */
    draw(frame, flight) {
        const {plan} = this;
        this.gauges = [];
        this.spots.clear();
        const boxes = plan.boxes.map((box) => this.drawBox(box, frame));
        const wires = pictureShape("svg", {
            class: "picture-wires",
            viewBox: `0 0 ${plan.width} ${plan.height}`,
            "aria-hidden": "true",
        });
        wires.append(...this.drawWires());
        this.scene.style.fontSize = `${plan.scale}em`;
        this.scene.replaceChildren(wires, ...boxes);
        const moved = frame.moves.filter((move) => this.drawMove(move, frame, wires, flight));
        this.scene.classList.toggle("picture-moving", flight > 0);
        this.scene.style.setProperty("--picture-arrival", `${moved.length ? flight * 0.9 : 0}ms`);
        this.setTime(frame.at_us);
    }

    /** @param {number} at_us */
    setTime(at_us) {
        for (const set of this.gauges) set(at_us);
    }

    /**
     * All workers get the same wires, and one to each store, so that wires do not tell what will happen. In a pipeline,
     * the nodes of each handler get those that it uses.
     */
    drawWires() {
        const {boxes} = this.plan;
        const {isPipeline} = this.cast;
        const kindOf = (/** @type {PictureBox} */ box) =>
            box.zone !== "worker" ? box : isPipeline ? pictureHandlerOf(box.name) : box.zone;
        const peers = (/** @type {PictureBox} */ box) => this.cast.boxes.filter((each) => kindOf(each) === kindOf(box));
        const isLinked = (/** @type {PictureBox} */ a, /** @type {PictureBox} */ b) =>
            (a.zone === "worker" && b.zone === "store" && !isPipeline) ||
            peers(a).some((one) =>
                peers(b).some((two) => this.links.get(one).has(two) || this.links.get(two).has(one)),
            );
        const isNext = (/** @type {PictureBoxPlan} */ from, /** @type {PictureBoxPlan} */ to) =>
            (isPipeline ? to.lane > from.lane : to.lane === from.lane + 1) ||
            this.cast.gatewayOf.get(from.box.name) === to.box.name;
        return boxes.flatMap((from) =>
            boxes
                .filter((to) => from.lane >= 0 && isNext(from, to))
                .filter((to) => isLinked(from.box, to.box))
                .map((to) => pictureLine("picture-wire", pictureRoute(this.plan, from, to))),
        );
    }

    /**
     * @param {PictureBoxPlan} plan
     * @param {PictureFrame} frame
     */
    drawBox(plan, frame) {
        const {box, x, y, width, height, hasState} = plan;
        const {status = "", held = [], isFaulty = false} = frame.nodes.get(box.name) ?? {};
        const name = pictureElement("name", box.zone === "loose" ? box.tables[0].label : pictureName(box.name));
        const head = pictureElement("head", name);
        const element = pictureAt(pictureElement("box", head), {left: x, top: y, width, height});
        Object.assign(element.dataset, {node: box.name, zone: box.zone, status});
        element.classList.toggle("picture-active", this.cast.boxOf.get(String(frame.values.actor)) === box);
        element.classList.toggle("picture-faulty", isFaulty);

        if (hasState) {
            const state = status || (held.length ? "busy" : "waiting");
            const word = this.words[`picture.state.${state}`];
            element.append(pictureElement("state", pictureElement("sign", pictureStateSigns[state]), word));
        }
        const trouble = !hasState && ["dead", "paused", "overloaded"].includes(status) ? status : isFaulty && "faulty";
        if (trouble) {
            const sign = pictureElement("sign", pictureStateSigns[trouble]);
            sign.title = this.words[`picture.state.${trouble}`];
            sign.setAttribute("role", "img");
            // The name of a client fills its line, so its sign stands on the corner.
            (box.holds ? element : name).append(sign);
        }
        if (box.holds) element.append(...this.drawHeld(plan, held, frame));
        for (const table of plan.tables) element.append(...this.drawTable(plan, table, head, frame));
        return element;
    }

    /**
     * @param {PictureBoxPlan} plan
     * @param {string[]} held
     * @param {PictureFrame} frame
     */
    drawHeld(plan, held, frame) {
        const {line, pad} = pictureSizes;
        const all = [...new Set(held)].map((message) => ({cells: [message]}));
        const shown = pictureLatestRows(all, plan.slots, ({cells}) => cells[0] === frame.values.message);
        return shown.map(({cells: [message]}, index) => {
            const top = plan.slotsTop + index * line;
            const row = pictureAt(pictureElement("held", pictureToken(this.cast, message)), {top});
            const times = held.filter((each) => each === message).length;
            if (times > 1) row.append(pictureElement("times", `×${times}`));
            if (message === frame.values.message) {
                this.spots.set(plan.box, [plan.x + pad, plan.y + top + line / 2]);
                if (times === 1 && frame.moves.some(({to}) => to === plan.box.name)) row.dataset.change = "added";
            }
            return row;
        });
    }

    /**
     * @param {PictureBoxPlan} owner
     * @param {PictureTablePlan} plan
     * @param {HTMLElement} head
     * @param {PictureFrame} frame
     */
    drawTable(owner, plan, head, frame) {
        const {line, pad} = pictureSizes;
        const {table, columns, top} = plan;
        const across = plan.across || 1;
        const {rows: known, count, cursor} = frame.tables.get(table);
        const isSubject = (/** @type {PictureRow} */ row) =>
            pictureMessageOf(this.cast, table, row) === frame.values.message;
        const slots = plan.lines * across;
        const hasCursor = pictureShowsCursor(plan) && Boolean(cursor) && count > 0 && slots > 1;
        const rows = pictureLatestRows(known, slots - Number(hasCursor), (row) => row.change || isSubject(row)).slice();
        // A database sorts its rows by key, but a queue of messages reads as the order in which they came.
        if (plan.across) rows.sort((a, b) => a.arrival - b.arrival);

        const title = pictureElement("title", owner.box.zone === "loose" ? "" : table.label);
        if (count > rows.length)
            title.append(
                pictureElement("more", pictureText(this.words["picture.more_rows"], {count: count - rows.length})),
            );
        const parts = [pictureAt(pictureElement("well"), {top: top - 0.03, height: plan.lines * line + 0.06})];
        if (plan.hasTitle) parts.push(pictureAt(title, {top: top - line * (plan.hasHeadings ? 2 : 1)}));
        else head.append(title);
        if (plan.hasHeadings) {
            const cells = columns.map(({heading, width}) => pictureAt(pictureElement("cell", heading), {width}));
            parts.push(pictureAt(pictureElement("headings", ...cells), {top: top - line}));
        }
        if (count === 0) parts.push(pictureAt(pictureElement("empty", this.words["picture.empty"]), {top}));

        // The same message can be in several queues or tables. An arrow goes to the one that the step names, even if it is empty.
        const named = owner.box.tables.find(({title}) => title.split(" ")[1] === frame.place && frame.place);
        if (named === table && !rows.some(isSubject)) this.spots.set(owner.box, [owner.x + pad, owner.y + top + line / 2]);

        const placeOf = (/** @type {number} */ slot) => ({
            left: pad + (slot % across) * (columns[0].width + 0.3),
            top: top + Math.floor(slot / across) * line,
        });
        const read = rows.filter(({cells}) => !hasCursor || !pictureIsUnread(cells[0], cursor)).length;
        if (hasCursor) {
            const mark = pictureElement("cursor", this.words["picture.cursor"]);
            parts.push(pictureAt(mark, {...placeOf(read), width: columns[0].width + 0.1}));
        }
        rows.forEach((row, index) => {
            const place = placeOf(index < read ? index : index + 1);
            const cells = columns.map(({column, width}) =>
                pictureAt(this.drawCell(table, column, row, frame), {width}),
            );
            const element = pictureAt(pictureElement("row", ...cells), place);
            if (row.change) element.dataset.change = row.change;
            element.classList.toggle("picture-wrong", Boolean(frame.wrong?.includes(table)) && isSubject(row));
            parts.push(element);
            if (named && named !== table) return;
            // A token leaves from a row that was there before, and flies to a row that changes.
            const isTarget = frame.moves.some(({to}) => to === table.node);
            if (!isSubject(row) || (this.spots.has(owner.box) && isTarget !== Boolean(row.change))) return;
            const before = columns.slice(
                0,
                Math.max(
                    0,
                    columns.findIndex(({column}) => column.type === "message"),
                ),
            );
            const left = before.reduce((sum, {width}) => sum + width + pictureSizes.cellGap, place.left);
            this.spots.set(owner.box, [owner.x + left, owner.y + place.top + line / 2]);
        });
        return parts;
    }

    /**
     * @param {PictureTable} table
     * @param {PictureColumn} column
     * @param {PictureRow} row
     * @param {PictureFrame} frame
     */
    drawCell(table, column, row, frame) {
        const value = row.cells[column.index] ?? "";
        // A keyed row has no message until one writes it.
        if (column.type === "message" && value === "null") return pictureElement("cell");
        if (column.type === "message")
            return pictureElement("cell", pictureToken(this.cast, pictureMessageOf(this.cast, table, row)));
        if (column.type === "text") {
            const cell = pictureElement("cell", pictureCell(this.cast, value));
            cell.classList.toggle("picture-changed", row.change === "changed" && row.was[column.index] !== value);
            return cell;
        }
        const [fill, text] = [pictureElement("fill"), pictureElement("age")];
        const gauge = pictureElement("gauge", fill, text);
        const threshold = this.about.idle_us ?? 0;
        this.gauges.push((at_us) => {
            const age = pictureAge(this.about, table, value, {at_us, clockStep: frame.clockStep});
            const isDue = threshold > 0 && age >= threshold;
            fill.style.width = `${threshold ? Math.min(100, (100 * age) / threshold) : 0}%`;
            text.textContent = pictureDuration(this.words, age) + (isDue ? " !" : "");
            gauge.classList.toggle("picture-due", isDue);
        });
        return gauge;
    }

    /**
     * Draws the arrow of a move, and sends a token along it.
     * @param {PictureTelling["moves"][0]} move
     * @param {PictureFrame} frame
     * @param {Element} wires
     * @param {number} flight
     * @returns {boolean} whether both ends are on the stage
     */
    drawMove(move, frame, wires, flight) {
        const planOf = (/** @type {string} */ name) =>
            this.plan.boxes.find(({box}) => box === this.cast.boxOf.get(name));
        const hasChanged = (/** @type {PictureBoxPlan} */ plan) =>
            plan?.box.tables.some((table) => frame.tables.get(table).rows.some(({change}) => change));
        const from = planOf(move.from);
        let to = planOf(move.to);
        // An acknowledgement goes to the table that records it.
        if (move.sign && !hasChanged(to))
            to = this.plan.boxes.find((plan) => plan.box.zone === "loose" && hasChanged(plan)) ?? to;
        if (!from || !to || from === to) return false;

        const [start, end] = [this.spots.get(from.box), move.sign && !hasChanged(to) ? null : this.spots.get(to.box)];
        const route = pictureRoute(this.plan, from, to, start, end);
        wires.append(pictureLine("picture-arrow", route), pictureArrowHead(route));
        if (!flight) return true;

        const message = String(frame.values.message);
        const token = pictureToken(this.cast, message, move.sign);
        token.classList.add("picture-flying");
        this.scene.append(token);
        const half = token.offsetWidth / parseFloat(getComputedStyle(token).fontSize) / 2;
        const centre = (/** @type {PicturePoint} */ spot) => (spot ? [[spot[0] + half, spot[1]]] : []);
        const points = /** @type {PicturePoint[]} */ ([...centre(start), ...route, ...centre(end)]);
        let length = 0;
        const lengths = points.map((point, i) => (length += i ? pictureDistance(points[i - 1], point) : 0));
        const keyframes = points.map(([x, y], i) => ({
            transform: `translate(${x}em, ${y}em) translate(-50%, -50%)`,
            offset: lengths[i] / (length || 1),
        }));
        token.animate(keyframes, {duration: flight, easing: "ease-in-out"}).onfinish = () => token.remove();
        return true;
    }
}

/**
 * @param {string} name
 * @param {PicturePoint[]} points
 */
const pictureLine = (name, points) =>
    pictureShape("polyline", {
        class: name,
        points: points.map(([x, y]) => `${x.toFixed(2)},${y.toFixed(2)}`).join(" "),
    });

/** @param {PicturePoint[]} route */
function pictureArrowHead(route) {
    const [x, y] = route.at(-1);
    const [fromX, fromY] = route.findLast((point) => pictureDistance(point, [x, y]) > 0.3) ?? route[0];
    const angle = (Math.atan2(y - fromY, x - fromX) * 180) / Math.PI;
    return pictureShape("path", {
        class: "picture-arrow-head",
        d: "M0 0L-.55 -.3L-.55 .3Z",
        transform: `translate(${x} ${y}) rotate(${angle})`,
    });
}
