// Puts the page together, and moves through it.
//
// The files of this folder are joined in this order: words.js, model.js, view.js, diagram.js,
// verdict.js, tables.js, lag.js, panels.js, script_panel.js, the files of the picture, main.js.

const page = {trial: null, diagram: null, lag: null, picture: null, script: null, comparison: [], mark_raw: () => {}, is_open: false};

/** The steps that are rows of the diagram, as the reader wants them. */
function rows_of(trial, {detail, filter, only, focus}) {
    const telling = (page.telling ??= new Set(
        (trial.about.promises ?? []).flatMap((promise) =>
            promise.verdict === "violated"
                ? [promise.step, ...(promise.why ?? []).map((line) => line.step)]
                : [],
        ),
    ));
    const chosen = filter ? ledger_filter(trial, filter) : undefined;
    return trial.steps.filter((step) => {
        if (chosen) return chosen(step);
        if (
            only &&
            focus &&
            trial.run_of(step) !== focus &&
            !strikes.has(step.kind) &&
            !trial.breaches.has(step.number)
        )
            return false;
        return detail === "all" || step.is_shown || telling.has(step.number);
    });
}

function show_rows() {
    const {state} = view;
    const rows = rows_of(page.trial, state);
    page.diagram.set_rows(
        rows,
        state.filter || (state.only && state.focus) ? "some" : state.detail === "all" ? "all" : "shown",
    );
    const what = state.filter
        ? `: ${spaced(state.filter)}`
        : state.only && state.focus
          ? `: ${state.focus}`
          : "";
    const toggle = (text, key, on, title) =>
        el(
            "button",
            {
                type: "button",
                class: "toggle",
                title,
                "data-toggle": key,
                "aria-pressed": String(state[key] === on),
                onclick: () => view.change({[key]: view.state[key] === on ? "" : on}),
            },
            text,
        );
    const {about, steps, first, last} = page.trial;
    const total = about.step_count ?? steps.length;
    const focused = document.activeElement?.dataset.toggle;
    put(
        by_id("diagram_bar"),
        el("b", {}, "Timeline"),
        el(
            "span",
            {class: "count"},
            `showing ${grouped(rows.length)} of ${counted(steps.length, "step")}${what}`,
        ),
        steps.length < total
            ? el(
                  "span",
                  {class: "window", title: "The trace holds only the steps around the violation"},
                  `steps ${grouped(first)}–${grouped(last)} of ${grouped(total)}`,
              )
            : null,
        state.filter
            ? el(
                  "button",
                  {type: "button", class: "toggle on", onclick: () => view.change({filter: ""})},
                  `✕ ${spaced(state.filter)}`,
              )
            : null,
        el("span", {class: "space"}),
        about.is_real ? null : toggle("every step", "detail", "all", "Also show requests, replies and polls"),
        state.focus
            ? toggle(`only ${state.focus}`, "only", "focus", "Hide the steps of other messages")
            : null,
        toggle(about.is_real ? "to scale" : "virtual time", "scale", "virtual", "Space the rows by time"),
    );
    if (focused) document.querySelector(`[data-toggle="${focused}"]`)?.focus({preventScroll: true});
}

// ------------------------------------------------------------------ moving

const current_row = () => page.diagram.row_until(view.state.step);

function go(number) {
    view.change({
        step: Math.min(Math.max(Number(number) || page.trial.first, page.trial.first), page.trial.last),
    });
}

/** To the next row of the diagram, or the one before. */
function go_by_row(direction) {
    const {rows} = page.diagram;
    if (rows.length === 0) return;
    let row = current_row();
    if (direction < 0 && row >= 0 && rows[row].number < view.state.step) row += 1;
    const next = rows[Math.min(Math.max(row + direction, 0), rows.length - 1)];
    go(next.number);
}

function go_to(direction, is_wanted) {
    const {steps} = page.trial;
    const at = view.state.step;
    const found =
        direction > 0
            ? steps.find((step) => step.number > at && is_wanted(step))
            : steps.findLast((step) => step.number < at && is_wanted(step));
    if (found) go(found.number);
}

