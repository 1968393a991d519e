import { LESSONS, type Lesson } from '@synod/playground/lessons';
import { initialStateOf, linkToLesson } from '@synod/playground/page/initial-state';
import { expect, test } from 'vitest';

test('a link to a time in a lesson opens the lesson there, and an invalid link opens the first lesson', () => {
  const lesson = LESSONS[2] as Lesson;
  expect(initialStateOf(linkToLesson(lesson, 612.345))).toEqual({
    place: { scene: lesson.scene, time: 612.345 },
    lesson,
    problem: undefined,
  });
  expect(initialStateOf(lesson.id)).toMatchObject({ place: { time: lesson.from }, lesson });
  expect(initialStateOf(`${lesson.id}@soon`)).toMatchObject({ lesson: LESSONS[0], problem: 'this link is incomplete or damaged' });
});
