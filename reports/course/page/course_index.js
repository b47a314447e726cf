// The index page: the chapters and their lessons.

/**
 * Groups consecutive lessons of the same chapter.
 * @param {LessonLink[]} lessons
 */
function chaptersOf(lessons) {
    /** @type {{title: string, first: number, lessons: LessonLink[]}[]} */
    const chapters = [];
    lessons.forEach((lesson, index) => {
        if (index === 0 || chapters.at(-1).title !== lesson.chapter)
            chapters.push({title: lesson.chapter, first: index + 1, lessons: []});
        chapters.at(-1).lessons.push(lesson);
    });
    return chapters;
}

/** Draws the three ways in which a message can end. */
function threeOutcomes() {
    /** @type {Outcome[]} */
    const outcomes = ["once", "lost", "twice"];
    const letter = () => tag("span", {class: "letter"});
    const lanes = outcomes.map((outcome) =>
        tag(
            "div",
            {class: `lane ${outcome}`},
            tag("span", {class: "track"}, letter(), outcome === "twice" && letter()),
            badge(outcome),
        ),
    );
    return tag("div", {class: "lanes", "aria-hidden": true}, lanes);
}

/**
 * @param {LessonLink} lesson
 * @param {number} number
 */
function lessonCard(lesson, number) {
    return tag(
        "li",
        {},
        tag(
            "a",
            {href: lessonAddress(lesson)},
            tag("span", {class: "number"}, String(number)),
            tag("strong", {}, lesson.title, " ", finishedBadge(lesson)),
            tag("span", {class: "soft"}, prose(lesson.question)),
        ),
    );
}

/**
 * Returns the challenges' part of the index, or nothing if the course has none.
 * @param {Course} course
 */
function challengeSection({challenges}) {
    if (challenges.length === 0) return undefined;
    const items = challenges.map(({name, title, file}, index) =>
        tag(
            "li",
            {},
            tag(
                "a",
                {href: encodeURIComponent(file)},
                tag("span", {class: "number"}, String(index + 1)),
                tag("strong", {}, title),
                progress.has(name)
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
        tag("p", {}, challengesLeft()),
    );
    return tag("section", {class: "challenges"}, introduction, tag("ol", {}, items));
}

/** @param {Course} course */
function showIndex(course) {
    const [first] = course.lessons;
    const [firstStop] = routeOf(course);
    const opening = tag(
        "div",
        {},
        tag("h1", {}, course.title),
        tag("p", {class: "intro"}, prose(course.intro)),
        first && tag("a", {class: "action primary", href: lessonAddress(first)}, say("index.start"), sign("→")),
        firstStop && tag("a", {class: "action", href: lessonAddress(firstStop, true)}, say("route.start"), sign("→")),
        course.has_playground && tag("a", {class: "action", href: "playground.html"}, say("playground")),
        progressLine(course),
    );
    const parts = partNames.map((name) =>
        tag("li", {}, tag("strong", {}, say(name)), tag("span", {class: "soft"}, say(`index.${name}`))),
    );
    const chapters = chaptersOf(course.lessons).map(({title, first, lessons}) =>
        tag(
            "section",
            {class: "chapter"},
            tag("h2", {}, title || say("lessons")),
            tag("ol", {}, lessons.map((lesson, index) => lessonCard(lesson, first + index))),
        ),
    );
    document.body.className = "index";
    for (const part of document.querySelectorAll("header, main, footer")) part.remove();
    document.body.append(
        tag("header", {}, opening, threeOutcomes()),
        tag("main", {}, tag("ol", {class: "method"}, parts), routeSection(course), challengeSection(course), chapters),
        tag("footer", {class: "soft"}, tag("p", {}, prose(say("index.keys"))), tag("p", {}, prose(say("index.real")))),
    );
}
