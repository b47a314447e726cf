// How a trial ends, in everyday words. The trial decides which promises break, and the lesson only words them.

/**
 * Returns the lesson's short name of a promise, or else the story's sentence.
 * @param {{name: string, sentence?: string}} promise
 */
function promiseLabel({name, sentence}) {
    return courseData.lesson.wording?.find(({promise}) => promise === name)?.label ?? sentence ?? name;
}

/**
 * Returns the caption of the last frame, and the row that it marks.
 * @param {Trial} trial
 * @returns {PictureEnding}
 */
function endingOf({broken: [broken], outcome}) {
    if (!broken) return {pattern: say(`end.${outcome}`), tone: outcome === "once" ? "good" : "bad"};
    const {name, subject: message, evidence} = broken;
    const {harm, table} =
        courseData.lesson.wording?.find(({promise, when = ""}) => promise === name && evidence.includes(when)) ?? {};
    return {pattern: harm ?? say(message ? "end.broken" : "end.broken_plain"), message, evidence, table, tone: "bad"};
}

/**
 * Lists every promise of the lesson, and whether this trial keeps it.
 * @param {Trial} trial
 */
function promiseList({broken}) {
    const items = courseData.lesson.promises.map((name) => {
        const isBroken = broken.some((each) => each.name === name);
        const known = [...courseData.trials.flatMap((each) => each.broken), ...courseData.proof.holds];
        return tag(
            "li",
            {class: "badge", "data-outcome": isBroken ? "broken" : "once", "data-promise": name},
            tag("span", {role: "img", "aria-label": say(isBroken ? "broken" : "kept")}, isBroken ? "✕" : "✓"),
            promiseLabel(known.find((each) => each.name === name) ?? {name}),
        );
    });
    return tag("ul", {class: "verdict promises"}, items);
}

/**
 * Returns the outcome of a trial, with the first promise that it breaks.
 * @param {Trial} trial
 */
function verdict(trial) {
    if (courseData.lesson.lists_promises) return promiseList(trial);
    const [broken] = trial.broken;
    const sentence = broken ? say("verdict.broken", {promise: promiseLabel(broken)}) : say(trial.outcome === "once" ? "verdict.holds" : `end.${trial.outcome}`);
    return tag("p", {class: "verdict"}, trialBadge(trial), " ", sentence);
}
