// The answer: what broke, for which message, why, and what would have prevented it.

const outcome_words = {as_expected: "as expected", wrong: "FAIL", inconclusive: "inconclusive"};
const promise_words = {
    holds: "holds",
    violated: "broken",
    cost: "does not hold, which this story allows",
    vacuous: "nothing to check",
    inconclusive: "inconclusive",
};

const is_row = (line) => /^(missing|extra|different|left)( \w+)? in /.test(line);

function show_verdict(trial) {
    const {about} = trial;
    const promise = main_promise(about);
    const broken = broken_promises(about);
    const is_expected = about.outcome === "as_expected";
    const headline = promise?.title
        ? [promise.title]
        : promise
        ? [
              trial.is_message(promise.subject) ? run_link(promise.subject) : (promise.subject ?? ""),
              promise.subject ? " " : "",
              sentence(promise.evidence),
          ]
        : [
              is_expected
                  ? broken.length === 0
                      ? "Every promise that was checked holds"
                      : "The trial went as the story expects"
                  : (about.complaints?.[0] ?? "Something is not as expected"),
          ];
    const others = broken.length - 1;
    // A story that is there to lose a message gets no green tick for it.
    const shows_harm = is_expected && about.harm;
    const badge = el(
        "span",
        {class: `badge ${shows_harm ? "shows_harm" : about.outcome}`},
        shows_harm
            ? `${about.harm}, as this story shows`
            : `${verdict_signs[about.outcome] ?? "?"} ${outcome_words[about.outcome] ?? about.outcome}`,
    );
    const facts = [
        [about.is_real ? "worker" : "story", about.story],
        ["seed", !about.is_real && String(about.seed)],
        ["build", about.build],
        ["fingerprint", !about.is_real && about.fingerprint],
    ].filter(([, value]) => value);
    const counts = [
        counted(about.step_count ?? trial.steps.length, "step"),
        `${moment(about.end_us ?? trial.end_us)}${about.is_real ? ", including skipped time" : " of virtual time"}`,
        `${counted((about.faults ?? []).filter((fault) => fault.fired).length, "fault")} fired`,
        about.ending ? `result: ${spaced(about.ending)}` : "",
        about.explanation?.shrunk ? `shrunk: ${with_arrows(about.explanation.shrunk.split(";")[0])}` : "",
    ]
        .filter(Boolean)
        .join(" · ");
    // The paragraph about the promise already says that it should have held.
    const complaints = (about.complaints ?? []).filter((each) => !promise || !each.startsWith(promise.name));
    put(
        by_id("verdict"),
        el("div", {class: "headline"}, badge, el("h1", {}, ...headline)),
        ...(promise?.damage ?? []).map((line) => el("p", {class: is_row(line) ? "wrong_row" : "promise"}, line)),
        promise?.title
            ? null
            : promise
            ? el(
                  "p",
                  {class: "promise"},
                  "This breaks ",
                  el("b", {}, spaced(promise.name)),
                  ": ",
                  el("span", {}, promise.sentence),
                  " ",
                  expectation(about, promise),
                  promise.step ? "See " : "",
                  promise.step ? step_link(promise.step) : "",
                  promise.step ? ` at ${moment(promise.at_us)}` : "",
                  promise.step ? "." : "",
                  others > 0 ? ` The trial also breaks ${counted(others, "other promise")}.` : "",
              )
            : broken.length > 0
              ? el(
                    "p",
                    {class: "promise"},
                    "These promises broke, but the story does not require them: ",
                    ...broken.flatMap((each, place) => [
                        place > 0 ? ", " : "",
                        el("b", {}, spaced(each.name)),
                        " at ",
                        step_link(each.step),
                    ]),
                    ".",
                )
              : null,
        el("p", {class: about.is_real || about.outcome === "as_expected" ? "story" : "story unmet"}, about.sentence),
        handler_list(about),
        ...complaints.map((complaint) => el("p", {class: "complaint"}, about.is_real ? "" : "✗ ", complaint)),
        about.checks?.length
            ? el(
                  "ol",
                  {class: "checks"},
                  ...about.checks.map(({text, passes}) =>
                      el("li", {class: passes ? "" : "complaint"}, `${text}  ${passes ? "✓" : "✗"}`),
                  ),
              )
            : null,
        el(
            "div",
            {class: "facts"},
            ...facts.map(([name, value]) => el("span", {}, el("i", {}, name), " ", value)),
            el("span", {class: "counts", title: about.explanation?.shrunk}, counts),
        ),
        el(
            "div",
            {class: "commands"},
            ...(about.commands ?? []).map((command) => command_line(command)),
            about.explanation?.original ? command_line(about.explanation.original, "not shrunk") : null,
            about.test
                ? copy_button(about.test, "copy as a test", "A story file that fails until the promise holds")
                : null,
        ),
    );
    document.title = `${promise ? "⚑" : verdict_signs[about.outcome]} ${promise?.title || trial_name(about)} – redeliver`;
}

