// Hints of the challenges. They come from the recorded trials, so each one leads toward a win.

/**
 * Says how the nearest winning kill differs from the student's.
 * @param {{node: string, frame: number}} missed
 * @param {{node: string, frame: number}[]} winning
 */
function hintAfterKill(missed, winning) {
    const distance = (/** @type {{frame: number}} */ {frame}) => Math.abs(frame - missed.frame);
    const [nearest] = winning.filter(({node}) => node === missed.node).sort((a, b) => distance(a) - distance(b));
    if (!nearest) return say("hint.other", {actor: winning[0].node});
    return say(nearest.frame > missed.frame ? "hint.later" : "hint.earlier", {actor: missed.node});
}

/**
 * Names one switch in which this design differs from the nearest one that survives every crash.
 * @param {Form} form
 * @param {CourseData} data
 */
function hintForDesign(form, {forms, lesson}) {
    const differences = (/** @type {Form} */ {options}) => [...options.keys()].filter((index) => options[index] !== form.options[index]);
    const [nearest] = forms.filter(({proof}) => proof.failed === 0).sort((a, b) => differences(a).length - differences(b).length);
    const [index] = differences(nearest);
    if (index === undefined) return say("challenge.untried");
    const {label, options} = lesson.break.switches[index];
    return say("hint.switch", {label, option: options[nearest.options[index]].label});
}
