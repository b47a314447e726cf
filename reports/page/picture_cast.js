// Chooses what the picture draws: which nodes in which zone, which tables, and which of their columns.

/**
 * @typedef {Record<string, any>} PictureStep A step, as in trace.schema.json.
 * @typedef {{about: Record<string, any>, steps: PictureStep[]}} PictureTrace
 * @typedef {{tables?: string[], hide?: string[], words?: Record<string, string>,
 *            onStep?: (index: number) => void, code?: PictureCode, ending?: PictureEnding,
 *            chart?: PictureChart, overlay?: PictureOverlay, wiredFrames?: PictureFrame[],
 *            castSteps?: PictureStep[]}} PictureOptions
 *     `wiredFrames` and `castSteps` are those of other trials, whose wires and nodes are drawn too.
 * @typedef {object} PictureOverlay The host's own controls, which lie over the stage.
 * @property {HTMLElement} element
 * @property {(plan: PicturePlan) => void} place Is called whenever the boxes get new places.
 * @typedef {object} PictureChart It stands beside the stage, and follows the frames.
 * @property {HTMLElement} element
 * @property {(frames: PictureFrame[]) => PictureFrame[]} select The frames that are worth showing with it.
 * @property {(frame: PictureFrame) => void} show
 * @typedef {object} PictureColumn
 * @property {number} index Its place in a row.
 * @property {string} name
 * @property {"message" | "age" | "text"} type
 * @property {Set<string>} values A sample of its values.
 * @property {number} changes How often a row changed in this column.
 * @property {number} weight How much it matters. Light columns are dropped first when space is short.
 * @typedef {{title: string, label: string, node: string, columns: PictureColumn[], ignored: string[],
 *            isUsed: boolean, showsSettling: boolean, hasCursor?: boolean}} PictureTable
 * @typedef {object} PictureBox A node, or a table that belongs to no node that is drawn.
 * @property {string} name
 * @property {"producer" | "broker" | "worker" | "store" | "loose"} zone
 * @property {PictureTable[]} tables
 * @property {boolean} holds Whether it has a place for the messages that it holds.
 */

const pictureMostNodesInZone = 5;
const pictureMostPipelineNodes = 6;
const pictureMostTables = 8;
const pictureMostPipelineTables = 14;
const pictureMostValues = 200;

/** @param {PictureStep} step */
const pictureIsEffect = (step) =>
    step.meaning === "effect" || step.kind === "ReplyStored" || step.kind === "TookEffect";

/**
 * The title of a Redis stream, if this is the title of the table of its groups.
 * @param {string} title
 */
const pictureStreamOf = (title) => (title.startsWith("groups of ") ? title.replace("groups of", "stream") : undefined);