/** The main steps of a pipeline's handlers, and the place of each fault. A branch appears only if a fault fired in it. */
function handler_list({handler_lines: lines = [], faults = []}) {
    if (lines.length === 0) return null;
    const marks = (line, side) =>
        faults
            .filter(({place}) => place?.line === line.path && place.side === side)
            .map(({place}) => el("mark", {}, `✕ ${place.label}`));
    const pieces = (line) => {
        const [before, during, after] = ["before", "during", "after"].map((side) => marks(line, side));
        if (line.depth && before.length + during.length + after.length === 0) return [];
        const words = line.depth ? `(${line.path.split(".").at(-2)}: ${line.words})` : line.words;
        return [...before, el("span", {}, words, line.options ? el("i", {}, ` ${line.options}`) : "", ...during), ...after];
    };
    const item = (head) => {
        const steps = lines.filter(({kind, handler}) => !kind && handler === head.handler).flatMap(pieces);
        const row = steps.flatMap((step, place) => [place > 0 ? " → " : " ", step]);
        return el("li", {}, el("b", {}, head.words), ...marks(head, "during"), ...row);
    };
    const items = lines.filter(({kind}) => kind === "handler").map(item);
    return el("ul", {class: "handlers", "aria-label": "Steps of the handlers"}, ...items);
}

const trial_name = (about) => (about.is_real ? about.story : `${about.story}, seed ${about.seed}`);

function expectation(about, promise) {
    if (about.is_real) return "";
    return `The story expects this promise to ${promise.expected === "breaks" ? "break" : "hold"}. `;
}

/** Evidence begins in the middle of a sentence. */
function sentence(text = "") {
    return with_arrows(text);
}

/** The counters that matter for a promise, by a word of its name. The first row that fits applies. */
const counters_by_promise = [
    [/poison|dead_letter/, ["delivered", "failures", "failed_steps", "overload_refusals", "dead_lettered"]],
    [/order|overlap|executed/, ["delivered", "claimed", "executions"]],
    [/drains|growth/, ["published", "acknowledged", "pending", "unread"]],
    [/intention|gives_up|runs_exist/, ["attempted", "published", "refused"]],
    [/between|recovers|in_time/, ["not_accepted", "failed_steps", "overload_refusals", "skipped"]],
    [/./, ["delivered", "executions", "effects", "acknowledged"]],
];

/** Hides the counters that say nothing about the promise, behind a button. Harm always stays. */
function fold_ledger(about) {
    const name = main_promise(about)?.name ?? "any";
    const wanted = ["accepted", ...counters_by_promise.find(([pattern]) => pattern.test(name))[1]];
    // Nothing says what a system's own counter is about, so it stays unless it is zero.
    const is_own = (cell) => !cell.dataset.total && !about.runs?.length;
    const matters = (cell) =>
        cell.matches(".bad") || wanted.includes(cell.dataset.name) || (is_own(cell) && about.totals[cell.dataset.name] > 0);
    const others = [...by_id("ledger").children].filter((cell) => !matters(cell));
    if (others.length < 2) return;
    for (const cell of others) cell.classList.add("other");
    const toggle = () => button.setAttribute("aria-expanded", String(by_id("ledger").classList.toggle("whole")));
    const button = el(
        "button",
        {type: "button", class: "more", "aria-expanded": "false", onclick: toggle},
        counted(others.length, "other counter"),
    );
    by_id("ledger").append(button);
}

