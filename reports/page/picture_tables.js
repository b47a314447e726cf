// Follows the tables that the picture draws, and takes a small snapshot of them for each frame.

/**
 * @typedef {object} PictureRow
 * @property {string[]} cells
 * @property {"added" | "changed" | "removed"} [change] What happened to it since the frame before.
 * @property {number} [arrival] Rows are numbered in the order in which they were added.
 * @property {string[]} [was] The cells of a changed row in the frame before.
 * @typedef {{rows: PictureRow[], count: number, cursor?: string}} PictureRows The rows worth showing, and how many
 *     there are. `cursor` is the id of the last entry that a stream has delivered to its only group.
 * @typedef {{table: PictureTable, key: string, message: string, change: string}} PictureRowEvent
 */

const pictureMostRows = 8;

class PictureTables {
    /** @param {PictureCast} cast */
    constructor(cast) {
        this.cast = cast;
        this.arrivals = 0;
        /** @type {Map<string, string[][]>} The groups of each stream, by the title of the stream. */
        this.groups = new Map();
        /** Removed rows stay in `rows` until the next snapshot, so that it can show them leave. */
        this.states = new Map(
            cast.tables.map((table) => [
                table.title,
                {table, rows: /** @type {PictureRow[]} */ ([]), removed: 0, isDirty: true, last: null},
            ]),
        );
    }

    /**
     * @param {Record<string, any>[]} changes The `tables` of a step.
     * @returns {PictureRowEvent[]}
     */
    apply(changes = []) {
        /** @type {PictureRowEvent[]} */
        const events = [];
        for (const {title, kind, rows: edits = []} of changes) {
            this.followGroups(pictureStreamOf(title), kind, edits);
            const state = this.states.get(title);
            if (!state) continue;
            state.isDirty = true;
            const {table, rows} = state;
            const note = (/** @type {PictureRow} */ row, /** @type {string} */ change) =>
                events.push({table, key: row.cells[0], message: pictureMessageOf(this.cast, table, row), change});
            const remove = (/** @type {PictureRow} */ row) => {
                row.change = "removed";
                state.removed += 1;
                note(row, "removed");
            };
            if (kind === "drop") rows.filter(({change}) => change !== "removed").forEach(remove);
            for (const {kind, row: place = 0, cells} of edits) {
                const at = state.removed ? pictureLivingIndex(rows, place) : place;
                const old = rows[at];
                if (kind === "replace" && old?.cells[0] === cells[0]) {
                    rows[at] = {...old, cells, change: old.change ?? "changed", was: old.was ?? old.cells};
                    note(rows[at], "changed");
                    continue;
                }
                if (kind && old) remove(old);
                if (!cells) continue;
                rows.splice(at, 0, {cells, change: "added", arrival: ++this.arrivals});
                note({cells}, "added");
            }
        }
        return events;
    }

    /**
     * @param {string | undefined} stream
     * @param {string | undefined} kind What happens to the whole table of its groups.
     * @param {Record<string, any>[]} edits
     */
    followGroups(stream, kind, edits) {
        if (!this.states.has(stream)) return;
        const groups = kind ? [] : (this.groups.get(stream) ?? []);
        for (const edit of edits) groups.splice(edit.row ?? 0, edit.kind ? 1 : 0, ...(edit.cells ? [edit.cells] : []));
        this.groups.set(stream, groups);
        this.states.get(stream).isDirty = true;
    }

    /** @returns {Map<PictureTable, PictureRows>} */
    snapshot() {
        const result = new Map();
        for (const state of this.states.values()) {
            if (state.isDirty) {
                const rows = pictureLatestRows(state.rows, pictureMostRows).map((row) => ({...row}));
                const groups = this.groups.get(state.table.title);
                state.last = {rows, count: state.rows.length, cursor: groups?.length === 1 ? groups[0][1] : undefined};
                state.isDirty = rows.some(({change}) => change);
                if (state.removed) state.rows = state.rows.filter(({change}) => change !== "removed");
                state.removed = 0;
                for (const row of state.rows) if (row.change) row.change = row.was = undefined;
            }
            result.set(state.table, state.last);
        }
        return result;
    }
}

/**
 * Where the row with this place is, if removed rows are not counted.
 * @param {PictureRow[]} rows
 * @param {number} place
 */
function pictureLivingIndex(rows, place) {
    let living = 0;
    const index = rows.findIndex(({change}) => change !== "removed" && living++ === place);
    return index < 0 ? rows.length : index;
}

/**
 * At most `most` rows in their order: those that are wanted, and then the latest.
 * @param {PictureRow[]} rows
 * @param {number} most
 * @param {(row: PictureRow) => unknown} isWanted
 */
function pictureLatestRows(rows, most, isWanted = (row) => row.change) {
    if (rows.length <= most) return rows;
    const chosen = new Set();
    for (let i = rows.length - 1; i >= 0 && chosen.size < most; --i) if (isWanted(rows[i])) chosen.add(i);
    for (let i = rows.length - 1; chosen.size < most; --i) chosen.add(i);
    return [...chosen].sort((a, b) => a - b).map((i) => rows[i]);
}

/**
 * Whether an entry of a stream comes after a cursor. Both are ids such as 1700000000000-1.
 * @param {string} id
 * @param {string} cursor
 */
const pictureIsUnread = (id, cursor) => id.localeCompare(cursor, "en", {numeric: true}) > 0;

/**
 * The name of the message that a row stands for, or "".
 * @param {PictureCast} cast
 * @param {PictureTable} table
 * @param {PictureRow} row
 */
function pictureMessageOf(cast, table, {cells}) {
    const value = cells[table.columns.find(({type}) => type === "message")?.index] ?? "";
    return cast.messages.get(value) ?? value;
}

/**
 * The age in a cell, in microseconds by the clock of the table's node.
 * @param {Record<string, any>} about The header of the trace.
 * @param {PictureTable} table
 * @param {string} cell
 * @param {{clockStep: number, at_us: number}} moment
 */
function pictureAge(about, table, cell, {clockStep, at_us}) {
    if (!/^-?\d+$/.test(cell)) return 0;
    /** @type {Record<string, any>[]} */
    const clocks = about.broker_clock ?? [];
    const {ahead_us = 0, gains_ppm = 0} =
        clocks.findLast(({node, from}) => node === table.node && from <= clockStep) ?? {};
    const now = Math.floor((at_us + ahead_us + (at_us * gains_ppm) / 1e6) / 1000);
    return Math.max(0, now - Number(cell)) * 1000;
}