class PictureCast {
    /**
     * @param {PictureTrace} trace
     * @param {PictureOptions} options
     * @param {Record<string, string>} words
     */
    constructor(trace, options, words) {
        /** @type {Map<string, string>} The name of each message, by that name and by a broker's ids for it. */
        this.messages = new Map();
        /** @type {Map<string, number>} The messages, numbered in the order in which they appear. */
        this.numbers = new Map();
        /** @type {Map<string, PictureBox["zone"]>} */
        this.zones = pictureZones(trace);
        /** @type {Map<string, PictureBox>} The box in which a node is drawn. */
        this.boxOf = new Map();
        /** @type {PictureBox[]} */
        this.boxes = [];
        /** The idle time after which others may claim a message, in words. */
        this.threshold = trace.about.idle_us ? pictureDuration(words, trace.about.idle_us) : "";
        /** @type {Set<string>} */
        this.handlers = new Set(trace.about.handler_lines?.map((/** @type {PictureLine} */ {handler}) => handler));
        this.isPipeline = this.handlers.size > 0;
        const hidden = options.hide ?? [];
        this.isHidden = (name = "") => hidden.some((each) => name === each || name.startsWith(each + "-"));

        for (const step of trace.steps) this.learnMessage(step);
        /** @type {Map<string, string>} The gateway that each user talks to, if there is only one. */
        this.gatewayOf = pictureGateways(trace.about.nodes);
        const named = new Set(trace.about.handler_lines?.map((/** @type {PictureLine} */ {words}) => words.split(" ")[1]));
        // A lesson's story may have a table that only its repair uses.
        const surveyed = this.surveyTables(trace);
        for (const table of surveyed) table.hasCursor = surveyed.some(({title}) => pictureStreamOf(title) === table.title);
        const tables = surveyed.filter(
            ({title, isUsed}) => !this.isPipeline || isUsed || !title.startsWith("table ") || named.has(title.split(" ")[1]),
        );
        for (const table of tables) this.weighColumns(table);
        // A worker that decides whether a message is poison compares its deliveries with a threshold.
        if (trace.steps.some(({kind}) => kind === "Judged"))
            for (const column of tables.flatMap(({columns}) => columns)) if (column.name === "deliveries") column.weight = 85;
        this.tables = options.tables?.length
            ? tables.filter(({title}) => options.tables.some((start) => title.startsWith(start)))
            : pictureTellingTables(tables).slice(0, this.isPipeline ? pictureMostPipelineTables : pictureMostTables);
        this.makeBoxes([...trace.steps, ...(options.castSteps ?? [])], words);
    }

    /** @param {PictureStep} step */
    learnMessage({about, delivery}) {
        if (!about) return;
        if (!this.numbers.has(about)) this.numbers.set(about, this.numbers.size);
        this.messages.set(about, about);
        if (delivery?.entry) this.messages.set(delivery.entry, about);
    }

    /**
     * Reads every change of every table, to learn what its columns hold.
     * @param {PictureTrace} trace
     */
    surveyTables({about, steps}) {
        /** @type {Map<string, PictureTable>} */
        const tables = new Map();
        /** @type {Map<string, string[][]>} */
        const contents = new Map();
        for (const step of [/** @type {PictureStep} */ ({tables: about.tables}), ...steps])
            for (const change of step.tables ?? []) {
                if (change.kind === "create") {
                    if (!tables.has(change.title)) tables.set(change.title, pictureNewTable(change));
                    contents.set(change.title, []);
                }
                const table = tables.get(change.title);
                if (!table) continue;
                table.showsSettling ||= step.meaning === "settled";
                const rows = contents.get(change.title);
                for (const {kind, row = 0, cells} of change.rows ?? []) {
                    const [old] = rows.splice(row, kind ? 1 : 0, ...(cells ? [cells] : []));
                    if (cells) this.surveyRow(table, cells, old, step);
                }
            }
        return [...tables.values()];
    }

    /**
     * @param {PictureTable} table
     * @param {string[]} cells
     * @param {string[] | undefined} old
     * @param {PictureStep} step
     */
    surveyRow(table, cells, old, step) {
        table.isUsed = true;
        for (const column of table.columns) {
            const value = cells[column.index] ?? "";
            if (column.values.size < pictureMostValues && value !== "" && value !== "null") column.values.add(value);
            if (old && old[0] === cells[0] && old[column.index] !== value) column.changes += 1;
            // An entry that is never delivered gets its name from the step that published it.
            const isEntry = step.meaning === "published" || step.meaning === "dead_lettered";
            if (column.type === "message" && !old && isEntry && step.about)
                if (!this.messages.has(value)) this.messages.set(value, step.about);
        }
    }

