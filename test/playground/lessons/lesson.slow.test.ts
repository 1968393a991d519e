import { clusterOf, inCircle, nodesOf, Recording, ScenarioRunner, stageOf } from '@synod/playground/history';
import { LESSONS, type Lesson, momentsOf } from '@synod/playground/lessons';
import { type Point, placesOf, sizeFor } from '@synod/playground/page/geometry';
import { labelsFor } from '@synod/playground/page/label-layout';
import { wordsOn } from '@synod/playground/page/link-line';
import { linksAt } from '@synod/playground/page/link-state';
import { marksAt } from '@synod/playground/page/message-markers';
import { expect, test } from 'vitest';

/** The maximum duration of a lesson. */
const MAX_LESSON_MS = 2000;

/** Returns the messages that have no label in the diagram at some step between `from` and `to`. */
const unlabelledMessages = ({ scene }: Lesson, recording: Recording, from: number, to: number): readonly string[] => {
  const found = new Set<string>();
  for (const isNarrow of [false, true]) {
    const size = sizeFor(scene.nodes, isNarrow);
    const nodes = inCircle(nodesOf(scene.nodes), clusterOf(scene));
    const places = placesOf(nodes, size);
    const pairs = nodes.flatMap((one, i) => nodes.slice(i + 1).map((other) => [one, other] as const));
    for (let time = from; time <= to; time = recording.nextChangeAfter(time)) {
      const flights = recording.at(time).flights.filter(({ isRoutine }) => !isRoutine);
      const marks = marksAt({ flights, waiting: [], time, isStill: false, place: (node) => places.get(node) as Point });
      const words = pairs.flatMap((ends) => wordsOn(ends, { places, links: linksAt(scene, time) }));
      const labels = new Set(labelsFor(marks, [...places.values()], size, words).map(({ id }) => id));
      for (const { id, text } of marks) if (!labels.has(id)) found.add(`${isNarrow ? 'on a phone, ' : ''}${time.toFixed(1)} ms: ${text}`);
    }
  }
  return [...found];
};

test.each(LESSONS)('the lesson "$title" violates no invariant, and shows each caption at a distinct time', (lesson) => {
  const { scene, from, captions, safe } = lesson;
  expect(captions.length).toBeGreaterThanOrEqual(3);
  expect(captions.length).toBeLessThanOrEqual(6);
  // On a phone, the diagram must fit below the caption.
  for (const { text, asks = '' } of captions) expect(text.length + asks.length).toBeLessThanOrEqual(250);
  expect((captions.at(-1)?.text.length ?? 0) + safe.length).toBeLessThanOrEqual(340);
  // Every caption except the last asks a question.
  expect(captions.map(({ asks }) => asks !== undefined)).toEqual(captions.map((_, i) => i < captions.length - 1));
  const play = new ScenarioRunner(scene, stageOf(scene.protocol));
  const recording = new Recording(nodesOf(scene.nodes));
  recording.add(play.run(from + MAX_LESSON_MS));
  expect(recording.violation).toBeUndefined();
  // Generation IDs mean nothing to a reader.
  expect(recording.lines.filter(({ text }) => /[0-9a-f]{32}/.test(text))).toEqual([]);
  const moments = momentsOf(lesson, recording);
  expect(captions.slice(moments.length).map(({ text }) => text)).toEqual([]);
  // A lesson opens with a caption.
  expect(moments[0]).toBe(from);
  // If two captions had the same time, the first would never be visible.
  expect(new Set(moments).size).toBe(moments.length);
  expect(unlabelledMessages(lesson, recording, from, moments.at(-1) as number)).toEqual([]);
});
