// Which challenges the student has won, and their list on the index page.

const wonKey = "redeliver-challenges-won";

/** Some browsers give each local file its own storage, or none. So links between pages carry the names too. */
function wonChallenges() {
    const names = new Set(new URLSearchParams(location.search).get("won")?.split(","));
    try {
        for (const name of localStorage.getItem(wonKey)?.split(",") ?? []) names.add(name);
    } catch {
        // The address has what was won since the browser was opened.
    }
    return courseData.course.challenges.map(({name}) => name).filter((name) => names.has(name));
}

/** @param {string} name */
function recordWin(name) {
    const names = [...new Set([...wonChallenges(), name])].join();
    history.replaceState(null, "", `?won=${names}`);
    try {
        localStorage.setItem(wonKey, names);
    } catch {
        // The address keeps the win.
    }
}

/** @param {string} file */
function addressWithWins(file) {
    const won = wonChallenges();
    return encodeURIComponent(file) + (won.length > 0 ? `?won=${won.join()}` : "");
}

function progressText() {
    const total = courseData.course.challenges.length;
    const count = total - wonChallenges().length;
    return say(count === 0 ? "challenges.none_left" : "challenges.left", {count, total});
}

/**
 * Returns the challenges' part of the index, or nothing if the course has none.
 * @param {Course} course
 */
function challengeSection({challenges}) {
    if (challenges.length === 0) return undefined;
    const won = wonChallenges();
    const items = challenges.map(({name, title, file}, index) =>
        tag(
            "li",
            {},
            tag(
                "a",
                {href: addressWithWins(file)},
                tag("span", {class: "number"}, String(index + 1)),
                tag("strong", {}, title),
                won.includes(name)
                    ? tag("span", {class: "badge", "data-outcome": "once"}, sign("✓"), say("challenge.won"))
                    : tag("span", {class: "soft"}, say("challenge.open")),
            ),
        ),
    );
    const introduction = tag(
        "div",
        {},
        tag("h2", {}, say("challenges")),
        tag("p", {class: "soft"}, prose(say("challenges.text"))),
        tag("p", {}, progressText()),
    );
    return tag("section", {class: "challenges"}, introduction, tag("ol", {}, items));
}
