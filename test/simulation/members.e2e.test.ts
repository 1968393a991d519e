import type { LogClient, MemberChanges } from '@synod/core';
import { oldCopies } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { cluster } from './cluster.js';

/** In virtual time, ms: a round trip takes 2 at most here, and a write to the disk as much. */
const LONGEST_GAP = 100;

test('members are added, replaced and removed, the leader among them, and nobody who asks notices', () => {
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
    // What is told is true: whoever was left out is not missed.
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
  expect(Math.max(...gaps)).toBeLessThan(LONGEST_GAP);
  // Only who asks on a node as it is turned off or on may be left without an answer.
  const isTurned = (reason = ''): boolean => /^the node died$|^node \w is not running; nothing was sent$/.test(reason);
  const failed = asking.operations.filter(({ outcome, reason }) => outcome !== 'done' && !isTurned(reason));
  expect(failed).toEqual([]);
});

test('a node that was removed gets no old copy of its data: nobody could tell it from the newest, and it may be taken in again', () => {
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