function show_ledger(trial) {
    const {totals = {}} = trial.about;
    const cell = ([name, meaning, , tone]) => {
        const value = totals[name] ?? 0;
        return el(
            "button",
            {
                type: "button",
                class: `total${value === 0 ? " zero" : tone === "bad" ? " bad" : ""}`,
                "data-total": name,
                "data-name": name,
                title: `${meaning}: show them in the diagram`,
                "aria-pressed": "false",
                onclick: () => view.change({filter: view.state.filter === name ? "" : name}),
            },
            el("b", {}, grouped(value)),
            el("span", {}, tone === "bad" && value > 0 ? "⚑ " : "", spaced(name)),
        );
    };
    const is_harm = (name) => name === "messages_lost" || name === "messages_done_twice";
    // The page does not know which steps a system's own totals count, so they filter nothing.
    const own = Object.entries(totals)
        .filter(([name]) => !ledger.some(([known]) => known === name))
        .sort(([one], [other]) => is_harm(other) - is_harm(one))
        .map(([name, value]) =>
            el(
                "span",
                {class: is_harm(name) ? "total bad" : "total", "data-name": name},
                el("b", {}, grouped(value)),
                el("span", {}, is_harm(name) ? "⚑ " : "", spaced(name)),
            ),
        );
    put(by_id("ledger"), ...ledger.filter(([name]) => name in totals).map(cell), ...own);
    fold_ledger(trial.about);
}

function mark_ledger(filter) {
    for (const cell of by_id("ledger").querySelectorAll("[data-total]")) {
        cell.classList.toggle("chosen", cell.dataset.total === filter);
        cell.setAttribute("aria-pressed", String(cell.dataset.total === filter));
    }
}

function show_why(trial) {
    const promise = main_promise(trial.about);
    if (!promise?.why?.length) {
        put(by_id("why"), el("h2", {}, "Promises"), promise_list(trial));
        return;
    }
    const lines = promise.why.map((line, index) => {
        const step = trial.step(line.step);
        const is_last = index === promise.why.length - 1;
        const sign = is_last ? "broken" : step?.mark || "none";
        return el(
            "li",
            {class: `is-${sign}${line.side ? ` ${line.side}` : ""}`, "data-step": line.step, onclick: () => view.change({step: line.step})},
            step_link(line.step, String(line.step)),
            el("span", {class: "time"}, moment(line.at_us ?? step?.at_us ?? 0)),
            el("span", {class: "sign"}, signs[sign]),
            el("span", {}, capital(trial, with_arrows(said(line.text, promise))), !is_last && step?.script_line ? code_at(trial, step.script_line) : null),
        );
    });
    const is_race = promise.why.some((line) => line.side);
    const heads = el("p", {class: "race_heads"}, el("b", {}, "the held request"), el("b", {}, "the other request"));
    put(by_id("why"), el("h2", {}, "Why"), is_race ? heads : null, el("ol", {class: is_race ? "why race" : "why"}, ...lines));
}

/** The line of the script that a sentence is about. */
const code_at = (trial, line) => el("code", {class: "source"}, `line ${line}: ${trial.about.script?.[line - 1]?.trim() ?? ""}`);

/** The last sentence repeats the promise, which stands above. */
const said = (text, promise) => text.replace(`, which breaks ${promise.name}: ${promise.sentence}`, ".");