function go_to_next_fault() {
    const is_fault = (step) => strikes.has(step.kind);
    const {steps} = page.trial;
    const next =
        steps.find((step) => step.number > view.state.step && is_fault(step)) ?? steps.find(is_fault);
    if (next) go(next.number);
}

function go_to_violation() {
    const breach = main_breach(page.trial.about);
    if (breach) go(breach);
}

const is_about_focus = (step) => step.is_shown && page.trial.run_of(step) === view.state.focus;

const keys = [
    ["→", "ArrowRight", "next row of the timeline", () => go_by_row(1)],
    ["←", "ArrowLeft", "previous row", () => go_by_row(-1)],
    ["Space", " ", "next row", () => go_by_row(1)],
    ["Shift Space", "Shift+ ", "previous row", () => go_by_row(-1)],
    ["Page ↓", "PageDown", "next row", () => go_by_row(1)],
    ["Page ↑", "PageUp", "previous row", () => go_by_row(-1)],
    ["Shift →", "Shift+ArrowRight", "next step, shown or not", () => go(view.state.step + 1)],
    ["Shift ←", "Shift+ArrowLeft", "previous step, shown or not", () => go(view.state.step - 1)],
    ["n", "n", "next step of the selected message", () => go_to(1, is_about_focus)],
    ["p", "p", "previous step of the selected message", () => go_to(-1, is_about_focus)],
    ["f", "f", "next fault", go_to_next_fault],
    ["v", "v", "the violation", go_to_violation],
    [
        "a",
        "a",
        "show or hide minor steps",
        () => view.change({detail: view.state.detail === "all" ? "" : "all"}),
    ],
    [
        "t",
        "t",
        "draw the rows and the lag to scale, or not",
        () => view.change({scale: view.state.scale === "virtual" ? "" : "virtual"}),
    ],
    ["w", "w", "watch the animated picture, or return to the diagram", () => toggle_picture()],
    ["d", "d", "light or dark", () => next_theme()],
    ["Esc", "Escape", "clear the selection", () => view.change({filter: "", lane: "", only: ""})],
    ["?", "?", "this help", () => toggle_help()],
];

/**
 * Whether Space and the like do here what they do on every page: press what has the focus, or scroll
 * a list that has it, or what stands below the timeline. Else they step, for presenters' remotes send them.
 */
function keeps_scrolling({key, target}) {
    if (key === " " && target.closest("button, summary")) return true;
    if (key !== " " && !key.startsWith("Page")) return false;
    const scrolls = target.closest('[tabindex="0"]');
    const {bottom} = by_id("workbench").getBoundingClientRect();
    return (scrolls && scrolls !== page.diagram.scroller) || bottom < innerHeight / 3;
}

function on_key(event) {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const {target} = event;
    const is_typing =
        target instanceof HTMLTextAreaElement ||
        target instanceof HTMLSelectElement ||
        (target instanceof HTMLInputElement && target.type !== "range");
    if (is_typing || keeps_scrolling(event)) return;
    if (view.state.view === "picture" && !by_id("help").open && is_for_picture(event)) return;
    const name = (event.shiftKey && /^(Arrow| )/.test(event.key) ? "Shift+" : "") + event.key;
    const found = keys.find(([, key]) => key === name);
    if (!found || (by_id("help").open && found[1] !== "?")) return;
    event.preventDefault();
    found[3]();
}

function toggle_help() {
    const dialog = by_id("help");
    if (dialog.open) dialog.close();
    else dialog.showModal();
}

