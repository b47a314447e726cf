// How a trial ends, in everyday words. The trial decides which promises break, and the lesson only words them.

/**
 * Returns the lesson's short name of a promise, or else the story's sentence.
 * @param {{name: string, sentence?: string}} promise
 */
function promiseLabel({name, sentence}) {
    return courseData.lesson.wording?.find(({promise}) => promise === name)?.label ?? sentence ?? name;
}

/**
 * @typedef {object} Result What a page says of a trial. Every colour, badge and closing text comes from it.
 * @property {Outcome | "broken"} outcome
 * @property {PictureEnding} ending The caption of the last frame, and the row that it marks.
 * @property {string} sentence The first promise that the trial breaks.
 */

/**
 * @param {Trial} trial
 * @returns {Result}
 */
function resultOf({broken: [broken], outcome}) {
    if (!broken) {
        const isGood = outcome === "once";
        const pattern = say(`end.${outcome}`);
        return {outcome, ending: {pattern, tone: isGood ? "good" : "bad"}, sentence: isGood ? say("verdict.holds") : pattern};
    }
    const {name, subject: message, evidence} = broken;
    const {harm, table} =
        courseData.lesson.wording?.find(({promise, when = ""}) => promise === name && evidence.includes(when)) ?? {};
    return {
        // A message can take effect once and still break a promise, such as its order. That must not look like success.
        outcome: outcome === "once" ? "broken" : outcome,
        ending: {pattern: harm ?? say(message ? "end.broken" : "end.broken_plain"), message, evidence, table, tone: "bad"},
        sentence: say("verdict.broken", {promise: promiseLabel(broken)}),
    };
}

/** @param {Trial} trial */
function trialBadge(trial) {
    const {outcome} = resultOf(trial);
    if (outcome !== "twice" || trial.copies <= 2) return badge(outcome);
    return tag("span", {class: "badge", "data-outcome": "twice"}, say("times", {count: trial.copies}));
}

/**
 * Returns the caption of the trial's last frame.
 * @param {Trial} trial
 */
function harmOf(trial) {
    const {pattern, message, evidence} = resultOf(trial).ending;
    return pictureText(pattern, {message, evidence});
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
    return tag("p", {class: "verdict"}, trialBadge(trial), " ", resultOf(trial).sentence);
}
