import {
  colocated,
  DURATION_BOUNDS,
  group,
  METRICS,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  startNode,
  state,
} from '@synod/core';
import { ContainerModule } from 'inversify';
import { expect, test } from 'vitest';
import { LONG_DEADLINE } from '../../../support/single-node.js';

test('a node reports turn and sync durations in its status and metrics', async () => {
  const told: (readonly [name: string, ms: number])[] = [];
  const metrics = { count: () => {}, duration: (name: string, ms: number) => told.push([name, ms]) };
  const busy = state({
    initial: { done: 0 },
    apply: (value, ms: number) => {
      for (const end = performance.now() + ms; performance.now() < end; );
      value.done++;
    },
    query: (value) => value.done,
  });
  const workers = group('workers', multiPaxos(), busy);
  const node = await startNode(
    { self: 'a', cluster: colocated(['a']) },
    memoryTransport(new MemoryNetwork()),
    memoryStorage(),
    workers,
    new ContainerModule(({ bind }) => void bind(METRICS).toConstantValue(metrics)),
  );
  await node.of(workers).submit(60, LONG_DEADLINE);
  const { durations } = node.status();
  await node.stop();
  expect(durations?.turn.longest).toBeGreaterThanOrEqual(60);
  for (const name of ['turn', 'sync'] as const) {
    const { count, sum, longest, ranges } = durations![name];
    const all = told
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
