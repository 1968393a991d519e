import { expect, test } from 'vitest';
import { cardTextsOf } from '../../../packages/playground/src/page/card-texts.js';
import { recordingOf } from '../../../packages/playground/src/saved/parse-recording.js';
import type { Trace } from '../../../packages/playground/src/traces/parse-traces.js';
import { recordingOfTraces } from '../../../packages/playground/src/traces/traces-to-recording.js';
import { clockText } from '../../../packages/playground/src/viewer/clock-text.js';

const START_MS = 1.7e12;

test('the card of a real node shows only what it last recorded, and when', () => {
  const ballot = { round: 8, node: 'a' };
  const traceOf = (node: string, life: number, at: number, event: string): Trace =>
    ({
      ...{ node, life, state: 'running', clock: { at: 0, time: START_MS + at + 1000 } },
      groups: { list: { protocol: 'multi-paxos/2', members: ['a', 'b', 'c'] } },
      events: [{ at: START_MS + at, node, group: 'list', event, ballot, by: [], from: 0 }],
    }) as unknown as Trace;
  const traces = [traceOf('b', 1, 0, 'promise'), traceOf('a', 1, 5000, 'lead'), traceOf('b', 2, 9000, 'rest')];
  const recording = recordingOf(JSON.parse(JSON.stringify(recordingOfTraces(traces))));
  const labelsAt = (time: number): readonly string[] => recording.at(time).nodes.map((view) => cardTextsOf(view, []).label);
  const promised = `as of ${clockText(START_MS)} promised 8.a`;
  expect(labelsAt(4000)).toEqual(['no state recorded', promised, 'no state recorded']);
  expect(labelsAt(10_000)).toEqual([`as of ${clockText(START_MS + 5000)} leads, 8.a`, promised, 'no state recorded']);
});
