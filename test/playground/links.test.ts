import { type Act, nodesOf, Play, Recording, STAGES, scenarioOf, stageOf } from '@synod/playground/history';
import { LESSONS, type Lesson } from '@synod/playground/lessons';
import { CARD, GAP, placesOf, pointOnPath, sizeFor } from '@synod/playground/page/geometry';
import { initialStateOf, linkToLesson } from '@synod/playground/page/initial-state';
import { describeLink, linksAt } from '@synod/playground/page/link-state';
import { expect, test } from 'vitest';

const scene = (acts: readonly Act[]) => ({ protocol: 'synod', nodes: 3, seed: 1, acts });

/** What the network did until 700 ms with what left after 500 ms. */
const flights = (acts: readonly Act[]) => {
  const recording = new Recording(nodesOf(3));
  recording.add(new Play(scenarioOf(scene(acts), STAGES), stageOf('synod')).run(700));
  const seen = new Map(
    Array.from({ length: 200 }, (_, ms) => recording.at(500 + ms).flights.map((flight) => [flight.id, flight] as const)).flat(),
  );
  return (from: string, to: string) =>
    [...seen.values()].filter((flight) => flight.from === from && flight.to === to && flight.leaves >= 500);
};

test('a link that is cut one way still carries messages the other way', () => {
  const between = flights([
    { at: 490, do: 'cut', from: 'a', to: 'b' },
    { at: 500, do: 'propose', node: 'a', text: 'tea' },
    { at: 500, do: 'propose', node: 'b', text: 'milk' },
  ]);
  expect(between('a', 'b').every(({ lost }) => lost?.why === 'the link is cut')).toBe(true);
  expect(between('a', 'b').length).toBeGreaterThan(0);
  expect(between('b', 'a').every(({ lost }) => lost === undefined)).toBe(true);
  expect(between('b', 'a').length).toBeGreaterThan(0);
});

test('a slow link takes longer until it is told to be as fast as ever', () => {
  const slow = { at: 490, do: 'slow', from: 'a', to: 'b', ms: 100 } as const;
  const proposes = { at: 500, do: 'propose', node: 'a', text: 'tea' } as const;
  const takes = (acts: readonly Act[], to: string): number => {
    const [first] = flights(acts)('a', to);
    return first === undefined ? Number.NaN : first.arrives - first.leaves;
  };
  expect(takes([slow, proposes], 'b')).toBeGreaterThan(100);
  expect(takes([slow, proposes], 'c')).toBeLessThan(30);
  expect(takes([slow, { ...slow, at: 495, ms: 0 }, proposes], 'b')).toBeLessThan(30);
});

test('a link loses as many messages as it is told, and only that way', () => {
  const between = flights([
    { at: 490, do: 'lose', from: 'a', to: 'b', perMille: 1000 },
    { at: 500, do: 'propose', node: 'a', text: 'tea' },
  ]);
  expect(between('a', 'b').every(({ lost }) => lost?.why === 'lost')).toBe(true);
  expect(between('a', 'c').every(({ lost }) => lost === undefined)).toBe(true);
});

test('a link of before this could be done is the same scene', () => {
  const acts: readonly Act[] = [
    { at: 500, do: 'propose', node: 'a', text: 'tea' },
    { at: 510, do: 'cut', from: 'a', to: 'b' },
    { at: 520, do: 'pause', node: 'c', ms: 600 },
    { at: 530, do: 'mend', from: 'a', to: 'b' },
  ];
  expect(scenarioOf(scene(acts), STAGES)).toEqual(scene(acts));
});

test.each([
  { at: 1, do: 'slow', from: 'a', to: 'b' },
  { at: 1, do: 'lose', from: 'a', to: 'b', perMille: 1001 },
  { at: 1, do: 'cut', from: 'a' },
  { at: 1, do: 'toString', node: 'a' },
  { at: -1, do: 'kill', node: 'a' },
  null,
])('the act %j is refused', (act) => {
  expect(() => scenarioOf(scene([act as Act]), STAGES)).toThrow('an unknown or invalid action');
});

test('what is wrong with a link is told for each direction, and until it is mended', () => {
  const acts: readonly Act[] = [
    { at: 1, do: 'cut', from: 'a', to: 'b' },
    { at: 1, do: 'slow', from: 'b', to: 'a', ms: 100 },
    { at: 1, do: 'lose', from: 'b', to: 'a', perMille: 500 },
    { at: 2, do: 'mend', from: 'a', to: 'b' },
  ];
  const told = (time: number) => [...linksAt(scene(acts), time)].map(([way, state]) => `${way} ${describeLink(state)}`);
  expect(told(0)).toEqual([]);
  expect(told(1)).toEqual(['a→b ✂ cut', 'b→a slow, 50% loss']);
  expect(told(2)).toEqual(['b→a slow, 50% loss']);
});

test('a link to a moment of a lesson opens the lesson there, and one that is no link the first lesson', () => {
  const lesson = LESSONS[2] as Lesson;
  expect(initialStateOf(linkToLesson(lesson, 612.345))).toEqual({
    place: { scene: lesson.scene, time: 612.345 },
    lesson,
    problem: undefined,
  });
  expect(initialStateOf(lesson.id)).toMatchObject({ place: { time: lesson.from }, lesson });
  expect(initialStateOf(`${lesson.id}@soon`)).toMatchObject({ lesson: LESSONS[0], problem: 'this link is incomplete or damaged' });
});

test('the way between two nodes ends at the edges of their cards, in both directions', () => {
  const places = placesOf(['a', 'b', 'c'], sizeFor(3, false));
  for (const [one, from] of places)
    for (const [other, to] of places) {
      if (one === other) continue;
      for (const [part, card] of [
        [0, from],
        [1, to],
      ] as const) {
        const { x, y } = pointOnPath(from, to, part);
        const outside = Math.max(Math.abs(x - card.x) - CARD.width / 2, Math.abs(y - card.y) - CARD.height / 2);
        expect(outside, `${one} → ${other}`).toBeCloseTo(GAP);
      }
    }
});
