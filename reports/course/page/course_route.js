// The route: a short selection of lessons, and then scripts to repair. A page is on the route while its address ends in ?route.

const routeQuery = "?route";

/** @param {Course} course */
function routeOf(course) {
    return [...course.lessons, ...course.exercises].filter(({route_minutes}) => route_minutes);
}

/** Returns true if the reader came to this lesson along the route. */
function isOnRoute() {
    const {course, lesson} = courseData;
    return location.search === routeQuery && routeOf(course).some(({name}) => name === lesson?.name);
}

/**
 * @param {LessonLink} lesson
 * @param {boolean} followsRoute
 */
function lessonAddress(lesson, followsRoute = isOnRoute()) {
    return encodeURIComponent(lesson.file) + (followsRoute ? routeQuery : "");
}

/**
 * Returns the address and the label of the link that leaves a page. After the last lesson come the challenges.
 * @param {LessonLink | undefined} next
 */
function wayOn(next) {
    const {challenges, exercises} = courseData.course;
    if (next) return {href: lessonAddress(next), label: say(exercises.includes(next) ? "exercise.next" : "prove.next")};
    const [challenge] = challenges;
    return {href: encodeURIComponent(challenge?.file ?? "index.html"), label: say(challenge ? "challenges.start" : "prove.end")};
}

/**
 * Returns the route's part of the index, or nothing if no lesson is on the route.
 * @param {Course} course
 */
function routeSection(course) {
    const lessons = routeOf(course);
    if (lessons.length === 0) return undefined;
    const minutes = lessons.reduce((sum, {route_minutes}) => sum + route_minutes, 0);
    const stops = lessons.map((lesson) =>
        tag(
            "li",
            {},
            tag(
                "a",
                {href: lessonAddress(lesson, true)},
                tag("span", {class: "number"}, String(course.lessons.indexOf(lesson) + 1 || "JS")),
                tag("strong", {}, lesson.title),
                finishedBadge(lesson) || tag("span", {class: "soft"}, say("route.minutes", {minutes: lesson.route_minutes})),
            ),
        ),
    );
    return tag(
        "section",
        {class: "route"},
        tag(
            "div",
            {},
            tag("h2", {}, say("route.title", {minutes})),
            tag("p", {class: "soft"}, prose(say("route.text"))),
        ),
        tag("ol", {}, stops),
    );
}
