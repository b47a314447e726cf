// What readers do with a page, and what must come of it. Each test gets a tab in which a page is open.

import assert from "node:assert/strict";

const most_nodes = 3000;

const tests = {
    async "the answer is in view"(tab) {
        for (const [width, height] of [
            [1440, 900],
            [1280, 720],
        ]) {
            await tab.resize(width, height);
            await tab.settle();
            const seen = await tab.value(
                `["#verdict h1", "#why li:last-child", "#prevented li, #prevented p"].map((selector) =>
                    document.querySelector(selector)?.getBoundingClientRect().bottom ?? -1)`,
            );
            for (const bottom of seen)
                assert.ok(bottom > 0 && bottom <= height, `ends at ${bottom} of ${height}`);
        }
    },

    async "the page says what its trace says"(tab) {
        const words = await tab.value(`document.getElementById("page").textContent`);
        assert.doesNotMatch(words, /undefined|NaN|Infinity|\[object|\(\) =>/);
        const about = await trace(tab, "about");
        const texts = (selector) =>
            tab.value(
                `[...document.querySelectorAll(${JSON.stringify(selector)})].map((each) => each.textContent)`,
            );
        const broken = about.promises.filter(({verdict}) => verdict === "violated");
        const [headline] = await texts("#verdict h1");
        const spoken_of = broken.filter(({expected}) => expected !== "nothing");
        const is_told = spoken_of.some(({evidence}) => headline.includes(evidence));
        assert.equal(is_told, spoken_of.length > 0, headline);
        for (const [name, value] of Object.entries(about.totals)) {
            const [shown] = await texts(`[data-total="${name}"] b`);
            if (shown !== undefined) assert.equal(shown.replaceAll(",", ""), String(value), name);
        }
        assert.ok((await texts("#ledger b")).length > 10, "the ledger");
        const lines = (await texts("#why li")).length;
        assert.ok(
            lines === about.promises.length || broken.some(({why}) => why.length === lines),
            `${lines} lines tell why`,
        );
        assert.ok((await texts("#prevented li, #prevented p")).length > 0, "what would have prevented it");
        assert.equal((await texts("#plan tbody tr")).length, about.faults.length, "faults");
        assert.equal((await texts("#paths li")).length, about.reached.length, "rare paths");
        assert.equal((await texts(".knobs option")).length > 0, (about.neighbours ?? []).length > 0, "knobs");
        assert.match((await texts("#foot"))[0], new RegExp(`seed ${about.seed}`));
        const gaps = await tab.value("page.diagram.gaps");
        assert.ok(
            gaps.every(({waited, polls}) => waited < 10_000_000 || polls > 0),
            "idle polls are counted",
        );
        const names = (await texts("#strip .name")).join(" ");
        for (const {name} of broken) assert.ok(names.includes(name.replaceAll("_", " ")), name);
    },

    async "a trace that was cut says so"(tab, address) {
        const source = `{
            const parse = JSON.parse;
            JSON.parse = (text) => {
                const {about, steps} = parse(text);
                return {about: {...about, step_count: 1200000}, steps: steps.slice(0, -9)};
            };
        }`;
        const count = (await trace(tab, "steps")).length - 9;
        await tab.send("Page.addScriptToEvaluateOnNewDocument", {source});
        await tab.load(address);
        const bar = await tab.value(`document.getElementById("diagram_bar").textContent.replaceAll(",", "")`);
        assert.ok(bar.includes(`steps 1–${count} of 1200000`), bar);
    },

    async "no last chance says how far back it was looked for"(tab, address) {
        const {promises} = await trace(tab, "about");
        if (!promises.some(({verdict, expected}) => verdict === "violated" && expected !== "nothing")) return;
        for (const [chance, words] of [
            [{futures: 8, back_to: 1}, /^No last chance: .* 8 continuations after every step, from the first on\.$/],
            [{futures: 8, back_to: 1, is_halved: true}, /after each step that was tried, from the first on\.$/],
            [{futures: 8, back_to: 41}, /^No last chance was found: .* back to step 41\. Earlier ones were not/],
            [{futures: 8}, /^No last chance was found: it breaks in each of 8 continuations that were tried\.$/],
            [{futures: 0}, /^A last chance was not looked for/],
        ]) {
            const source = `{
                const parse = JSON.parse;
                JSON.parse = (text) => {
                    const {about, steps} = parse(text);
                    const explanation = {...about.explanation, chance: ${JSON.stringify(chance)}};
                    return {about: {...about, explanation}, steps};
                };
            }`;
            const {identifier} = await tab.send("Page.addScriptToEvaluateOnNewDocument", {source});
            await tab.load(address);
            const told = await tab.value(`[...document.querySelectorAll("#prevented li")]
                .map((line) => line.lastChild.textContent).find((text) => text.includes("last chance"))`);
            assert.match(told ?? "nothing", words);
            await tab.send("Page.removeScriptToEvaluateOnNewDocument", {identifier});
        }
    },

    async "a change that keeps the promise says what it costs"(tab) {
        const about = await trace(tab, "about");
        const shown = await tab.value(
            `[...document.querySelectorAll("#prevented li")].map((line) => line.textContent)`,
        );
        for (const {title, verdicts} of about.neighbours ?? []) {
            const line = shown.find((each) => each.includes(`${title} keeps it`));
            if (!line) continue;
            const costs = about.promises.some(
                ({name, verdict}) => verdict === "holds" && verdicts[name] === "violated",
            );
            assert.equal(line.includes("but then it breaks"), costs, line);
        }
    },

    async "the static part gives way to the page"(tab) {
        assert.equal(await tab.value(`document.getElementById("static")`), null);
        assert.equal(await tab.value(`document.getElementById("page").hidden`), false);
    },

    async "a scrub moves everything"(tab) {
        const step = await tab.value("Math.floor(Number(document.getElementById('slider').max) / 2)");
        const needle = () => tab.value(`document.querySelector(".needle").style.left`);
        const before = await needle();
        await tab.choose("#slider", String(step));
        assert.equal(await tab.value("redeliver.at"), step);
        assert.equal(await tab.value(`document.getElementById("at_step").textContent`), `step ${step}`);
        assert.match(
            await tab.value(`document.getElementById("tables_bar").textContent`),
            new RegExp(`after step ${step}$`),
        );
        const shown = await tab.value(
            `[...document.querySelectorAll("#tables summary b")].map((b) => b.textContent)`,
        );
        assert.deepEqual(shown, await tab.value(`redeliver.tables(${step}).map((table) => table.title)`));
        assert.notEqual(await needle(), before, "the needle of the promises");
        await until(tab, `location.hash.includes("step=${step}")`);
    },

    async "tables show what changed"(tab) {
        const found = await tab.value(`(() => {
            const last = Number(document.getElementById("slider").max);
            for (const change of ["added", "removed", "changed"])
                for (let step = 1; step <= last; ++step)
                    if (redeliver.tables(step).some((table) => table.rows.some((row) => row.change === change))) {
                        redeliver.go(step);
                        return [change, step];
                    }
        })()`);
        assert.ok(found, "something changes");
        assert.ok((await tab.value(`document.querySelectorAll("#tables tr.${found[0]}").length`)) > 0);
        const text = await tab.value(`document.getElementById("tables").textContent`);
        for (const {title, rows} of await tab.value(`redeliver.tables(${found[1]})`))
            for (const value of Object.values(rows.at(-1)?.values ?? {}))
                assert.ok(text.includes(value), `${title}: ${value}`);
    },

    async "idle times are measured against the threshold"(tab) {
        await tab.value(`(() => {
            const last = Number(document.getElementById("slider").max);
            const is_pending = ({title, rows}) =>
                title.startsWith("pending list of ") && rows.some(({change}) => change !== "removed");
            for (let step = 1; step <= last; ++step)
                if (redeliver.tables(step).some(is_pending)) return redeliver.go(step);
        })()`);
        const meter = await tab.value(`document.querySelector("#tables .meter").outerHTML`);
        assert.match(meter, /title="idle .*; others may claim.*width:[\d.]+%/);
    },

    async "the arrow keys walk the rows"(tab) {
        await tab.value("redeliver.go(1)");
        await tab.press("ArrowRight");
        const first = await tab.value("redeliver.at");
        assert.ok(first > 1, "forwards");
        await tab.press("ArrowRight");
        assert.ok((await tab.value("redeliver.at")) > first, "and on");
        await tab.press("ArrowLeft");
        assert.equal(await tab.value("redeliver.at"), first, "and back");
        await tab.press("ArrowRight", {shift: true});
        assert.equal(await tab.value("redeliver.at"), first + 1, "or by one step");
        await tab.press("ArrowLeft", {shift: true});
        assert.equal(await tab.value("redeliver.at"), first);
    },

    async "each step and what is told of it are in view"(tab) {
        // Of a beamer, and the same zoomed to 150 %.
        for (const [width, height] of [
            [1280, 720],
            [853, 480],
        ]) {
            await tab.resize(width, height);
            const numbers = await tab.value("page.diagram.rows.map(({number}) => number)");
            // All the way, or in a long trial where it begins and where it ends.
            for (const begin of new Set([0, Math.max(0, numbers.length - 40)])) {
                await tab.value(`redeliver.go(${numbers[begin]}); scrollTo(0, 0)`);
                const onwards = numbers.slice(begin + 1, begin + 40);
                const back = onwards.slice(-9, -1).reverse();
                const hidden = [];
                for (const [key, steps] of [
                    ["ArrowRight", onwards],
                    ["PageUp", back],
                ])
                    for (const step of steps) {
                        await tab.press(key);
                        assert.equal(await tab.value("redeliver.at"), step, key);
                        if (!(await tab.value(is_step_seen))) hidden.push(`${key} ${step}`);
                    }
                assert.deepEqual(hidden, [], `steps out of view, ${width} by ${height}`);
            }
        }
    },

    async "the slider stays in view while it is moved"(tab) {
        await tab.resize(1280, 720);
        const last = await tab.value("Number(document.getElementById('slider').max)");
        for (const share of [0.1, 0.5, 0.9]) {
            await tab.choose("#slider", String(Math.ceil(last * share)));
            const {top, bottom} = await tab.value(
                `document.getElementById("slider").getBoundingClientRect().toJSON()`,
            );
            assert.ok(top > 0 && bottom < 720, `from ${top} to ${bottom}`);
        }
    },

    async "a presenter's remote steps"(tab) {
        const at = () => tab.value("redeliver.at");
        await tab.value("redeliver.go(1)");
        const first = await at();
        for (const [onwards, back] of [
            [[" "], [" ", {shift: true}]],
            [["PageDown"], ["PageUp"]],
        ]) {
            await tab.press(...onwards);
            const second = await at();
            assert.ok(second > first, `${onwards[0]} leads on`);
            await tab.press(...onwards);
            assert.ok((await at()) > second);
            await tab.press(...back);
            assert.equal(await at(), second, "and back");
            await tab.value("redeliver.go(1)");
        }
        // After a click on a row as well, which gives the timeline the focus.
        await tab.click("#diagram .row");
        const clicked = await at();
        await tab.press("PageDown");
        assert.ok((await at()) > clicked);
    },

    async "Space and Page keys do what they do elsewhere where they are needed"(tab) {
        const at = () => tab.value("redeliver.at");
        await tab.value("redeliver.go(5)");
        // In a field, on a button, in a list that scrolls, and below the timeline.
        await tab.value(`document.getElementById("raw_filter").focus({preventScroll: true})`);
        await tab.press(" ");
        assert.equal(await tab.value(`document.getElementById("raw_filter").value`), " ");
        await tab.value(`document.getElementById("help_button").focus({preventScroll: true})`);
        await tab.press(" ");
        assert.equal(await tab.value(`document.getElementById("help").open`), true);
        await tab.press("?");
        await tab.value(`document.querySelector(".raw_scroller").focus()`);
        await tab.press("PageDown");
        await until(tab, `document.querySelector(".raw_scroller").scrollTop > 0`);
        await tab.value(`document.activeElement.blur()`);
        await tab.value(`document.getElementById("plan").scrollIntoView()`);
        const before = await tab.value("scrollY");
        await tab.press(" ");
        await until(tab, `scrollY > ${before}`);
        assert.equal(await at(), 5, "and no step is taken");
    },

    async "v goes to the violation, f to the next fault"(tab) {
        const {violations, faults} = await places(tab);
        await tab.value("redeliver.go(1)");
        await tab.press("v");
        assert.ok(violations.length === 0 || violations.includes(await tab.value("redeliver.at")));
        await tab.value("redeliver.go(1)");
        await tab.press("f");
        if (faults.length > 0) assert.equal(await tab.value("redeliver.at"), faults[0]);
    },

    async "the buttons by the slider do what the keys do"(tab) {
        const button = (text) =>
            tab.value(`(() => {
                for (const each of document.querySelectorAll("#scrubber button"))
                    each.toggleAttribute("data-meant", each.textContent.includes("${text}"));
            })()`);
        const after = async (text) => {
            await button(text);
            await tab.click("[data-meant]");
            return tab.value("redeliver.at");
        };
        const {violations, faults} = await places(tab);
        await tab.value("redeliver.go(1)");
        const first = await after("→");
        assert.ok((await after("→")) > first, "to the next row");
        assert.equal(await after("←"), first, "and back");
        if (faults.length > 0) assert.equal(await after("fault"), faults[0]);
        if (violations.length > 0) assert.ok(violations.includes(await after("violation")));
    },

    async "n and p follow a message"(tab) {
        const run = await tab.value(`document.getElementById("focus_choice").options[1].value`);
        await tab.choose("#focus_choice", run);
        await tab.value("redeliver.go(1)");
        await tab.press("n");
        const first = await tab.value("redeliver.at");
        await tab.press("n");
        const second = await tab.value("redeliver.at");
        assert.ok(first > 1 && second > first, `${first} < ${second}`);
        for (const step of (await trace(tab, "steps")).filter((each) =>
            [first, second].includes(each.number),
        ))
            assert.ok([step.about, step.subject].includes(run));
        await tab.press("p");
        assert.equal(await tab.value("redeliver.at"), first);
    },

    async "the way of a message leads to its steps"(tab) {
        const run = await tab.value(`document.getElementById("focus_choice").options[1].value`);
        await tab.choose("#focus_choice", run);
        const hops = await tab.value(`document.querySelectorAll("#hops .hop").length`);
        assert.ok(hops > 1, "its hops are shown");
        await tab.value("redeliver.go(1)");
        await tab.click("#hops .hop:last-child");
        const step = await tab.value("redeliver.at");
        assert.equal(String(step), await tab.value(`document.querySelector("#hops .hop.now").dataset.step`));
        assert.ok(step > 1);
    },

    async "links to steps go there"(tab) {
        for (const part of await parts_with(tab, "a.step")) {
            const step = await tab.value(`Number(document.querySelector("#${part} a.step").hash.slice(6))`);
            await tab.value(`redeliver.go(${step === 1 ? 2 : 1})`);
            await tab.click(`#${part} a.step[href="#step=${step}"]`);
            await until(tab, `redeliver.at === ${step}`);
        }
    },

    async "links to messages follow them"(tab) {
        for (const part of await parts_with(tab, "a.run")) {
            await tab.choose("#focus_choice", "");
            await tab.click(`#${part} a.run`);
            await until(tab, `document.getElementById("focus_choice").value.startsWith("run-")`);
        }
    },

    async "every kind of link can be sent to somebody"(tab, address) {
        const links =
            await tab.value(`[...new Map([...document.querySelectorAll("#page a[href]")].map((link) =>
            [link.closest("[id]").id + link.getAttribute("href").replace(/=.*/, ""), link.getAttribute("href")])).values()]`);
        assert.ok(links.length > 3);
        for (const link of links) {
            const [[name, value]] = new URLSearchParams(link.slice(1));
            await tab.load(address + link);
            if (name === "step") assert.equal(await tab.value("redeliver.at"), Number(value), link);
            else if (name === "focus")
                assert.equal(await tab.value(`document.getElementById("focus_choice").value`), value, link);
            else await until(tab, is_in_view(value));
        }
    },

    async "the contents lead to the parts"(tab) {
        for (const {
            part,
            place,
        } of await tab.value(`[...document.querySelectorAll("#contents a, #prevented a[href*=part]")]
            .map((link, place) => (link.dataset.place = place, {part: new URLSearchParams(link.hash.slice(1)).get("part"), place}))`)) {
            await tab.value("scrollTo(0, 0)");
            await tab.click(`[data-place="${place}"]`);
            await until(tab, is_in_view(part));
        }
    },

    async "clicks in the timeline, the promises and the reasons choose a step"(tab) {
        for (const row of ["#diagram .row", "#why li[data-step]", "#raw .raw_line"]) {
            if (!(await tab.value(`Boolean(document.querySelector("${row}"))`))) continue;
            const step = await tab.value(`Number(document.querySelector("${row}").dataset.step)`);
            await tab.value(`redeliver.go(${step + 1})`);
            await tab.click(`${row}[data-step="${step}"] ${row.includes("why") ? "span:last-child" : ""}`);
            assert.equal(await tab.value("redeliver.at"), step, row);
            assert.ok(await tab.value(`Boolean(document.querySelector("${row}.now[data-step='${step}']"))`));
        }
        await tab.click("#strip .cells");
        const {first, last} = await tab.value(
            `({first: Number(document.getElementById("slider").min), last: Number(document.getElementById("slider").max)})`,
        );
        const middle = (first + last) / 2;
        assert.ok(Math.abs((await tab.value("redeliver.at")) - middle) <= 1 + last / 500, "the middle");
    },

    async "a click in the plot of the lag chooses a step"(tab) {
        const {number} = (await trace(tab, "steps")).find(({meaning}) => meaning === "published");
        const cursor = `document.querySelector(".lag_cursor").getBoundingClientRect().toJSON()`;
        await tab.value(`redeliver.go(${number})`);
        const {x} = await tab.value(cursor);
        await tab.value("redeliver.go(Infinity)");
        await tab.value(`document.getElementById("lag").scrollIntoView({block: "center"})`);
        const last = await tab.value(cursor);
        assert.ok(last.x > x + 20, "the cursor follows the step");
        await tab.click_at(x + 2, last.bottom - 8);
        assert.ok(Math.abs((await tab.value(cursor)).x - x) < 4, "the cursor is where the click was");
    },

    async "the head of a lane brings it forward"(tab) {
        const chosen = () => tab.value(`document.querySelectorAll("#diagram .lane.chosen").length`);
        await tab.click("#diagram .head.lane");
        assert.ok((await chosen()) > 0);
        await tab.click("#diagram .head.lane");
        assert.equal(await chosen(), 0);
    },

    async "? opens the help, and closes it"(tab) {
        const is_open = () => tab.value(`document.getElementById("help").open`);
        await tab.press("?");
        assert.equal(await is_open(), true);
        assert.equal(
            await tab.value(`document.querySelectorAll("#help kbd").length`),
            await tab.value("keys.length"),
        );
        await tab.press("?");
        assert.equal(await is_open(), false);
        await tab.click("#help_button");
        assert.equal(await is_open(), true, "by its button");
        await tab.click("#help form button");
        assert.equal(await is_open(), false, "by its own");
    },

    async "numbers of the ledger filter the diagram"(tab) {
        const rows = () => tab.value(`document.querySelector("#diagram_bar .count").textContent`);
        const before = await rows();
        const {totals} = await trace(tab, "about");
        for (const [name, value] of Object.entries(totals)) {
            if (!(await tab.value(`Boolean(document.querySelector('[data-total="${name}"]'))`))) continue;
            await tab.value(`document.querySelector('[data-total="${name}"]').click()`);
            const [, count] = /^showing ([\d,]+) of .*: /.exec(await rows());
            assert.equal(count === "0", value === 0, `${name}: ${count} rows for ${value}`);
        }
        await tab.press("Escape");
        assert.equal(await rows(), before);
        const shown = () => tab.value(`[...document.querySelectorAll("#ledger .total")].filter((each) => each.checkVisibility()).length`);
        assert.ok((await shown()) <= 8, "only the counters that matter");
        await tab.click("#ledger .more");
        assert.equal(await shown(), Object.keys(totals).length);
        await tab.click(`[data-total="executions"]`);
        assert.match(await rows(), new RegExp(`^showing ${totals.executions} of .*: executions`));
        assert.ok(
            await tab.value(`document.querySelector('[data-total="executions"]').ariaPressed === "true"`),
        );
        await tab.click(`#diagram_bar .on`);
        assert.equal(await rows(), before);
    },

    async "the timeline can show every step, one message, and virtual time"(tab) {
        const steps = await trace(tab, "steps");
        const showing = async () =>
            Number(
                /^showing ([\d,]+)/
                    .exec(await tab.value(`document.querySelector("#diagram_bar .count").textContent`))[1]
                    .replaceAll(",", ""),
            );
        const height = () => tab.value(`document.querySelector("#diagram .canvas").offsetHeight`);
        const some = await showing();
        const logical = await height();
        const run = await tab.value(`document.getElementById("focus_choice").options[1].value`);
        await tab.choose("#focus_choice", run);
        for (const by of ["key", "button"]) {
            const toggle = (key, name) =>
                by === "key" ? tab.press(key) : tab.click(`#diagram_bar [data-toggle="${name}"]`);
            await toggle("a", "detail");
            assert.equal(await showing(), steps.length, `all, by ${by}`);
            await toggle("a", "detail");
            assert.equal(await showing(), some);
            await toggle("t", "scale");
            assert.notEqual(await height(), logical, `virtual time, by ${by}`);
            await toggle("t", "scale");
            assert.equal(await height(), logical);
        }
        await tab.click(`#diagram_bar [data-toggle="only"]`);
        const only = await showing();
        assert.ok(only > 0 && only <= some, `${only} of ${some}`);
        assert.match(
            await tab.value(`document.getElementById("diagram_bar").textContent`),
            new RegExp(`steps: ${run}`),
        );
    },

    async "raw steps are filtered and copied"(tab) {
        await tab.choose("#raw_filter", "Concluded");
        const lines = await tab.value(
            `[...document.querySelectorAll(".raw_line")].map((line) => line.textContent)`,
        );
        assert.ok(lines.length > 0 && lines.every((line) => line.includes("Concluded")));
        await tab.choose("#raw_filter", "");
        await tab.value(`document.getElementById("raw").scrollIntoView()`);
        const is_filled = `document.querySelector(".raw_line:last-child").getBoundingClientRect().bottom >=
            document.querySelector(".raw_scroller").getBoundingClientRect().bottom`;
        await until(tab, is_filled);
        await tab.value(`document.querySelector(".raw_scroller").scrollTop = 2000`);
        await until(tab, `Number(document.querySelector(".raw_line").dataset.step) > 50 && ${is_filled}`);
    },

    async "the timeline scrolls"(tab) {
        const last = () =>
            tab.value(`Number([...document.querySelectorAll("#diagram .row")].at(-1).dataset.step)`);
        await tab.press("a");
        await tab.value("redeliver.go(1)");
        await tab.settle();
        const before = await last();
        await tab.value(`document.querySelector("#diagram .scroller").scrollTop += 1000`);
        await tab.settle();
        assert.ok((await last()) > before);
    },

    async "what can be copied is copied"(tab) {
        const {about, steps} = await tab.value(`(() => {
            window.copied = "";
            Object.defineProperty(navigator, "clipboard", {value: {writeText: async (text) => { window.copied = text; }}});
            return JSON.parse(document.getElementById("trace").textContent);
        })()`);
        const all = JSON.stringify(about);
        const places = await tab.value(`[...document.querySelectorAll("button.copy")].map((button, place) =>
            (button.dataset.place = place, place))`);
        assert.ok(places.length > 1);
        for (const place of places) {
            await tab.value(`window.copied = ""`);
            await tab.click(`[data-place="${place}"]`);
            const text = await tab.value("window.copied");
            const is_raw = text.startsWith("{");
            assert.ok(
                text !== "" && (is_raw || all.includes(JSON.stringify(text))),
                `button ${place}: ${text}`,
            );
            if (is_raw) assert.deepEqual(text.split("\n").map(JSON.parse), steps);
            assert.match(
                await tab.value(`document.querySelector('[data-place="${place}"]').textContent`),
                /copied/,
            );
        }
    },

    async "an address leads to its step"(tab, address) {
        const {first, run, lane} =
            await tab.value(`({first: 14, run: document.getElementById("focus_choice").options[1].value,
            lane: document.querySelector("#diagram .head.lane").title.split(" ")[0]})`);
        await tab.load(`${address}#step=${first}&focus=${run}&lane=${lane}`);
        assert.equal(await tab.value("redeliver.at"), first);
        assert.equal(await tab.value(`document.getElementById("focus_choice").value`), run);
        assert.match(
            await tab.value(`document.querySelector("#diagram .head.lane.chosen").title`),
            new RegExp(`^${lane} `),
        );
        await tab.value(`location.hash = "#step=9"`);
        await until(tab, "redeliver.at === 9");
    },

    async "turning a knob shows another trial beside this one"(tab) {
        const {neighbours = [], promises} = await trace(tab, "about");
        const other =
            neighbours.find(
                (each) =>
                    each.path &&
                    each.shown?.length &&
                    promises.some((promise) => each.verdicts[promise.name] !== promise.verdict),
            ) ?? neighbours.find((each) => each.path && each.shown?.length);
        if (!other) return;
        await tab.choose(`.knobs select[data-path="${other.path}"]`, other.title);
        const tried = await tab.value(`document.getElementById("tried").textContent`);
        assert.ok(tried.includes(other.title) && tried.includes(other.command), tried);
        for (const promise of promises.filter((each) => each.verdict !== other.verdicts[each.name]))
            assert.ok(tried.includes(promise.name.replaceAll("_", " ")), promise.name);
        assert.ok(
            (await tab.value(`document.querySelectorAll("#compare .bench:first-child .row").length`)) > 0,
            "this trial",
        );
        const there = await tab.value(
            `[...document.querySelectorAll("#compare .bench:last-child .row")].map((row) => Number(row.dataset.step))`,
        );
        assert.ok(
            there.length > 0 && there.every((step) => other.shown.some((each) => each.number === step)),
            "the other one",
        );
        if (other.first_difference)
            assert.ok(
                (await tab.value(`document.querySelectorAll("#compare .row.differs").length`)) > 0,
                "the first difference",
            );
        for (const [top, row] of [
            [0, 0],
            [1e6, -1],
        ]) {
            await tab.value(`document.querySelector("#compare .scroller").scrollTop = ${top}`);
            const last = `page.comparison[0].rows.at(${row}).number`;
            await until(tab, `Boolean(document.querySelector("#compare .row[data-step='" + ${last} + "']"))`);
        }
        const step = await tab.value(`Number(document.querySelector("#compare .row").dataset.step)`);
        await tab.click(`#compare .row[data-step="${step}"]`);
        assert.equal(await tab.value("redeliver.at"), step, "its steps can be chosen");
        await tab.click("#compare .head.lane");
        assert.ok((await tab.value(`document.querySelectorAll("#compare .head.lane.chosen").length`)) > 0);
    },

    async "what would have prevented it can be compared"(tab) {
        const count = await tab.value(`document.querySelectorAll("#prevented .see").length`);
        for (let place = 0; place < count; ++place) {
            await tab.value(`[...document.querySelectorAll("#prevented .see")].forEach((button, index) =>
                button.toggleAttribute("data-meant", index === ${place}))`);
            const line = await tab.value(`document.querySelector("[data-meant]").closest("li").textContent`);
            await tab.click("[data-meant]");
            await until(tab, is_in_view("try"));
            const title = await tab.value(`document.querySelector("#tried h3").textContent`);
            assert.ok(line.toLowerCase().includes(title), `${line}: ${title}`);
        }
    },

    async "lists open and close"(tab) {
        const summaries = await tab.value(`[...document.querySelectorAll("summary")].map((summary, place) =>
            (summary.dataset.place = place, place))`);
        assert.ok(summaries.length > 1);
        for (const place of [summaries[0], summaries.at(-1)]) {
            const is_open = () =>
                tab.value(`document.querySelector('[data-place="${place}"]').parentElement.open`);
            const before = await is_open();
            await tab.click(`[data-place="${place}"]`);
            assert.equal(await is_open(), !before);
        }
    },

    async "dark and light"(tab) {
        const paper = () => tab.value("getComputedStyle(document.body).backgroundColor");
        await tab.prefer("light");
        const light = await paper();
        await tab.prefer("dark");
        const dark = await paper();
        assert.notEqual(dark, light, "as the system has it");
        await tab.prefer("light");
        await tab.click("#theme");
        assert.equal(await paper(), dark, "or as the reader wants it");
        await tab.press("d");
        assert.equal(await paper(), light, "by key as well");
    },

    async "the picture opens, follows its controls and the window, and closes"(tab) {
        const is_shown = () => tab.value(`document.getElementById("picture").checkVisibility()`);
        const frame = () => tab.value("page.picture.index");
        const places = () =>
            tab.value(`[...document.querySelectorAll(".picture-box")].map((box) => box.style.cssText)`);
        await tab.click("#picture_button");
        assert.equal(await is_shown(), true);
        await tab.click(".picture-next");
        assert.equal(await frame(), 1);
        await tab.choose(".picture-slider", "3");
        assert.equal(await frame(), 3);
        const wide = await places();
        await tab.resize(800, 900);
        await tab.settle();
        assert.notDeepEqual(await places(), wide, "its boxes move with the window");
        await tab.press("w");
        assert.equal(await is_shown(), false);
    },

    async "it fits a narrow window"(tab) {
        const lanes = () => tab.value(`document.querySelector("#diagram .head.lane").offsetWidth`);
        const wide = await lanes();
        for (const width of [390, 1440]) {
            await tab.resize(width, 844);
            await tab.settle();
            assert.ok((await tab.value("document.documentElement.scrollWidth")) <= width, `${width} pixels`);
            assert.equal((await lanes()) === wide, width === 1440, "lanes are as wide as there is room");
            const heads = `[...document.querySelectorAll("#diagram .head.lane")].map((head) => head.textContent)`;
            assert.ok((await tab.value(heads)).every(Boolean), "lanes have names");
        }
    },

    async "it changes for paper, and back"(tab) {
        const pieces = () => tab.value(`document.querySelectorAll("#diagram .piece .row").length`);
        const rows = await tab.value("page.diagram.rows.length");
        await tab.value(`dispatchEvent(new Event("beforeprint"))`);
        assert.equal(await pieces(), Math.min(rows, 400));
        await tab.value(`dispatchEvent(new Event("afterprint"))`);
        assert.equal(await pieces(), 0);
    },

    async "the document stays small"(tab) {
        await tab.press("a");
        const last = await tab.value("Number(document.getElementById('slider').max)");
        let most = 0;
        for (let i = 0; i <= 20; ++i) {
            await tab.value(`redeliver.go(${Math.max(1, Math.floor((last * i) / 20))})`);
            await tab.settle();
            most = Math.max(most, await tab.value(`document.querySelectorAll("*").length`));
        }
        assert.ok(most < most_nodes, `${most} elements`);
    },
};

export const names = Object.keys(tests);

/** What is wrong with a page by one of the tests, or nothing. `options` are those of Browser.open. */
export async function complaint(browser, address, name, options = {}) {
    const tab = await browser.open(address, options);
    try {
        await Promise.race([tests[name](tab, address), too_late()]);
        assert.deepEqual(tab.complaints, [], "nothing on the console");
        const elsewhere = tab.requests.filter(
            (url) => !url.startsWith(address) && !/^(data|about):/.test(url),
        );
        assert.deepEqual(elsewhere, [], "nothing from elsewhere");
        return undefined;
    } catch (error) {
        return error.message || error.name;
    } finally {
        await tab.close();
    }
}

const most_seconds = 60;

/** The complaint about a test that took too long, which may be due to the machine and not to the page. */
export const timed_out = `no end after ${most_seconds} s`;

const too_late = () =>
    new Promise((_, reject) => {
        setTimeout(() => reject(new Error(timed_out)), 1000 * most_seconds).unref();
    });

async function until(tab, expression) {
    for (let i = 0; i < 25; ++i) {
        if (await tab.value(expression)) return;
        await tab.settle();
    }
    assert.fail(`never: ${expression}`);
}

const trace = async (tab, part) =>
    tab.value(`JSON.parse(document.getElementById("trace").textContent).${part}`);

/** The steps at which promises broke, and those at which faults struck. */
async function places(tab) {
    const {about, steps} = await tab.value(`JSON.parse(document.getElementById("trace").textContent)`);
    const kinds = [
        "Crashed",
        "Paused",
        "Partitioned",
        "ConnectionReset",
        "FailedOver",
        "Dropped",
        "Disturbed",
        "ClockStepped",
        "Slowed",
    ];
    return {
        violations: about.promises.filter(({verdict, is_cost}) => verdict === "violated" && !is_cost).map(({step}) => step),
        faults: steps.filter(({kind}) => kinds.includes(kind)).map(({number}) => number),
    };
}

/** The parts of a page, by id, that hold such elements. */
const parts_with = (tab, selector) =>
    tab.value(
        `[...new Set([...document.querySelectorAll("${selector}")].map((each) => each.closest("[id]").id))]`,
    );

/** Whether the row of the chosen step is in the window with nothing before it, and the words about it. */
const is_step_seen = `["#diagram .row.now", "#at_step", "#at_text"].every((selector) => {
    const part = document.querySelector(selector);
    if (!part) return false;
    const {left, top, bottom} = part.getBoundingClientRect();
    return [top + 2, bottom - 2].every((y) => part.contains(document.elementFromPoint(left + 2, y)));
})`;

const is_in_view = (part) => `(() => {
    const {top, bottom} = document.getElementById("${part}").getBoundingClientRect();
    return scrollY > 0 && top < innerHeight - 100 && bottom > 0;
})()`;
