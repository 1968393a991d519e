import { colocated } from '@synod/core';
import { crashes, type Fault, partitions, simulate, type World } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { slowDisks } from '../../packages/core/src/simulation/faults/disk.js';
import { delayBursts, lossBursts } from '../../packages/core/src/simulation/faults/network.js';
import { pauses } from '../../packages/core/src/simulation/faults/process.js';
import { listOn } from '../simulator/src/subjects/lists.js';
import { byTier } from '../support/tier.js';

/** Stops and restarts nodes at random, as a service manager does. `onStopped` receives the duration of each stop in ms. */
const stopping =
  (onStopped: (ms: number) => void) =>
  (world: World): (() => void) => {
    const random = world.random.split('stops');
    let ended = false;
    const stopOne = (): void => {
      if (ended) return;
      const host = random.pick([...world.hosts.values()]);
      const { node } = host;
      const begun = world.now();
      const end = (): void => {
        if (host.node !== node) return;
        onStopped(world.now() - begun);
        world.crash(host.id, 'kill');
        world.restartSoon(host.id);
      };
      if (host.running && !host.paused) node?.stop$().subscribe({ complete: () => void world.scheduler.schedule(end) });
      world.scheduler.schedule(stopOne, random.between(50, 700));
    };
    world.scheduler.schedule(stopOne, 2000);
    return () => {
      ended = true;
    };
  };

test.each<[string, readonly Fault[]]>([
  ['alone', []],
  ['among faults', [crashes, partitions, pauses, slowDisks, lossBursts, delayBursts]],
])('nodes that are stopped under load, %s, report correct outcomes to all clients and stop promptly', (_, faults) => {
  for (const seed of byTier([1], [1, 2, 3])) {
    const stops: number[] = [];
    const { verdict } = simulate({
      ...listOn(colocated(['a', 'b', 'c'])),
      ...{ seed, duration: 8000, faults },
      operate: stopping((ms) => stops.push(ms)),
    });
    expect(verdict).toEqual({ verdict: 'passed' });
    expect(stops.length).toBeGreaterThan(2);
    // A pending disk operation takes up to 200 ms, and a node may be paused for 2 s.
    expect(Math.max(...stops)).toBeLessThan(3000);
  }
});
