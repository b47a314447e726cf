// What the servers hold at the scrubber's step, and the promises over time.

const change_signs = {added: "+", removed: "−", changed: "~", same: "", missing: "−", extra: "+", different: "~"};
const list_changes = {missing: "missing", extra: "extra", different: "different"};
const change_words = {added: "new", removed: "gone", changed: "changed", ...list_changes};
const most_rows_of_a_table = 24;

function show_tables(trial, number) {
    if (!trial.timeline.has_tables) {
        put(by_id("tables"), el("p", {class: "empty"}, why_no_tables(trial, "This trace has no tables.")));
        return;
    }
    const tables = trial.tables(number).map((table) => table_element(trial, table));
    const is_cut = trial.about.rows_left_out && trial.timeline.after(trial.index_until(number) + 1).length === 0;
    if (is_cut || tables.length === 0)
        put(by_id("tables"), el("p", {class: "empty"}, why_no_tables(trial, "There is no data at this step.")));
    else put(by_id("tables"), ...tables);
}

const why_no_tables = ({about}, usual) =>
    about.rows_left_out ? "The servers held too much data to record it for this step." : usual;

/** A real request or a line of output is often too long for its row, so it is shown in full here. */
function show_step_text(trial, number) {
    const step = trial.step(number);
    const panel = by_id("step_text");
    panel.hidden = !trial.about.is_real || !step?.how;
    if (!panel.hidden) put(panel, el("b", {}, `${step.actor ?? ""} ${step.what ?? ""}`), el("code", {}, step.how));
}

function table_element(trial, table) {
    // A numbered list compares two endings. Its rows are not new to any server.
    if (table.columns[0] === "#") {
        const as_listed = (row) => ({...row, change: list_changes[row.values.difference?.split(" ")[0]] ?? "same"});
        table = {...table, rows: table.rows.map(as_listed)};
    }
    const changes = Object.entries(change_words)
        .map(([change, word]) => [table.rows.filter((row) => row.change === change).length, word])
        .filter(([count]) => count > 0);
    const changed = changes.reduce((sum, [count]) => sum + count, 0);
    // Rows that changed are always among those that are shown.
    const cut = table.rows.length > most_rows_of_a_table;
    const rows = !cut
        ? table.rows
        : table.rows.filter(
              (row, index) =>
                  row.change !== "same" || index >= table.rows.length - most_rows_of_a_table + changed,
          );
    const columns = ordered_columns(table);
    const body = rows.map((row) =>
        el(
            "tr",
            {class: row.change},
            el("td", {class: "change", title: change_words[row.change]}, change_signs[row.change]),
            ...columns.map((column) => cell_element(trial, table, column, row)),
        ),
    );
    return el(
        "details",
        {class: "table" + (table.rows.length === 0 ? " is_empty" : ""), open: true},
        el(
            "summary",
            {},
            el("b", {}, table.title),
            " ",
            el(
                "span",
                {},
                table.rows.length === 0
                    ? "empty"
                    : counted(table.rows.filter((row) => row.change !== "removed").length, "row"),
            ),
            table.node ? el("span", {class: "node"}, ` on ${table.node}`) : null,
            el("span", {class: "changes"}, changes.map(([count, word]) => ` ${count} ${word}`).join(",")),
        ),
        table.rows.length === 0
            ? null
            : el(
                  "div",
                  {class: "wide_table", tabindex: 0},
                  el(
                      "table",
                      {},
                      el(
                          "thead",
                          {},
                          el("tr", {}, el("td", {}), ...columns.map((column) => el("th", {}, column))),
                      ),
                      el("tbody", {}, ...body),
                  ),
              ),
        cut
            ? el(
                  "p",
                  {class: "cut"},
                  `Showing ${rows.length} of ${grouped(table.rows.length)} rows: the last ones and those that changed.`,
              )
            : null,
    );
}

const shown_by = (table, column) => table.shows[table.columns.indexOf(column)];

/** An age says more than the instant that it is counted from, so instants go last in such a table. */
function ordered_columns(table) {
    if (!table.shows.includes("age")) return table.columns;
    const is_last = (column) => column !== table.columns[0] && shown_by(table, column) === "instant";
    return [...table.columns.filter((column) => !is_last(column)), ...table.columns.filter(is_last)];
}

function cell_element({about, messages}, table, column, row) {
    const shows = shown_by(table, column);
    // A pipeline keeps the time at which a row is due in microseconds.
    const is_due = about.handler_lines && column === "due" && /^\d+$/.test(row.values[column]);
    const value = is_due ? moment(Number(row.values[column])) : row.values[column];
    const was = row.was && Object.hasOwn(row.was, column) ? row.was[column] : undefined;
    const content = was === undefined ? [value] : [el("del", {}, was), " ", el("ins", {}, value)];
    const classes = was === undefined ? "" : "differs";
    if (shows === "age" && about.idle_us)
        return el("td", {class: "measure"}, threshold_bar(about, value), ...content);
    if (table.shows.includes("age") && column === "deliveries" && about.deliveries)
        return el(
            "td",
            {class: classes, title: `${value} of ${about.deliveries} deliveries before it counts as poison`},
            ...content,
            el("span", {class: "limit"}, ` of ${about.deliveries}`),
        );
    if (shows === "message" && was === undefined && messages.has(value))
        return el("td", {}, run_link(messages.get(value), value));
    return el("td", {class: classes}, ...content);
}