/** Starts a sentence with a capital, unless it starts with a name, such as that of a node, a message or a table. */
function capital(trial, text) {
    const [word] = text.split(/[ ':,]/, 1);
    const is_name = trial.roles.has(word) || trial.is_message(word) || /[._\d]./.test(word);
    return is_name ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

function promise_list(trial) {
    return el(
        "ul",
        {class: "promises"},
        ...(trial.about.promises ?? []).map((promise) =>
            el(
                "li",
                {class: promise.verdict},
                `${verdict_signs[promise.verdict] ?? "?"} `,
                el("b", {}, spaced(promise.name)),
                ` ${promise_words[promise.verdict] ?? promise.verdict}`,
            ),
        ),
    );
}

/** The neighbours that keep the promise, nearest first. */
function passing_neighbours(about) {
    const promise = main_promise(about);
    if (!promise) return [];
    const named = about.explanation?.passing ?? [];
    const keeps = (about.neighbours ?? []).filter((each) => each.verdicts?.[promise.name] === "holds");
    const rank = (each) => (named.indexOf(each.title) + named.length + 1) % (named.length + 1);
    return keeps
        // Of a setting, keeping this one trial's promise is not enough.
        .filter((each) => named.includes(each.title) || !each.path)
        .sort((a, b) => Boolean(a.path) - Boolean(b.path) || rank(a) - rank(b));
}

function show_prevented(trial) {
    const {about} = trial;
    const promise = main_promise(about);
    const panel = by_id("prevented");
    if (!promise) {
        const reached = (about.reached ?? []).filter((path) => path.count > 0);
        put(
            panel,
            el("h2", {}, "What this trial covered"),
            el(
                "p",
                {},
                `It reached ${reached.length} of ${counted((about.reached ?? []).length, "rare path")}. `,
                el("a", {href: "#part=paths"}, "See all of them"),
                ".",
            ),
            el(
                "ul",
                {class: "remedies"},
                ...reached
                    .slice(0, 8)
                    .map((path) => remedy("✓", [`${path.sentence} (${grouped(path.count)})`])),
            ),
        );
        return;
    }
    if (promise.advice) {
        put(
            panel,
            el("h2", {}, "What the code must ensure"),
            el("p", {class: "advice"}, promise.advice),
            el(
                "p",
                {class: "empty"},
                "The manual's page on findings has the usual repairs. After you change the " +
                    "worker, run the command above again.",
            ),
        );
        return;
    }
    const lines = [];
    for (const fault of (about.faults ?? []).filter((each) => each.need === "needed"))
        lines.push(
            remedy(
                "✓",
                [el("b", {}, `Without fault ${fault.number}`), ` the promise holds: ${fault.text}`],
                `without fault ${fault.number}`,
            ),
        );
    const unneeded = (about.faults ?? []).filter((each) => each.need === "not_needed").length;
    if (unneeded > 0)
        lines.push(
            remedy("–", [
                unneeded === about.faults.length
                    ? `Removing any one of the ${unneeded} faults does not help.`
                    : `${counted(unneeded, "fault")} of the plan ${unneeded === 1 ? "is" : "are"} not needed.`,
            ]),
        );
    if ((about.faults ?? []).length === 0)
        lines.push(remedy("–", ["The promise breaks without any fault."]));
    const passing = passing_neighbours(about).filter((each) => each.path);
    for (const each of passing)
        lines.push(
            remedy(
                "✓",
                [each === passing[0] ? "" : "Or instead: ", el("b", {}, each.title), `${each.title === `${each.path} = ${each.value}` ? "" : ": this"} keeps it${cost_of(about, each)}`],
                each.title,
            ),
        );
    if (passing.length === 0 && about.neighbours?.length)
        lines.push(remedy("–", ["No change that was tried is proven to fix it under every single fault."]));
    for (const text of about.explanation?.closest ?? [])
        lines.push(remedy("✗", [el("b", {}, "Tried: "), text]));
    const {chance} = about.explanation ?? {};
    if (chance?.after)
        lines.push(
            remedy(
                "◆",
                [
                    el("b", {}, "Last chance "),
                    "after ",
                    step_link(chance.after),
                    `: ${chance.keeping ?? 0} of ${counted(chance.futures ?? 0, "other continuation")} from that step keep the promise, and none from a later step.`,
                ],
                "",
                chance.command,
            ),
        );
    else if (chance) lines.push(remedy("◆", [no_chance(chance)]));
    put(panel, el("h2", {}, "What would have prevented it"), el("ul", {class: "remedies"}, ...lines));
}

/** How far back a last chance was looked for in vain. Traces of older builds do not tell. */
function no_chance({futures, back_to, is_halved}) {
    if (!futures) return "A last chance was not looked for, because the report ran out of trials.";
    const breaks = `it breaks in each of ${counted(futures, "continuation")}`;
    if (!back_to) return `No last chance was found: ${breaks} that were tried.`;
    const steps = is_halved ? "each step that was tried" : "every step";
    if (back_to === 1) return `No last chance: ${breaks} after ${steps}, from the first on.`;
    return (
        `No last chance was found: ${breaks} after ${steps} back to step ${grouped(back_to)}. ` +
        "Earlier ones were not checked, because the report ran out of trials."
    );
}

/** What a change breaks that held without it. */
function cost_of(about, neighbour) {
    const broken = (about.promises ?? [])
        .filter(({name, verdict}) => verdict === "holds" && neighbour.verdicts[name] === "violated")
        .map(({name, expected}) => name.replaceAll("_", " ") + (expected === "holds" ? "" : " (which this story allows)"));
    return broken.length === 0 ? "" : `; but then it breaks ${broken.join(", ")}`;
}

function remedy(sign, text, title = "", command = "") {
    return el(
        "li",
        {},
        el("span", {class: sign === "✓" ? "sign good" : "sign"}, sign),
        el("span", {}, ...text),
        title
            ? el(
                  "a",
                  {
                      class: "see",
                      href: `#part=try&try=${encodeURIComponent(title)}`,
                      title: "Show that trial beside this one",
                  },
                  "compare",
              )
            : command
              ? copy_button(command, "command")
              : null,
    );
}
