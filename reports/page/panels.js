// Below the workbench: the plan, other trials beside this one, rare paths, raw steps.

// ------------------------------------------------------------------ the plan of faults

const need_words = {
    needed: "✓ needed: without it the promise holds",
    not_needed: "– not needed",
    "": "not tried",
};

function show_plan(trial) {
    const faults = trial.about.faults ?? [];
    const fired = new Map(trial.steps.filter((step) => step.fault).map((step) => [step.fault, step]));
    const rows = faults.map((fault) => {
        const step = fired.get(fault.number);
        return el(
            "tr",
            {class: fault.need || "untried"},
            el("td", {class: "right"}, String(fault.number)),
            el("td", {}, fault.text),
            el("td", {}, fault.fired ? "✂ fired" : "never fired"),
            el("td", {}, step ? step_link(step.number) : ""),
            el("td", {class: "right"}, step ? moment(step.at_us) : ""),
            el("td", {}, step?.actor ?? ""),
            el("td", {}, need_words[fault.need ?? ""] ?? fault.need),
            el("td", {}, fault.command ? copy_button(fault.command, "copy command") : ""),
        );
    });
    put(
        by_id("plan"),
        el("h2", {}, "Fault plan"),
        faults.length === 0
            ? el("p", {class: "empty"}, "No fault was injected.")
            : el(
                  "div",
                  {class: "wide_table", tabindex: 0},
                  el(
                      "table",
                      {class: "plain"},
                      el(
                          "thead",
                          {},
                          el(
                              "tr",
                              {},
                              ...["#", "fault", "fired", "step", "time", "node", "needed"].map(
                                  (head) => el("th", {}, head),
                              ),
                              el("td", {}),
                          ),
                      ),
                      el("tbody", {}, ...rows),
                  ),
              ),
    );
}

// ------------------------------------------------------------------ one thing changed