    /** @param {PictureTable} table */
    weighColumns(table) {
        const namesMessages = (/** @type {PictureColumn} */ {type, values}) =>
            type === "message" || (values.size > 0 && [...values].every((value) => this.numbers.has(value)));
        // A client may add to its name, as in worker-1-79d8.
        const namesNode = (/** @type {string} */ value) =>
            this.zones.has(value) || this.zones.has(value.replace(/-\w+$/, ""));
        // A column that moves from one message to the next is a cursor. It does not say what a row is.
        const subject = table.columns.find((column) => namesMessages(column) && column.changes === 0);
        for (const column of table.columns) {
            const values = [...column.values];
            // A pipeline keeps the time at which a row is due in microseconds.
            const noise = column.name === "due" ? /^\d+$/ : /^(\d{7,}|[\d.]+s)$/;
            const isNoise = values.every((value) => noise.test(value));
            const repeatsSubject = subject && (namesMessages(column) || values.some((value) => value.includes("=")));
            if (column === subject) column.weight = 100;
            else if (column.type === "age") column.weight = 90;
            else if (column.index === 0 && !subject) column.weight = 100;
            else if (isNoise || repeatsSubject || table.ignored.includes(column.name)) column.weight = 0;
            else if (values.every(namesNode)) column.weight = subject ? 80 : 65;
            else if (column.index === 0) column.weight = values.length > 1 || /\d/.test(values[0]) ? 85 : 0;
            else if (column.changes > 0) column.weight = 60;
            else column.weight = values.length > 1 && !/(_id|_key)$/.test(column.name) ? 30 : 0;
            if (column === subject) column.type = "message";
            else if (column.type === "message") column.type = "text";
        }
        // With several queues and the steps beside them, the status of a row matters more than a broker's bookkeeping.
        if (this.isPipeline)
            for (const column of table.columns.filter(({weight, type}) => weight > 0 && type === "text")) {
                if (column.name === "id" && subject) column.weight = 0;
                if (["status", "counter", "lag"].includes(column.name)) column.weight = 95;
            }
        // A table without messages is there for what changes in it.
        const changing = table.columns.find(({weight}) => weight === 60);
        const hasMeasure = table.columns.some(({type, weight}) => type === "age" || (weight === 95 && !subject));
        if (changing && !hasMeasure) changing.weight = subject ? 75 : 95;
        if (!subject && !changing) for (const column of table.columns) column.weight ||= column.values.size ? 60 : 0;
    }

    /**
     * @param {PictureStep[]} steps
     * @param {Record<string, string>} words
     */
    makeBoxes(steps, words) {
        const involved = new Set(this.tables.map(({node}) => node));
        const withEffects = new Set();
        for (const step of steps) {
            if (step.source) involved.add(step.runner);
            if (!step.is_shown) continue;
            if (step.about || step.mark) involved.add(step.actor);
            if (step.meaning ? step.meaning !== "settled" : pictureIsEffect(step)) involved.add(step.node);
            if (pictureIsEffect(step)) withEffects.add(step.node || step.actor);
        }
        for (const zone of /** @type {const} */ (["producer", "broker", "worker", "store"])) {
            const names = [...this.zones.keys()].filter(
                (name) =>
                    this.zones.get(name) === zone &&
                    !this.isHidden(name) &&
                    (zone === "worker" || involved.has(name) || this.handlers.has(name.replace(/-1$/, ""))),
            );
            const others = this.crowdIn(names, involved);
            for (const name of names.filter((each) => !others.includes(each))) {
                const tables = this.tables.filter(({node}) => node === name);
                const holds = zone === "producer" || zone === "worker" || (withEffects.has(name) && !tables.length);
                this.addBox({name, zone, tables, holds}, [name]);
            }
            const name = pictureText(words["picture.more_nodes"], {count: others.length});
            if (others.length) this.addBox({name, zone, tables: [], holds: false}, others);
        }
        for (const table of this.tables) {
            if (!this.boxes.some(({tables}) => tables.includes(table)))
                this.addBox({name: table.title, zone: "loose", tables: [table], holds: false}, []);
            const start = (/** @type {PictureTable} */ {title}) => title.split(" of ")[0];
            const isAlone = !this.tables.some(
                (other) => other !== table && other.node === table.node && start(other) === start(table),
            );
            table.label = pictureShort(isAlone ? start(table) : table.title, 30);
        }
    }

