import { colocated, group, METRICS, multiPaxos, SCHEDULER, state } from '@synod/core';
import { DURATION_BOUNDS } from '@synod/core/internal';
import { expect, test } from 'vitest';
import { constantPart } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

test('a node reports turn and sync durations in its status and metrics', async () => {
  const reported: (readonly [name: string, ms: number])[] = [];
  const metrics = { count: () => {}, duration: (name: string, ms: number) => reported.push([name, ms]) };
  const cluster = new VirtualCluster({ topology: colocated(['a']) }).autoAdvance();
  const time = cluster.scheduler;
  let spentMs = 0;
  // Virtual time does not advance during a turn, so the state machine moves the clock itself.
  const scheduler = { now: () => time.now() + spentMs, schedule: time.schedule.bind(time) };
  const busy = state({
    initial: { done: 0 },
    apply: (value, ms: number) => {
      spentMs += ms;
      value.done++;
    },
    read: (value) => value.done,
  });
  const workers = group('workers', multiPaxos(), busy);
  const node = await cluster.startAsync('a', { parts: [workers, constantPart(METRICS, metrics), constantPart(SCHEDULER, scheduler)] });
  await node.of(workers).submit(60);
  const { durations } = node.status();
  await node.stop();
  expect(durations?.turn.longest).toBeCloseTo(60);
  for (const name of ['turn', 'sync'] as const) {
    const { count, sum, longest, ranges } = durations![name];
    const all = reported
      .filter(([each]) => each === name)
      .map(([, ms]) => ms)
      .slice(0, count);
    expect(count).toBeGreaterThan(0);
    expect(sum).toBeCloseTo(all.reduce((total, ms) => total + ms, 0));
    expect(longest).toBe(Math.max(...all));
    const within = (range: number): number[] =>
      all.filter((ms) => ms > (DURATION_BOUNDS[range - 1] ?? -1) && ms <= (DURATION_BOUNDS[range] ?? Number.POSITIVE_INFINITY));
    expect(ranges).toEqual(ranges.map((_, range) => within(range).length));
  }
});
