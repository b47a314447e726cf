// The type checker reads one folder at a time, so it needs the names of the files of the picture.
/// <reference path="../../page/picture.js" />
/// <reference path="../../page/picture_cast.js" />
/// <reference path="../../page/picture_controls.js" />
/// <reference path="../../page/picture_ending.js" />
/// <reference path="../../page/picture_frames.js" />
/// <reference path="../../page/picture_layout.js" />
/// <reference path="../../page/picture_listing.js" />
/// <reference path="../../page/picture_routes.js" />
/// <reference path="../../page/picture_sentences.js" />
/// <reference path="../../page/picture_stage.js" />
/// <reference path="../../page/picture_tables.js" />
/// <reference path="../../page/picture_words.js" />

// Runs last, when every class of the course and of the picture is defined.

const isIndex = !courseData.lesson && !courseData.exercise;
if (courseData.lesson?.goal) new ChallengePage(courseData);
else if (courseData.lesson) new LessonPage(courseData);
else if (courseData.exercise) showExercise(courseData);
else progress.onChange = () => showIndex(courseData.course);

if (location.hash === progressFrame && parent !== self) serveProgress();
else progress.open(isIndex);
