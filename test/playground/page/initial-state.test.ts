import { LESSONS, type Lesson } from '@synod/playground/lessons';
import { fragmentOf, initialStateOf } from '@synod/playground/page/initial-state';
import { expect, test } from 'vitest';
import { challengeOf } from '../../../packages/playground/src/rule-challenges/challenge-scenario.js';

test('a link to a time in a lesson opens the lesson there, and an invalid link opens the first lesson', () => {
  const lesson = LESSONS[2] as Lesson;
  expect(initialStateOf(fragmentOf({ scene: lesson.scene, time: 612.345 }, lesson))).toEqual({
    place: { scene: lesson.scene, time: 612.345 },
    lesson,
    problem: undefined,
  });
  expect(initialStateOf(lesson.id)).toMatchObject({ place: { time: lesson.from }, lesson });
  expect(initialStateOf(`${lesson.id}@soon`)).toMatchObject({ lesson: LESSONS[0], problem: 'this link is incomplete or damaged' });
});

test('the address of a moment has its exact time and all actions, also in a challenge', () => {
  const at = 700.0004;
  const scenes = [
    { protocol: 'synod', nodes: 3, seed: 1, acts: [{ at, do: 'cut', from: 'a', to: 'b' }] } as const,
    challengeOf('value', [{ at, do: 'propose', node: 'a', text: 'tea' }]),
  ];
  for (const scene of scenes) expect(initialStateOf(fragmentOf({ scene, time: at }, undefined)).place).toEqual({ scene, time: at });
  expect(fragmentOf(initialStateOf('break-value').place, undefined)).toBe('break-value');
});
