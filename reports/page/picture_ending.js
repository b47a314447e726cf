// The last frame, if the host knows how the trial ended: its caption names the harm, and the wrong rows are marked.

/**
 * @typedef {object} PictureEnding
 * @property {string} pattern The caption. It may have the placeholders {message} and {evidence}.
 * @property {"good" | "bad" | ""} tone
 * @property {string} [message] The message that was harmed.
 * @property {string} [evidence]
 * @property {string} [table] The beginning of the title of the table in which its rows are wrong.
 */

/**
 * @param {PictureFrame} frame
 * @param {PictureEnding} ending
 * @param {PictureCast} cast
 * @returns {PictureFrame}
 */
function pictureWithEnding(frame, {pattern, tone, message = "", evidence = "", table: start}, cast) {
    const holding = cast.tables.filter((table) =>
        frame.tables.get(table).rows.some((row) => message && pictureMessageOf(cast, table, row) === message),
    );
    const named = holding.filter(({title}) => start && title.startsWith(start));
    // A wrong effect is in a store. A message without any effect is marked where it was left behind.
    const stored = holding.filter(({node}) => cast.zones.get(node) === "store");
    // A service that has carried out a call twice shows the harm itself, and the rows may be right.
    const isAtService = [...frame.nodes].some(
        ([name, {held}]) => !cast.boxOf.get(name).tables.length && held.filter((each) => each === message).length > 1,
    );
    const wrong = isAtService ? named : [named, stored, holding].find(({length}) => length > 0);
    return {...frame, pattern, tone, values: {message, evidence}, wrong};
}
