import type { TracedEvent } from '@synod/core/tracing';
import { describe, expect, test } from 'vitest';
import { clockOffsetsOf } from '../../../packages/playground/src/traces/clock-skew-correction.js';
import { violationIn } from '../../../packages/playground/src/traces/invariant-check.js';
import { type Trace, tracesIn } from '../../../packages/playground/src/traces/parse-traces.js';
import { recordingOfTraces } from '../../../packages/playground/src/traces/traces-to-recording.js';
import { clockText } from '../../../packages/playground/src/viewer/clock-text.js';
import { play } from '../../simulator/src/play.js';

const NODES = ['a', 'b', 'c'];
const START_MS = 1.7e12;
/** The error of each node's wall clock. */
const CLOCK_OFFSETS_MS: Readonly<Record<string, number>> = { a: 0, b: -900, c: 400 };

/** Returns the traces of a simulation in which the leader crashes, in the format of real nodes. */
const recorded = (protocol = 'multi-paxos'): readonly Trace[] => {
  const events: TracedEvent[] = [];
  const plan = [{ number: 0, fault: 'crash', at: 500, lasts: 300 }];
  const history = { protocol, nodes: 3, seed: 7, duration: 1200, clients: 1, network: 'calm' as const, plan };
  const { time } = play(history, () => {}, [{ tell: (event) => events.push(event) }]);
  const groups = { list: { protocol: `${protocol}/2`, members: NODES, roles: ['proposer', 'leader', 'acceptor', 'learner'] } };
  const group = events.find(({ event }) => event === 'vote')?.group as string;
  return NODES.map((node) => ({
    ...{ kind: 'synod trace', version: 1, node, life: 1, state: 'running' },
    clock: { at: time, time: START_MS + time + (CLOCK_OFFSETS_MS[node] as number) },
    groups: { [group]: groups.list },
    events: events
      .filter((event) => event.node === node && event.role !== undefined && !('message' in event && 'to' in event))
      .map((event) => ({ ...event, at: START_MS + event.at + (CLOCK_OFFSETS_MS[node] as number) })),
  }));
};

test.each(['multi-paxos', 'fast-paxos', 'epaxos', 'speculative-paxos'])('the traces of %s open, and show no violation', (protocol) => {
  const { lines, violation } = recordingOfTraces(recorded(protocol));
  expect([lines.length > 0, violation]).toEqual([true, undefined]);
});

test('the instances of EPaxos keep their names if the trace of a member is missing', () => {
  const traces = recorded('epaxos').map((trace) => ({
    ...trace,
    groups: Object.fromEntries(Object.entries(trace.groups).map(([name, { members: _, ...fixed }]) => [name, fixed])),
  }));
  const executedAtA = (some: readonly Trace[]) =>
    recordingOfTraces(some).lines.flatMap(({ text }) => / a +learner executes (.+)/.exec(text)?.[1] ?? []);
  const some = traces.slice(0, 2);
  expect(executedAtA(traces).length).toBeGreaterThan(0);
  expect(executedAtA(some.map((trace) => ({ ...trace, voters: NODES })))).toEqual(executedAtA(traces));
  expect(() => recordingOfTraces(some)).toThrow('do not name the members');
});

describe('traces of three nodes', () => {
  const traces = recorded();

  test('whose clocks differ are merged in causal order', () => {
    const { lines, flights, violation } = recordingOfTraces(traces);
    expect(violation).toBeUndefined();
    for (const { leaves, arrives } of flights) expect(arrives).toBeGreaterThan(leaves);
    expect(flights.some(({ messages }) => messages.some((message) => message.startsWith('accept ')))).toBe(true);
    const first = (text: RegExp): number => lines.findIndex((line) => text.test(line.text));
    const [, ballot] = /leads with (\S+)/.exec(lines.find(({ text }) => / leads with /.test(text))?.text ?? '') as unknown as [
      string,
      string,
    ];
    expect(first(new RegExp(`campaigns with ${ballot}`))).toBeLessThan(first(new RegExp(`promises ${ballot}`)));
    expect(first(new RegExp(`promises ${ballot}`))).toBeLessThan(first(new RegExp(`leads with ${ballot}`)));
    expect(first(new RegExp(`leads with ${ballot}`))).toBeLessThan(first(new RegExp(`votes at ${ballot}`)));
  });

  test('name the nodes whose times are shifted', () => {
    expect(recordingOfTraces(traces).findings?.join()).toMatch(/The events of c are shown 1\d{3} ms earlier than its clock recorded/);
  });

  test('identify the violated invariant', () => {
    const wrong = traces.map((trace) => ({ ...trace, events: trace.events.map((event) => (trace.node === 'b' ? changed(event) : event)) }));
    expect(recordingOfTraces(wrong).violation).toMatch(/^Agreement does not hold: slot \d+: /);
  });

  test('are deduplicated if they overlap', () => {
    const half = traces.map((trace) => ({
      ...trace,
      events: trace.events.slice(0, trace.events.length / 2),
      why: 'node b has been disconnected',
    }));
    const [once, twice] = [traces, [...traces, ...half]].map((all) => recordingOfTraces(all).lines);
    expect(twice).toEqual(once);
  });

  test('keep the time of an incident when they are merged with a later trace', () => {
    const [trace] = traces as [Trace];
    const clock = { at: trace.clock.at - 100, time: trace.clock.time - 100 };
    const events = trace.events.filter(({ at }) => at <= clock.time);
    const recording = recordingOfTraces([...traces, { ...trace, clock, events, why: 'an outage' }]);
    expect(JSON.stringify(recording)).toContain(`A trace of a ends at ${clockText(clock.time)}: an outage`);
  });

  test('end at their last event if it follows the header', () => {
    const [trace] = traces as [Trace];
    const end = trace.events.at(-1)?.at as number;
    const clock = { at: trace.clock.at - 100, time: end - 100 };
    expect(recordingOfTraces([{ ...trace, clock, why: 'an outage' }]).findings).toContain(
      `A trace of a ends at ${clockText(end)}: an outage`,
    );
  });
});

