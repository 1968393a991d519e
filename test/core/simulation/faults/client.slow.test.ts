import { expect, test } from 'vitest';
import { clientRestarts } from '../../../../packages/core/src/simulation/faults/client.js';
import { cluster } from '../../../simulation/cluster.js';

test('a client node never receives replies meant for its earlier incarnations', () => {
  const { world, ids, clients } = cluster({ seed: 1, others: ['x'] });
  world.boot();
  const workload = clients({ nodes: ['x'], deadline: 1000 });
  world.runFor(2000);
  for (let i = 0; i < 20; i++) {
    const end = clientRestarts.begin(world, world.random.split(`${i}`));
    world.runFor(20);
    end?.();
    world.runFor(180);
  }
  workload.stop();
  const probe = workload.invokeOnce('x');
  expect(world.runUntil(() => workload.pending === 0 && world.agrees(ids), 10_000)).toBe(true);
  expect(workload.operations.find(({ id }) => id === probe)?.outcome).toBe('done');
  expect(workload.count('done')).toBeGreaterThan(100);
  expect(workload.count('unknown')).toBeGreaterThan(1);
  world.conclude();
});