/** Idle time against the threshold from which others may claim. */
function threshold_bar(about, text) {
    const idle_us = microseconds_of(text);
    const share = Math.min(1, Math.max(0, idle_us / about.idle_us));
    const is_due = idle_us >= about.idle_us;
    return el(
        "span",
        {
            class: "meter" + (is_due ? " due" : ""),
            title:
                `idle ${text}; others may claim it after ${length(about.idle_us)}` + (is_due ? ": due" : ""),
        },
        el("span", {style: `width:${(share * 100).toFixed(1)}%`}),
    );
}

function microseconds_of(text) {
    const found = /^(-?[\d.]+)(us|ms|s)$/.exec(text);
    return found ? Math.round(Number(found[1]) * {us: 1, ms: 1000, s: 1_000_000}[found[2]]) : 0;
}

// ------------------------------------------------------------------ the scrubber and its strip

function show_scrubber(trial) {
    const slider = el("input", {
        type: "range",
        min: trial.first,
        max: trial.last,
        step: 1,
        id: "slider",
        "aria-label": "Step",
    });
    slider.addEventListener("input", () => view.change({step: Number(slider.value)}));
    const button = (text, title, act) => el("button", {type: "button", title, onclick: act}, text);
    put(
        by_id("scrubber"),
        el(
            "div",
            {class: "buttons"},
            button("←", "Previous step (←)", () => go_by_row(-1)),
            button("→", "Next step (→)", () => go_by_row(1)),
            button("✂ fault", "Next fault (f)", go_to_next_fault),
            main_breach(trial.about)
                ? button("⚑ violation", "The violation (v)", go_to_violation)
                : null,
        ),
        el(
            "div",
            {class: "place", role: "status"},
            el("b", {id: "at_step"}),
            el("span", {id: "at_time"}),
            el("span", {id: "at_text"}),
        ),
    );
    put(
        by_id("strip"),
        el("div", {class: "strip_grid"}, el("span", {class: "name"}, "step"), slider, ...strip_rows(trial)),
    );
}

/** One row per promise: what is known of it at each step. Those that broke come first. */
function strip_rows(trial) {
    const order = ["violated", "inconclusive", "cost", "holds"];
    const promises = (trial.about.promises ?? [])
        .filter((promise) => order.includes(promise.verdict))
        .sort((a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict));
    const unjudged = (trial.about.promises ?? []).length - promises.length;
    const broken = promises.filter((promise) => promise.verdict !== "holds").length;
    const shown = promises.slice(0, Math.max(6, broken + 3));
    const held = promises.slice(shown.length);
    const rows = shown.flatMap((promise) => [
        el(
            "span",
            {class: `name ${promise.verdict}`, title: promise.sentence},
            `${verdict_signs[promise.verdict]} ${spaced(promise.name)}`,
        ),
        strip_cells(trial, promise),
    ]);
    const rest = [
        held.length ? `${held.length} more hold: ${held.map((each) => spaced(each.name)).join(", ")}` : "",
        unjudged ? `${unjudged} had nothing to check` : "",
    ]
        .filter(Boolean)
        .join("; ");
    if (rest) rows.push(el("span", {class: "name"}, ""), el("span", {class: "rest", title: rest}, rest));
    return rows;
}

function strip_cells(trial, promise) {
    const span = Math.max(1, trial.last - trial.first);
    const percent = (number) => (Math.max(0, number - trial.first) / span) * 100;
    const cells = el("div", {class: "cells"});
    const stretch = (kind, from, to, title) =>
        cells.append(
            el("span", {
                class: `stretch ${kind}`,
                title,
                style: `left:${percent(from)}%;width:${Math.max(0, percent(to) - percent(from))}%`,
            }),
        );
    const chance =
        promise.name === trial.about.explanation?.promise ? trial.about.explanation.chance : undefined;
    if (promise.verdict === "violated" && promise.step) {
        const turn = chance?.after && chance.after < promise.step ? chance.after : promise.step;
        stretch("open", trial.first, turn, `${promise.name}: not broken yet`);
        if (turn < promise.step)
            stretch(
                "doomed",
                turn,
                promise.step,
                `${promise.name}: not broken yet, but it broke in every continuation that was tried`,
            );
        stretch("violated", promise.step, trial.last, `${promise.subject ?? ""} ${promise.evidence ?? ""}`);
        if (chance?.after)
            cells.append(
                strip_sign("◆", percent(chance.after), `point of no return: after step ${chance.after}`),
            );
        cells.append(
            strip_sign(
                "⚑",
                percent(promise.step),
                `step ${promise.step}: ${promise.subject ?? ""} ${promise.evidence ?? ""}`,
            ),
        );
    } else if (promise.verdict === "cost" || promise.verdict === "violated") {
        const from = promise.step ?? trial.first;
        stretch("open", trial.first, from, `${promise.name}: not broken yet`);
        stretch(promise.verdict, from, trial.last, `${promise.name} ${promise_words[promise.verdict]}`);
    } else if (promise.verdict === "inconclusive") {
        stretch("unknown", trial.first, trial.last, `${promise.name}: inconclusive`);
    } else {
        stretch("holds", trial.first, trial.last, `${promise.name}: ${promise.sentence}`);
    }
    cells.append(el("span", {class: "needle"}));
    cells.addEventListener("click", (event) => {
        const {left, width} = cells.getBoundingClientRect();
        view.change({step: Math.round(trial.first + ((event.clientX - left) / width) * span)});
    });
    return cells;
}