function show_try(trial) {
    const neighbours = trial.about.neighbours ?? [];
    if (neighbours.length === 0) {
        put(by_id("try"), el("h2", {}, "Try it"), el("p", {class: "empty"}, "No variants of this trial were run."));
        return;
    }
    const knobs = new Map();
    for (const each of neighbours) knobs.set(each.path ?? "", [...(knobs.get(each.path ?? "") ?? []), each]);
    const values = new Map((trial.about.knobs ?? []).map((knob) => [knob.path, knob.value]));
    const promise = main_promise(trial.about);
    const fixes = new Set(passing_neighbours(trial.about));
    const keeps = (each) => fixes.has(each);
    // A change that was not proven may only move the race, so it gets no tick.
    const note = (each) => {
        if (keeps(each)) return "  ✓ keeps it";
        if (promise && each.verdicts?.[promise.name] === "holds") return "  (holds in this trial only)";
        return each.outcome === trial.about.outcome ? "" : "  ≠";
    };
    const option = (each) => {
        const is_plain_value = each.path && !/^[[{]/.test(each.value);
        return el("option", {value: each.title}, (is_plain_value ? each.value : each.title) + note(each));
    };
    const knob = ([path, each]) => {
        const select = el(
            "select",
            {"data-path": path, "aria-label": path || "faults"},
            el("option", {value: ""}, path ? (values.get(path) ?? "unchanged") : "all faults"),
            ...each.map(option),
        );
        select.addEventListener("change", () => view.change({try: select.value}));
        const [, group, name] = /^(?:(.*)\.)?(.*)$/s.exec(path || "leave out a fault");
        return el(
            "label",
            {class: "knob"},
            el(
                "span",
                {},
                group ? el("i", {}, group + ".") : "",
                name,
                each.some(keeps) ? el("b", {title: "One of its values keeps the promise"}, " ✓") : "",
            ),
            select,
        );
    };
    put(
        by_id("try"),
        el("h2", {}, "Try it: one thing changed"),
        el(
            "p",
            {class: "lead"},
            `redeliver ran each of these ${neighbours.length} trials with the same story, seed and faults, but with one setting changed or one fault removed. A change that helps here may cause harm in other trials. Only the fixes at the top of the page were tested against the whole story.`,
        ),
        el("div", {class: "knobs"}, ...[...knobs].map(knob)),
        el("div", {id: "tried", class: "tried"}),
        el("div", {id: "compare", class: "compare"}),
    );
}

function show_tried(trial, title) {
    for (const select of document.querySelectorAll(".knobs select")) {
        select.value = [...select.options].some((option) => option.value === title) ? title : "";
        select.parentElement.classList.toggle("turned", select.value !== "");
    }
    const neighbour = (trial.about.neighbours ?? []).find((each) => each.title === title);
    if (!by_id("tried")) return;
    show_tried_verdict(trial, neighbour);
    show_compare(trial, neighbour);
}

function show_tried_verdict(trial, neighbour) {
    const {about} = trial;
    if (!neighbour) {
        put(
            by_id("tried"),
            el(
                "p",
                {class: "empty"},
                "Change a setting to compare the verdict, the totals and the timeline of that trial with this one.",
            ),
        );
        return;
    }
    const promise = main_promise(about);
    const verdict = promise ? neighbour.verdicts?.[promise.name] : undefined;
    const changed = (about.promises ?? []).filter(
        (each) => (neighbour.verdicts?.[each.name] ?? each.verdict) !== each.verdict,
    );
    const totals = ledger
        .map(([name, meaning, , tone]) => ({
            name,
            meaning,
            tone,
            was: about.totals?.[name] ?? 0,
            is: neighbour.totals?.[name] ?? 0,
        }))
        .filter(({was, is}) => was || is);
    put(
        by_id("tried"),
        el(
            "div",
            {class: "headline"},
            el(
                "span",
                {class: `badge verdict-${verdict ?? "none"}`},
                promise
                    ? `${verdict_signs[verdict] ?? "?"} ${spaced(promise.name)} ${promise_words[verdict] ?? "was not checked"}`
                    : `${verdict_signs[neighbour.outcome] ?? "?"} ${outcome_words[neighbour.outcome] ?? neighbour.outcome}`,
            ),
            el("h3", {}, neighbour.title),
        ),
        promise && verdict === "holds" && !passing_neighbours(about).includes(neighbour)
            ? el("p", {class: "changes"}, "This is not a proven fix: the promise may break at another timing or fault.")
            : null,
        neighbour.outcome === about.outcome
            ? null
            : el(
                  "p",
                  {class: "changes"},
                  "The result of that trial is ",
                  el("b", {}, outcome_words[neighbour.outcome] ?? neighbour.outcome),
                  verdict === "holds" && promise?.expected === "breaks" ? ", because the story expects the promise to break." : ".",
              ),
        changed.length === 0
            ? el("p", {class: "changes"}, "No promise has a different verdict.")
            : el(
                  "ul",
                  {class: "promises"},
                  ...changed.map((each) =>
                      el(
                          "li",
                          {class: neighbour.verdicts[each.name]},
                          el("b", {}, spaced(each.name)),
                          `: ${verdict_signs[each.verdict]} ${promise_words[each.verdict]} → `,
                          el(
                              "b",
                              {},
                              `${verdict_signs[neighbour.verdicts[each.name]] ?? "?"} ${promise_words[neighbour.verdicts[each.name]] ?? neighbour.verdicts[each.name]}`,
                          ),
                      ),
                  ),
              ),
        el(
            "div",
            {class: "ledger small"},
            ...totals.map(({name, meaning, tone, was, is}) =>
                el(
                    "span",
                    {
                        class: `total${was !== is ? " differs" : ""}${tone === "bad" && is > 0 ? " bad" : ""}`,
                        title: meaning,
                    },
                    el(
                        "b",
                        {},
                        was !== is ? el("del", {}, grouped(was)) : "",
                        was !== is ? " " : "",
                        grouped(is),
                    ),
                    el("span", {}, spaced(name)),
                ),
            ),
        ),
        neighbour.command ? command_line(neighbour.command) : null,
    );
}

/** A neighbour as a trial of its own: the steps that a timeline shows, without tables. */
function trial_of(trial, neighbour) {
    const {about} = trial;
    const named = new Set(about.nodes.map((node) => node.name));
    const extra = [
        ...new Set(
            (neighbour.shown ?? [])
                .flatMap((step) => [step.actor, step.node])
                .filter((name) => name && !named.has(name)),
        ),
    ].map((name) => ({name, role: name.replace(/-\d+$/, "")}));
    const {handler_lines} = about;
    return new Trial({nodes: [...about.nodes, ...extra], promises: [], tables: [], handler_lines}, neighbour.shown ?? []);
}

function show_compare(trial, neighbour) {
    page.comparison = [];
    if (!neighbour?.shown?.length) {
        put(
            by_id("compare"),
            neighbour
                ? el(
                      "p",
                      {class: "empty"},
                      "The page has only the verdict and the totals of this trial. Run its command to see the steps.",
                  )
                : "",
        );
        return;
    }
    const other = trial_of(trial, neighbour);
    const here = el("div", {class: "diagram"}),
        there = el("div", {class: "diagram"});
    const shown = rows_of(trial, {detail: "", filter: "", only: "", focus: ""});
    const number = neighbour.first_difference ?? 0;
    const differs_here = number ? first_difference(shown, number) : 0;
    const differs_there = number ? first_difference(other.steps, number) : 0;
    put(
        by_id("compare"),
        el(
            "div",
            {class: "bench"},
            el(
                "div",
                {class: "bar"},
                el("b", {}, "This trial"),
                el("span", {}, counted(trial.about.step_count ?? trial.steps.length, "step")),
            ),
            here,
        ),
        el(
            "div",
            {class: "bench"},
            el(
                "div",
                {class: "bar"},
                el("b", {}, neighbour.title),
                el(
                    "span",
                    {},
                    counted(neighbour.steps ?? 0, "step"),
                    number ? `, first difference at step ${number}` : ", nothing differs",
                ),
            ),
            there,
        ),
    );
    const left = new Diagram(here, trial, {
        is_compact: true,
        label: "This trial",
        on_pick: (step) => view.change({step}),
    });
    left.set_rows(shown);
    const right = new Diagram(there, other, {is_compact: true, label: neighbour.title});
    page.comparison = [left, right];
    for (const [diagram, step] of [
        [left, differs_here],
        [right, differs_there],
    ]) {
        diagram.difference = step;
        requestAnimationFrame(() => {
            diagram.bring_forward(view.state);
            if (step) diagram.reveal(step, true);
        });
    }
}

// ------------------------------------------------------------------ paths

function show_paths(trial) {
    const paths = trial.about.reached ?? [];
    const item = (path) =>
        el(
            "li",
            {title: path.name},
            el("b", {}, path.count ? grouped(path.count) : "–"),
            el("span", {}, path.sentence),
        );
    const reached = paths.filter((path) => path.count > 0).sort((a, b) => b.count - a.count);
    const never = paths.filter((path) => !path.count);
    put(
        by_id("paths"),
        el("h2", {}, "Rare paths"),
        el("h3", {}, `✓ ${reached.length} reached`),
        el("ul", {class: "paths reached"}, ...reached.map(item)),
        el(
            "details",
            {},
            el("summary", {}, `– ${never.length} never reached in this trial`),
            el("ul", {class: "paths"}, ...never.map(item)),
        ),
    );
}

// ------------------------------------------------------------------ raw

const raw_height = 20;

function show_raw(trial) {
    const input = el("input", {
        type: "search",
        placeholder: "filter by message, node or command",
        id: "raw_filter",
        "aria-label": "Filter of raw steps",
    });
    const count = el("span", {class: "count"});
    const canvas = el("div", {class: "canvas"});
    const scroller = el(
        "div",
        {class: "raw_scroller", tabindex: "0", role: "region", "aria-label": "Raw steps"},
        canvas,
    );
    let chosen = trial.steps;
    const texts = new Map();
    const text_of = (step) => {
        if (!texts.has(step)) texts.set(step, JSON.stringify(step));
        return texts.get(step);
    };
    const draw = () => {
        const first = Math.max(0, Math.floor(scroller.scrollTop / raw_height) - 8);
        const last = Math.min(
            chosen.length,
            Math.ceil((scroller.scrollTop + scroller.clientHeight) / raw_height) + 8,
        );
        const lines = [];
        for (let i = first; i < last; ++i) {
            const step = chosen[i];
            lines.push(
                el(
                    "div",
                    {
                        class: "raw_line",
                        "data-step": step.number,
                        style: `top:${i * raw_height}px`,
                        title: "Go to this step",
                        onclick: () => view.change({step: step.number}),
                    },
                    text_of(step).slice(0, 600),
                ),
            );
        }
        put(canvas, ...lines);
        mark();
    };
    const mark = () => {
        for (const line of canvas.children)
            line.classList.toggle("now", Number(line.dataset.step) === view.state.step);
    };
    const apply = () => {
        const words = input.value.toLowerCase().split(/\s+/).filter(Boolean);
        chosen =
            words.length === 0
                ? trial.steps
                : trial.steps.filter((step) => {
                      const text = text_of(step).toLowerCase();
                      return words.every((word) => text.includes(word));
                  });
        count.textContent = `${grouped(chosen.length)} of ${counted(trial.steps.length, "step")}`;
        canvas.style.height = `${chosen.length * raw_height}px`;
        scroller.scrollTop = 0;
        draw();
    };
    input.addEventListener("input", apply);
    scroller.addEventListener("scroll", () => requestAnimationFrame(draw), {passive: true});
    put(
        by_id("raw"),
        el("h2", {}, "Raw steps"),
        el(
            "div",
            {class: "bar"},
            input,
            count,
            copy_button(() => chosen.map(text_of).join("\n"), "copy these lines"),
            trial.about.commands?.length ? copy_button(trial.about.commands[0], "copy command") : null,
        ),
        scroller,
    );
    apply();
    page.mark_raw = mark;
}
