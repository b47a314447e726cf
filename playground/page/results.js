// What a search and a trial have shown, as elements.

/** @type {(name: string) => string} */
const spaced = (name) => name.replaceAll("_", " ");

/**
 * @param {PromiseCounts} promise
 * @param {number} trials
 * @param {(trial: TrialChoice) => void} open
 */
function promiseItem(promise, trials, open) {
    const {name, violated, held, excused, first} = promise;
    const [tone, sign, words] =
        violated > 0
            ? [promise.is_required ? "bad" : "soft", "✕", `broken in ${grouped(violated)} of ${counted(trials, "trial")}`]
            : held > 0
              ? ["good", "✓", `held in ${counted(held, "trial")}`]
              : ["warn", "?", "never tested"];
    return tag(
        "li",
        {"data-promise": name},
        tag("span", {class: `sign ${tone}`, "aria-hidden": true}, sign),
        tag(
            "span",
            {},
            tag("b", {}, spaced(name)),
            " ",
            tag("span", {class: tone}, words),
            excused > 0 && `, apart from ${counted(excused, "violation")} that the story excuses`,
            tag("small", {}, promise.sentence),
        ),
        first && button("Show", () => open({...first, promise: name}), {"aria-label": `Show how ${spaced(name)} breaks`}),
    );
}

/**
 * @param {"run" | "prove"} kind
 * @param {Search} search
 * @param {(trial: TrialChoice) => void} open
 * @returns {Child[]}
 */
function searchResult(kind, search, open) {
    const required = search.promises.filter((each) => each.is_required);
    const others = search.promises.filter((each) => !each.is_required);
    const failing = required.filter((each) => each.violated > 0);
    const rest = required.filter((each) => each.violated === 0);
    const broken = failing.length;
    const proven = search.has_all_faults ? "No single fault breaks a promise" : "No single fault of these kinds breaks a promise";
    const passed = kind === "prove" ? proven : `No promise broke in ${counted(search.trials, "seed")}`;
    const isPass = search.outcome === "as_expected" && required.some((each) => each.held > 0);
    const [tone, headline] =
        broken > 0
            ? ["bad", `${counted(broken, "promise")} ${broken === 1 ? "breaks" : "break"}`]
            : isPass
              ? ["good", passed]
              : ["warn", search.outcome === "wrong" ? "Not as the story expects" : "Not enough was tested"];
    const limits =
        kind === "prove"
            ? "Each trial had the messages of seed 1 and its faults in place of the story's own. Run tries those."
            : "Seeds are samples. Prove tries every single fault.";
    /** @param {PromiseCounts[]} promises */
    const list = (promises) => tag("ul", {class: "promises"}, promises.map((each) => promiseItem(each, search.trials, open)));
    return [
        tag("h2", {class: `headline ${tone}`}, headline),
        ...search.remarks.map((remark) => tag("p", {class: "warn"}, remark)),
        list(broken > 0 ? failing : rest),
        ...search.notes.map((note) => tag("p", {class: "warn"}, `Note: ${note}.`)),
        broken > 0 &&
            rest.length > 0 &&
            tag("details", {}, tag("summary", {}, `${counted(rest.length, "promise")} did not break`), list(rest)),
        others.length > 0 &&
            tag("details", {}, tag("summary", {}, `${counted(others.length, "other promise")} that the story does not require broke`), list(others)),
        tag("p", {class: "soft"}, `${search.tried.join("; ").replace(/^a/, "A")}. `, tone === "good" && limits),
    ];
}

/**
 * @param {Violation} violation
 * @param {(line: number) => void} goTo Shows a line of the script.
 * @param {boolean} needsFault False if the trial has no fault.
 * @returns {Child[]}
 */
function reasonOf({evidence, why, lines}, goTo, needsFault = true) {
    /** @param {number} line */
    const link = (line) => line > 0 && button(`line ${line}`, () => goTo(line), {class: "quiet line"});
    return [
        tag("p", {class: "evidence bad"}, `${evidence}.`),
        tag("ol", {class: "why"}, why.map((sentence, index) => tag("li", {}, sentence, link(lines[index])))),
        !needsFault && tag("p", {class: "warn"}, "This happens without any fault."),
    ];
}

/**
 * Only a proven change gets a button.
 * @param {Explained} explained
 * @param {(fix: Fix) => void} apply
 * @returns {Child[]}
 */
function fixList({fixes, is_complete, rejected = []}, apply) {
    const proven = fixes.filter((fix) => fix.is_proven);
    const others = fixes.filter((fix) => !fix.is_proven);
    /** @param {Fix} fix */
    const item = (fix) =>
        tag(
            "li",
            {},
            tag(
                "span",
                {},
                fix.is_proven && tag("b", {}, "Fix: "),
                fix.summary,
                changeOf(fix),
                fix.is_proven && tag("small", {}, `Proven on the smallest failing trial: ${fix.proof}.`),
                !fix.proof && tag("small", {}, "Its proof did not finish."),
                fix.also_breaks.length > 0 && tag("small", {class: "warn"}, `That trial then breaks ${fix.also_breaks.map(spaced).join(", ")}.`),
            ),
            fix.is_proven && button("Apply", () => apply(fix), {class: "primary apply"}),
        );
    const none = is_complete ? "No change that was tried is a proven fix." : "The search for a fix ran out of trials.";
    return [
        proven.length > 0 ? tag("ul", {class: "fixes"}, proven.map(item)) : tag("p", {class: "soft"}, none),
        others.length > 0 &&
            tag("details", {}, tag("summary", {}, `${counted(others.length, "change")} that only ${others.length === 1 ? "helps" : "help"}`), tag("ul", {class: "fixes"}, others.map(item))),
        rejected.length > 0 &&
            tag("ul", {class: "fixes"}, rejected.map((text) => tag("li", {}, tag("span", {}, tag("b", {}, "Rejected: "), text)))),
    ];
}
