"use strict";
// Everything is on the page without this: it copies commands, sifts stories and unfolds what an address
// names.

const all = (selector) => [...document.querySelectorAll(selector)];
const by_id = (id) => document.getElementById(id);

async function put_on_clipboard(text) {
    try {
        await navigator.clipboard.writeText(text);
    } catch {
        // A file:// page may not be trusted with the clipboard; a selection always works.
        const area = document.createElement("textarea");
        area.className = "offscreen";
        area.value = text;
        document.body.append(area);
        area.select();
        document.execCommand("copy");
        area.remove();
    }
}

function add_copy_button(command) {
    const button = document.createElement("button");
    button.type = "button";
    button.className = "copy";
    button.textContent = "copy";
    button.addEventListener("click", async () => {
        await put_on_clipboard(command.querySelector("code").textContent);
        button.textContent = "copied ✓";
        setTimeout(() => {
            button.textContent = "copy";
        }, 1200);
    });
    command.append(button);
}

/** What may be asked for: not the promises of which a story does not speak. */
const words_of = (story) =>
    [...story.querySelectorAll("summary, .told > p, .judged code")].map((part) => part.textContent).join(" ").toLowerCase();

/** Hides the stories that do not hold every word, or came out otherwise. */
function sift() {
    const words = by_id("words").value.toLowerCase().split(/\s+/).filter(Boolean);
    const outcome = by_id("outcome").value;
    const stories = all(".tale");
    for (const story of stories) {
        const text = words_of(story);
        const fits = (!outcome || story.classList.contains(outcome)) && words.every((word) => text.includes(word));
        story.hidden = !fits;
    }
    const shown = stories.filter((story) => !story.hidden).length;
    by_id("shown").textContent = shown === stories.length ? "" : `${shown} of ${stories.length} stories`;
}

/** What a link leads to may be folded up. */
function unfold() {
    const aim = by_id(decodeURIComponent(location.hash.slice(1)));
    if (aim?.tagName !== "DETAILS") return;
    aim.open = true;
    aim.scrollIntoView();
}

all(".command").forEach(add_copy_button);
if (by_id("words")) {
    by_id("words").addEventListener("input", sift);
    by_id("outcome").addEventListener("change", sift);
    document.querySelector(".sieve").hidden = false;
    sift();
}
addEventListener("hashchange", unfold);
unfold();
