import { colocated, createNode, group, multiPaxos, type NodeEvent, state } from '@synod/core';
import { type NodeParts, simulated, World } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';
import { runIdleHistory } from '../simulator/src/idle/history.js';
import { drawIdleScenario } from '../simulator/src/idle/scenario.js';
import { byTier } from '../support/tier.js';

/** The length of a pause in ms, as on a busy machine. */
const PAUSE_MS = 200;
const MINUTES = byTier(20, 240);

test('an idle cluster whose nodes occasionally pause for 200 ms keeps its leader', () => {
  const ids = ['a', 'b', 'c'];
  const changes: NodeEvent[] = [];
  const create = (parts: NodeParts) => {
    const nothing = group('idle', multiPaxos(), state({ initial: {}, apply: () => 0, read: () => 0 }));
    const node = createNode({ self: parts.id, cluster: colocated(ids) }, simulated(parts), logStorage({ disk: parts.disk }), nothing);
    node.events$.subscribe((event) => {
      if (event.event === 'leading' || event.event === 'stepped down') changes.push(event);
    });
    return node;
  };
  const world = new World({ seed: 1, nodes: ids, create });
  world.boot();
  world.runFor(5000);
  const before = changes.length;
  const random = world.random.split('pauses');
  for (const end = world.now() + MINUTES * 60_000; world.now() < end;) {
    world.runFor(2000 + random.below(3000));
    world.pause(random.pick(ids), PAUSE_MS);
  }
  expect(before).toBeGreaterThan(0);
  expect(changes.slice(before)).toEqual([]);
});

test.each(Array.from({ length: byTier(4, 200) }, (_, i) => i + 1))('replicas and log time are current in idle history %i', (seed) => {
  const { verdict, counts } = runIdleHistory(seed, drawIdleScenario(seed));
  expect(verdict).toEqual({ verdict: 'passed' });
  expect(counts['checks of replicas']).toBeGreaterThan(0);
  expect(counts['checks of log time']).toBeGreaterThan(0);
});