function show_help() {
    const list = (title, ...lines) => el("div", {}, el("h2", {}, title), el("dl", {}, ...lines));
    put(
        by_id("help"),
        // First, or a dialog opens scrolled down to it.
        el("form", {method: "dialog"}, el("button", {}, "close")),
        list(
            "Keys",
            ...keys.flatMap(([label, , meaning]) => [
                el("dt", {}, el("kbd", {}, label)),
                el("dd", {}, meaning),
            ]),
        ),
        list(
            "Signs",
            ...Object.entries(sign_words).flatMap(([sign, meaning]) => [
                el("dt", {}, signs[sign]),
                el("dd", {}, meaning),
            ]),
            el("dt", {}, "→ ⇢"),
            el("dd", {}, "a request; a reply (dashed)"),
            el("dt", {}, "▮"),
            el("dd", {}, "work in progress; hatched if two workers have the same message"),
            el("dt", {}, "▨"),
            el("dd", {}, "a node is down; across all lanes, no more faults are injected"),
            el("dt", {}, "◆"),
            el("dd", {}, "point of no return: the promise broke in every continuation that was tried after it"),
        ),
    );
}

// ------------------------------------------------------------------ the picture

function toggle_picture() {
    const is_wanted = view.state.view !== "picture";
    // The page opens at the violation, but a first viewing starts at the beginning.
    const is_first = is_wanted && !page.picture && view.state.step === page.opening_step;
    view.change({view: is_wanted ? "picture" : "", ...(is_first ? {step: page.trial.first} : {})});
    if (is_wanted) page.picture.controls.play.focus({preventScroll: true});
    by_id("workbench").scrollIntoView();
}

/** The picture is built when it is first chosen. */
function show_picture({view: chosen, step}) {
    const is_shown = chosen === "picture";
    by_id("picture").hidden = !is_shown;
    by_id("workbench").classList.toggle("animated", is_shown);
    by_id("picture_button").setAttribute("aria-pressed", String(is_shown));
    if (!is_shown) return page.picture?.pause();
    const {about, steps, first} = page.trial;
    const step_of = (index) => Math.max(page.picture.frames[index].step, first);
    // A step that has no frame of its own stays selected.
    const onStep = (index) => page.is_leading || go(step_of(index));
    const picture = (page.picture ??= new Picture(by_id("picture"), {about, steps}, {onStep}));
    if (step_of(picture.index) === step) return;
    page.is_leading = true;
    picture.pause();
    picture.go(picture.indexOfStep(step));
    page.is_leading = false;
}

/** Whether the picture has dealt with a key. At its first and last frame, the keys that step do nothing. */
const is_for_picture = (event) =>
    by_id("picture").getBoundingClientRect().top < innerHeight
        ? page.picture.handleKey(event) || /^(Arrow|Page)/.test(event.key)
        : /^(Arrow|Page| )/.test(event.key);

// ------------------------------------------------------------------ beginning

function on_change(state, changed) {
    const {trial, diagram} = page;
    if (changed.has("theme")) show_theme();
    if (changed.has("focus") || changed.has("lane"))
        for (const each of [diagram, ...page.comparison]) each.bring_forward(state);
    if (["filter", "only", "detail", "focus"].some((key) => changed.has(key))) show_rows();
    if (changed.has("scale")) {
        diagram.set_scale(state.scale || "logical");
        page.lag.draw(state.scale);
        show_rows();
    }
    if (changed.has("filter")) mark_ledger(state.filter);
    if (changed.has("focus")) show_hops(trial, state.focus, state.step);
    if (changed.has("view") || changed.has("step")) show_picture(state);
    if (changed.has("view") || changed.has("step")) page.script?.show(state.step, state.view === "picture" ? page.picture : null);
    if (["step", "detail", "scale", "view"].some((key) => changed.has(key))) {
        // The page opens at the verdict, not at the step.
        const follows = page.is_open && state.view !== "picture";
        diagram.set_at(state.step, follows ? by_id("scrubber").offsetHeight : undefined);
    }
    if (changed.has("step") || changed.has("scale")) page.lag.set_at(state.step);
    if (changed.has("step")) {
        move_scrubber(trial, state.step);
        mark_hops(state.step);
        for (const line of document.querySelectorAll("ol.why > li"))
            line.classList.toggle("now", Number(line.dataset.step) === state.step);
        show_tables(trial, state.step);
        show_step_text(trial, state.step);
        put(
            by_id("tables_bar"),
            el("b", {}, "Server state"),
            el("span", {class: "count"}, `after step ${state.step}`),
        );
        page.mark_raw();
    }
    if (changed.has("try")) show_tried(trial, state.try);
}

