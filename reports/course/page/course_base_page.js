// What the pages of a lesson and of a challenge share: one picture at a time, which replays a trial.

class TrialPage {
    /** @param {CourseData} data */
    constructor(data) {
        this.data = data;
        /** @type {Picture | undefined} */
        this.picture = undefined;
        this.slide = tag("main", {tabindex: -1});
        document.body.className = "lesson";
    }

    /** @returns {PictureOptions} What is the same for all trials of the page. */
    pictureOptions() {
        const {lesson, course} = this.data;
        return {tables: lesson.watch.tables, hide: lesson.watch.hide, words: course.words};
    }

    /**
     * Replaces the current picture with that of a trial.
     * @param {HTMLElement} host
     * @param {Trial} trial
     * @param {PictureOptions} [more]
     */
    draw(host, trial, more) {
        const {lesson, trials, forms} = this.data;
        this.picture?.destroy();
        this.picture = undefined;
        host.replaceChildren();
        host.dataset.trial = String(trials.indexOf(trial));
        this.picture = new Picture(host, trial.trace, {
            ...this.pictureOptions(),
            code: chatCode(trial),
            ending: resultOf(trial).ending,
            // A box must not vanish because this trial ends before it is used.
            castSteps: trials[forms[0].calm ?? forms[0].trial].trace.steps,
            chart: lesson.draws_lag ? new LagChart(trial, trials[forms[0].trial]) : undefined,
            ...more,
        });
    }

    /** Starts the picture, unless the reader has asked for less motion. */
    play() {
        if (!prefersStillness()) this.picture.play();
    }
}
