import { colocated } from '@synod/core';
import { crashes, simulate } from '@synod/core/simulation';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';

class Counter extends DurableActor {
  state = { count: 0 };

  add() {
    return ++this.state.count;
  }
}

const counters = durableActors({ actors: { Counter } });

const run = () =>
  simulate({
    seed: 1,
    duration: 1000,
    clients: 2,
    topology: colocated(['a', 'b', 'c']),
    group: () => counters,
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
    workload: {
      next: () => ({ op: 'add' }),
      probe: () => ({ op: 'add' }),
      ask: (client, _, deadline) => client.Counter.call$('x', 'add', [], { deadline }),
    },
    faults: [crashes],
    invariants: [],
  });

test('an application passes its part to the simulator unchanged, and the seed determines the history', () => {
  const { verdict, operations, hash } = run();
  const counts = operations.filter(({ outcome }) => outcome === 'done').map(({ result }) => result);
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(counts.length).toBeGreaterThan(10);
  expect(new Set(counts).size).toBe(counts.length);
  expect(run().hash).toBe(hash);
});
