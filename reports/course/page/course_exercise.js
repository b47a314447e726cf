// The page of a script that the student repairs: its task, its code, and where to prove the repair.

/** @param {CourseData} data */
function showExercise({course, exercise}) {
    const {name, task, script, commands} = exercise;
    const position = course.exercises.findIndex((each) => each.name === `exercise.${name}`);
    const link = course.exercises[position];
    const {href, label} = wayOn(course.exercises[position + 1]);
    const terminal = [tag("p", {class: "soft"}, prose(say("exercise.commands", {file: `${name}.js`}))), ...commands.map(commandLine)];
    const ways = course.has_playground
        ? [
              tag("a", {class: "action primary", href: `playground.html#exercise=${name}`, target: "_blank"}, say("exercise.open"), sign("↗")),
              tag("details", {}, tag("summary", {}, say("exercise.terminal")), terminal),
          ]
        : terminal;
    const lines = script.trimEnd().split("\n").map((line) => tag("li", {}, tag("code", {}, line)));
    const finish = async (/** @type {Event} */ event) => {
        event.preventDefault();
        await progress.add(link.name);
        location.href = href;
    };
    const done = tag("a", {class: "action", href, click: finish}, `${say("exercise.done")} ${label}`, sign("→"));
    document.body.className = "lesson exercise";
    document.body.append(
        tag("header", {}, tag("a", {class: "home", href: "index.html"}, say("lessons")), tag("h1", {}, link.title)),
        tag(
            "main",
            {},
            tag("div", {class: "task"}, task.map((paragraph) => tag("p", {}, prose(paragraph))), ways, done),
            tag("ol", {class: "script", "aria-label": `${name}.js`}, lines),
        ),
    );
}