function begin() {
    const {about, steps} = JSON.parse(by_id("trace").textContent);
    // Work that was done twice is shown apart from what is broken.
    for (const promise of (about.promises ?? []).filter((each) => each.is_cost)) {
        promise.verdict = "cost";
        for (const {verdicts} of about.neighbours ?? [])
            if (verdicts?.[promise.name] === "violated") verdicts[promise.name] = "cost";
    }
    const trial = (page.trial = view.trial = new Trial(about, steps));
    by_id("page").hidden = false;
    show_verdict(trial);
    show_ledger(trial);
    show_why(trial);
    show_prevented(trial);
    show_scrubber(trial);
    by_id("scrubber").append(
        el(
            "button",
            {type: "button", id: "picture_button", title: "Watch the trial (w)", onclick: toggle_picture},
            "▸ picture",
        ),
    );
    page.lag = new LagPlot(by_id("lag"), trial, go);
    page.lag.draw(view.state.scale);
    if (about.script) page.script = new ScriptPanel(by_id("script"), trial, go);
    show_plan(trial);
    show_try(trial);
    show_paths(trial);
    // A real trial has no neighbours and no rare paths.
    for (const part of about.is_real ? ["try", "paths"] : []) {
        by_id(part).hidden = true;
        document.querySelector(`#contents [href="#part=${part}"]`).remove();
    }
    by_id("page").classList.toggle("real", Boolean(about.is_real));
    show_help();
    page.diagram = new Diagram(by_id("diagram"), trial, {on_pick: go});
    show_raw(trial);
    by_id("theme").addEventListener("click", next_theme);
    by_id("help_button").addEventListener("click", toggle_help);
    document.addEventListener("keydown", on_key);
    // Not `location`: what was chosen before may be written there by now.
    addEventListener("hashchange", (event) => {
        const {hash} = new URL(event.newURL);
        view.follow_address(hash);
        // The page opens with its violation selected but out of view, so a link to that step changes no state.
        if (!/^#step=\d+$/.test(hash)) return;
        if (view.state.view === "picture") by_id("workbench").scrollIntoView();
        else page.diagram.set_at(view.state.step, by_id("scrubber").offsetHeight);
    });
    addEventListener("beforeprint", () => page.diagram.begin_to_print());
    addEventListener("afterprint", () => page.diagram.end_printing());
    by_id("foot").textContent =
        `${trial_name(about)} · redeliver ${about.build ?? ""} · trace version ${about.trace ?? ""}`;

    const promise = main_promise(about);
    const nearest = passing_neighbours(about)[0];
    view.observe(on_change);
    show_rows();
    show_theme();
    show_hops(trial, "", 0);
    show_tried(trial, "");
    page.opening_step = promise?.step || trial.last;
    view.follow_address(location.hash, {
        step: page.opening_step,
        focus: trial.is_message(promise?.subject) ? promise.subject : "",
        try: nearest?.title ?? "",
    });
    page.diagram.reveal(view.state.step, true);
    page.is_open = true;
}

try {
    begin();
    by_id("static").remove();
} catch (error) {
    // What was made without a script is still there, and says what matters.
    by_id("page").hidden = true;
    throw error;
}

/** For tests, and for the curious at a console. */
window.redeliver = {
    tables: (step) => page.trial.tables(step).map(({title, columns, rows}) => ({title, columns, rows})),
    arrows: () => page.trial.arrows(),
    marks: () => page.trial.marks(),
    bars: () => page.trial.bars(),
    get at() {
        return view.state.step;
    },
    go,
};
