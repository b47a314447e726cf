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
            tag("strong", {}, lesson.title),
            tag("span", {class: "soft"}, prose(lesson.question)),
        ),
    );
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
    document.body.append(
        tag("header", {}, opening, threeOutcomes()),
        tag("main", {}, tag("ol", {class: "method"}, parts), routeSection(course), challengeSection(course), chapters),
        tag("footer", {class: "soft"}, tag("p", {}, prose(say("index.keys"))), tag("p", {}, prose(say("index.real")))),
    );
}
