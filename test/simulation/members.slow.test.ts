import type { LogClient, MemberChanges } from '@synod/core';
import { expect, test } from 'vitest';
import { oldCopies } from '../../packages/core/src/simulation/faults/disk.js';
import { cluster } from './cluster.js';

/** In virtual time. A round trip and a disk write each take at most 2 ms here. */
const MAX_GAP_MS = 100;

test('clients notice no interruption while members, including the leader, are added, replaced and removed', () => {
  const { world, clients, client, status, leaders } = cluster({
    seed: 5,
    newcomers: ['d', 'e'],
    only: ['LinearizableList', 'ExactlyOnce'],
  });
  world.boot();
  world.runFor(1000);
  const asking = clients();
  const change = (through: string, changes: MemberChanges): void => {
    let done = false;
    const log = client(world.host(through)) as unknown as LogClient;
    log.changeMembers$(changes).subscribe({ complete: () => (done = true) });
    expect(world.runUntil(() => done, 10_000)).toBe(true);
    // Once the change has completed, the removed nodes are no longer needed.
    for (const id of changes.remove ?? []) world.crash(id);
  };
  const [first] = leaders() as [string];
  const others = ['a', 'b', 'c'].filter((id) => id !== first) as [string, string];
  change(first, { add: ['d'] });
  world.wipe(others[0]);
  world.restart(others[0]);
  change(others[1], { replace: [others[0]] });
  change('d', { remove: [first] });
  change('d', { add: ['e'], remove: [others[1]] });
  world.runFor(1000);
  asking.stop();
  world.runFor(2000);
  expect(status('d').members).toEqual([others[0], 'd', 'e'].sort());
  const answers = asking.operations.map(({ answeredAt = Number.POSITIVE_INFINITY }) => answeredAt).sort((a, b) => a - b);
  const gaps = answers.slice(1).map((at, i) => at - (answers[i] as number));
  expect(Math.max(...gaps)).toBeLessThan(MAX_GAP_MS);
  // Only a client whose node is being stopped or started may get no reply.
  const isTurned = (reason = ''): boolean => /^the node died$|^node \w is not running; nothing was sent$/.test(reason);
  const failed = asking.operations.filter(({ outcome, reason }) => outcome !== 'done' && !isTurned(reason));
  expect(failed).toEqual([]);
});

test('the old-copy fault skips a removed node, because no member could detect the stale data if the node were added again', () => {
  const { world, client } = cluster({ seed: 7 });
  world.boot();
  world.runFor(1000);
  let done = false;
  (client(world.host('a')) as unknown as LogClient).changeMembers$({ remove: ['c'] }).subscribe({ complete: () => (done = true) });
  expect(world.runUntil(() => done, 10_000)).toBe(true);
  world.runFor(2000);
  const crashed = new Set<string>();
  world.trace.sink = ({ event, node }) => event === 'crash' && crashed.add(node);
  for (let seed = 0; seed < 8; seed++) {
    oldCopies.begin(world, world.random.split(`fault ${seed}`))?.();
    world.runFor(3000);
  }
  expect([...crashed].sort()).toEqual(['a', 'b']);
});
