// The route: a short selection of lessons. A page is on the route while its address ends in ?route.

const routeQuery = "?route";

/** @param {Course} course */
function routeOf(course) {
    return course.lessons.filter(({route_minutes}) => route_minutes);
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
                tag("span", {class: "number"}, String(course.lessons.indexOf(lesson) + 1)),
                tag("strong", {}, lesson.title),
                tag("span", {class: "soft"}, say("route.minutes", {minutes: lesson.route_minutes})),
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