const strip_sign = (sign, left, title) =>
    el("span", {class: "strip_sign", style: `left:${left}%`, title}, sign);

function move_scrubber(trial, number) {
    const step = trial.steps[trial.index_until(number)];
    if (!step) return;
    by_id("slider").value = number;
    by_id("at_step").textContent = `step ${number}`;
    by_id("at_time").textContent = moment(step.at_us);
    by_id("at_text").textContent = [step.actor, step.what, step.about, trial.detail(step)]
        .filter(Boolean)
        .join(" · ");
    const share = ((number - trial.first) / Math.max(1, trial.last - trial.first)) * 100;
    for (const needle of document.querySelectorAll(".needle")) needle.style.left = `${share}%`;
}

// ------------------------------------------------------------------ one message

const most_hops = 24;
const most_choices = 100;

/** The messages that can be chosen from a list; of many, those that most happened to. */
function choices_of(trial, run) {
    const runs = (trial.about.runs ?? []).filter(
        (each) => count_of(each, "attempts") || each.accepted || count_of(each, "publications"),
    );
    const events = (each) =>
        each.run === run ? Infinity : Object.values(each.counts ?? {}).reduce((sum, count) => sum + count, 0);
    const chosen = new Set([...runs].sort((a, b) => events(b) - events(a)).slice(0, most_choices));
    const options = runs
        .filter((each) => chosen.has(each))
        .map((each) => el("option", {value: each.run, selected: each.run === run}, each.run));
    if (runs.length > most_choices)
        options.push(
            el("option", {disabled: true}, `${grouped(runs.length - most_choices)} more: click one in the timeline`),
        );
    return options;
}

function show_hops(trial, run, number) {
    const panel = by_id("hops");
    const choice = el(
        "select",
        {id: "focus_choice", "aria-label": "Message to follow"},
        el("option", {value: ""}, "no message"),
        ...choices_of(trial, run),
    );
    choice.addEventListener("change", () => view.change({focus: choice.value}));
    const chips = run ? hops_of(trial, run) : [];
    const cut = chips.length - most_hops;
    const shown = cut > 0 ? [...chips.slice(0, most_hops / 2), null, ...chips.slice(-most_hops / 2)] : chips;
    const biography = (trial.about.runs ?? []).find((each) => each.run === run);
    // A system without a status for its messages may have no replies or executions either.
    const has_status = biography?.status !== "none";
    const end = biography
        ? [
              has_status ? `ends ${biography.status}${biography.reason ? ` (${biography.reason})` : ""}:` : "",
              [
                  ["replies", "reply", "replies"],
                  ["deliveries", "delivery", "deliveries"],
                  trial.about.is_real ? ["effects", "effect", "effects"] : ["executions", "execution", "executions"],
              ]
                  .filter(([name]) => name in (biography.counts ?? {}))
                  .filter(([name]) => has_status || name === "deliveries" || count_of(biography, name) > 0)
                  .map(([name, one, many]) => counted(count_of(biography, name), one, many))
                  .join(", "),
          ].join(" ")
        : "";
    put(
        panel,
        el("label", {class: "follow"}, "follow ", choice),
        el(
            "span",
            {class: "chips"},
            ...shown.map((hop) =>
                hop === null
                    ? el("span", {class: "hop_gap"}, `… ${cut} more …`)
                    : el(
                          "button",
                          {
                              type: "button",
                              class: `hop is-${hop.sign || "none"}${hop.step === number ? " now" : ""}`,
                              "data-step": hop.step,
                              title: `step ${hop.step}`,
                              onclick: () => view.change({step: hop.step}),
                          },
                          hop.sign ? signs[hop.sign] + " " : "",
                          hop.text,
                          hop.note ? el("small", {}, " " + hop.note) : "",
                      ),
            ),
        ),
        end ? el("span", {class: "end"}, end) : "",
    );
}

function mark_hops(number) {
    for (const chip of document.querySelectorAll(".hop"))
        chip.classList.toggle("now", Number(chip.dataset.step) === number);
}
