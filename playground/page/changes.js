// Shows a fix as the steps that it adds and removes.

/**
 * One line for each step, with its branches indented below it.
 * @param {Step[]} steps
 * @returns {string[]}
 */
function stepLines(steps) {
    return steps.map(asObject).flatMap((step) => [
        stepLabel(step).map((part) => part.textContent).join(""),
        ...Object.keys(step)
            .filter((key) => Array.isArray(step[key]))
            .flatMap((key) => [`  ${listTitles.get(key) ?? key}:`, ...stepLines(step[key]).map((line) => `    ${line}`)]),
    ]);
}

/**
 * @param {any} value A list of steps, a whole handler, or any other setting.
 * @returns {string[]}
 */
function valueLines(value) {
    if (Array.isArray(value)) return stepLines(value);
    if (!isObject(value)) return value === "" ? [] : [valueText(value)];
    return Object.entries(value).flatMap(([key, member]) =>
        Array.isArray(member) || member?.steps
            ? [`${key}:`, ...valueLines(member).map((line) => `  ${line}`)]
            : [`${key}: ${valueLines(member).join(", ")}`],
    );
}

/**
 * Keeps as many lines as possible: the longest common subsequence.
 * @param {string[]} before
 * @param {string[]} after
 */
function changedLines(before, after) {
    const common = Array.from({length: before.length + 1}, () => Array(after.length + 1).fill(0));
    for (let old = before.length - 1; old >= 0; --old)
        for (let now = after.length - 1; now >= 0; --now)
            common[old][now] =
                before[old] === after[now] ? common[old + 1][now + 1] + 1 : Math.max(common[old + 1][now], common[old][now + 1]);
    const lines = [];
    for (let old = 0, now = 0; old < before.length || now < after.length; ) {
        if (before[old] === after[now]) {
            lines.push(tag("span", {}, `  ${before[old++]}`));
            ++now;
        } else if (old < before.length && common[old + 1][now] === common[old][now]) {
            lines.push(tag("del", {}, `− ${before[old++]}`));
        } else {
            lines.push(tag("ins", {}, `+ ${after[now++]}`));
        }
    }
    return lines;
}

/** @param {Fix} fix */
function changeOf({edits, set}) {
    if (edits.length === 0) return [tag("small", {class: "change"}, set.join("\n"))];
    return edits.map(({path, before, after}) => {
        const title = path.replace(/^handlers\.(.*?)(\.steps)?$/, "$1");
        const lines = changedLines(valueLines(typedValue(before)), valueLines(typedValue(after)));
        return tag("small", {class: "change"}, tag("b", {}, title), lines);
    });
}
