// Runs last, when every class of the course and of the picture is defined.

if (courseData.lesson) new LessonPage(courseData);
else showIndex(courseData.course);