    /**
     * The nodes of a zone that have to share one box. Each handler of a pipeline keeps a box for one of its nodes.
     * @param {string[]} names
     * @param {Set<string>} involved
     */
    crowdIn(names, involved) {
        if (names.length <= pictureMostNodesInZone) return [];
        if (!this.isPipeline) return names.slice(pictureMostNodesInZone - 1);
        const busiest = names.toSorted((a, b) => Number(involved.has(b)) - Number(involved.has(a)));
        const kept = new Set(new Map(busiest.toReversed().map((name) => [pictureHandlerOf(name), name])).values());
        for (const name of busiest) if (involved.has(name) && kept.size < pictureMostPipelineNodes) kept.add(name);
        const others = names.filter((name) => !kept.has(name));
        return others.length > 1 ? others : [];
    }

    /**
     * @param {PictureBox} box
     * @param {string[]} nodes
     */
    addBox(box, nodes) {
        this.boxes.push(box);
        for (const node of nodes) this.boxOf.set(node, box);
    }
}

/**
 * @param {Record<string, any>} change
 * @returns {PictureTable}
 */
function pictureNewTable({title, node = "", columns = [], shows = [], not_compared = []}) {
    return {
        title,
        label: title,
        node,
        columns: columns.map((/** @type {string} */ name, /** @type {number} */ index) => ({
            index,
            name,
            type: shows[index] === "message" || shows[index] === "age" ? shows[index] : "text",
            values: new Set(),
            changes: 0,
            weight: 0,
        })),
        ignored: not_compared,
        isUsed: false,
        showsSettling: false,
    };
}

/** @param {{name: string, role: string}[]} nodes */
function pictureGateways(nodes = []) {
    const gateways = nodes.filter(({role}) => role === "gateway");
    const users = gateways.length === 1 ? nodes.filter(({role}) => role === "user") : [];
    return new Map(users.map(({name}) => [name, gateways[0].name]));
}

/**
 * The tables whose rows are messages. If none of them shows an acknowledgement, one that does is added.
 * @param {PictureTable[]} tables
 */
function pictureTellingTables(tables) {
    const used = tables.filter(({isUsed}) => isUsed);
    const chosen = used.filter(({columns}) => columns.some(({type}) => type === "message"));
    const settling = used.find(({showsSettling}) => showsSettling);
    if (settling && !chosen.some(({showsSettling}) => showsSettling)) chosen.unshift(settling);
    return chosen.length ? chosen : used;
}

/**
 * The part that each node has in the flow. If its role does not say, what it does decides.
 * @param {PictureTrace} trace
 */
function pictureZones({about, steps}) {
    const family = (name = "") => name.replace(/-?\d+$/, "");
    const consumers = new Set();
    for (const {handler, words, kind} of about.handler_lines ?? []) if (!kind && words === "ack") consumers.add(handler);
    for (const step of steps)
        if (step.meaning === "delivered" || ["WorkStarted", "PartitionsAssigned"].includes(step.kind))
            consumers.add(family(step.actor));
    /** @type {Map<string, PictureBox["zone"]>} */
    const zones = new Map();
    /** @type {{name: string, role: string}[]} */
    const nodes = about.nodes ?? [];
    const users = nodes.filter(({role}) => role === "user");
    // One user stands above the producers. A crowd comes last, so that it is the crowd that shares a box.
    const others = nodes.filter(({role}) => role !== "user");
    for (const {name, role} of users.length > 2 ? [...others, ...users] : [...users, ...others]) {
        if (role === "broker") zones.set(name, "broker");
        else if (role === "database" || role === "service") zones.set(name, "store");
        else zones.set(name, role === "worker" || consumers.has(family(name)) ? "worker" : "producer");
    }
    return zones;
}