/** Makes an `apply` event report a value that was not chosen. */
const changed = (event: TracedEvent): TracedEvent => {
  const { entry } = event as { readonly entry?: { readonly seq: number } };
  return event.event !== 'apply' || entry === undefined ? event : ({ ...event, entry: { ...entry, seq: entry.seq + 1 } } as TracedEvent);
};

test('a file that is damaged or too new is refused with an explanation', () => {
  const head = { kind: 'synod trace', version: 1, node: 'a', life: 1, clock: { at: 0, time: 1 }, groups: {} };
  expect(() => tracesIn(JSON.stringify({ ...head, version: 2 }))).toThrow('written by a newer Synod: it has format 2');
  expect(() => tracesIn(`${JSON.stringify(head)}\n{"at":\n{}\n`)).toThrow('This trace is damaged. Collect it again');
  expect(() => tracesIn(JSON.stringify({ ...head, clock: 3 }))).toThrow('This trace is damaged');
  expect(() => recordingOfTraces(tracesIn(JSON.stringify(head)))).toThrow('These nodes have no group');
  // A truncated trace keeps its complete lines.
  expect(tracesIn(`${JSON.stringify(head)}\n{"at":1,"node":"a","event":"rest"}\n{"at":`)[0]?.events).toHaveLength(1);
});

describe('in partial traces', () => {
  const entry = (seq: number): object => ({ type: 3, time: 5, session: 1, seq, floor: 0, payload: new Uint8Array(4) });
  const step = (node: string, event: string, round: number, owner: string, more: object = {}): TracedEvent =>
    ({ at: 0, node, event, group: 'list', ballot: { round, node: owner }, ...more }) as TracedEvent;
  const slot = (seq: number): object => ({ first: 70, entries: [entry(seq)] });
  const violation = (...events: readonly TracedEvent[]): string | undefined => violationIn('multi-paxos', NODES, events);

  test('a fast vote that precedes the classic proposal for its slot shows no clock skew', () => {
    const vote = step('b', 'vote', 3, 'a', { ...slot(1), ballot: { round: 3, node: 'a', step: -1 } });
    const traces = [vote, step('a', 'propose', 3, 'a', { ...slot(1), at: 200 })].map((event) => ({ node: event.node, events: [event] }));
    expect(clockOffsetsOf(traces as unknown as Trace[])).toEqual([0, 0]);
  });

  test('a broken promise is reported, unless the node has restarted since', () => {
    const [promise, vote] = [step('b', 'promise', 4, 'c'), step('b', 'vote', 3, 'a', slot(1))];
    const started = { at: 0, node: 'b', event: 'says', of: 'started', text: 'started' } as TracedEvent;
    expect(violation(promise, vote)).toBe('VoteGuard does not hold: b votes at 3.a, after it had promised 4.c');
    expect(violation(promise, started, vote)).toBeUndefined();
    expect(violation(vote, promise)).toBeUndefined();
  });

  test('a different proposal for a chosen slot is reported, and a repeated one is not', () => {
    const chosen = step('a', 'choose', 3, 'a', slot(1));
    const proposed = (seq: number): TracedEvent => step('b', 'propose', 4, 'b', { ...slot(seq), commit: 60 });
    expect(violation(chosen, proposed(2))).toMatch(/^SafeAt does not hold: b proposes batch 2 .* at ballot 3\.a batch 1 .* was chosen$/);
    expect(violation(chosen, proposed(1))).toBeUndefined();
    // It might not have been chosen yet.
    expect(violation(step('c', 'vote', 3, 'a', slot(1)), proposed(2))).toBeUndefined();
  });
});
