import { colocated, createNode, group, state } from '@synod/core';
import { always, calm, quickDisk, simulated, World } from '@synod/core/simulation';
import { speculativePaxos } from '@synod/speculative-paxos';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';

const nodes = ['a', 'b', 'c'];

/** Three nodes that serve a counter. */
const counting = () => {
  const cluster = colocated(nodes);
  const counters = group(
    'counters',
    speculativePaxos(state({ initial: { count: 0 }, apply: (all, by: number) => (all.count += by), query: (all) => all.count })),
  );
  const world: World = new World({
    seed: 1,
    nodes,
    cluster,
    network: { ...calm, delay: always(1) },
    disk: { ...quickDisk, sync: always(1) },
    create: (parts) =>
      createNode({ self: parts.id, cluster }, simulated(parts), logStorage({ disk: parts.disk, segmentBytes: 2 ** 20 }), counters),
  });
  world.boot();
  world.runUntil(() => nodes.every((id) => world.host(id).running), 5000);
  world.runFor(1000);
  return { world, counters };
};

test('a node that is left without a majority says who is silent, whether it led or not, until enough are back', () => {
  const { world } = counting();
  const told = (id: string) => {
    const { leader, obstacle } = world.host(id).node?.status().groups.counters ?? {};
    return { leader, obstacle };
  };
  const silent = (...ids: readonly string[]) => ({
    leader: undefined,
    obstacle: expect.stringContaining(`2 of 3 members must answer, and no vote can come from ${ids.join(', ')}`),
  });
  const serves = { leader: expect.any(String), obstacle: undefined };
  expect(nodes.map(told)).toEqual([serves, serves, serves]);
  const leader = String(told('a').leader);
  for (const left of [leader, nodes.find((id) => id !== leader) as string]) {
    const others = nodes.filter((id) => id !== left);
    for (const id of others) world.crash(id, 'kill');
    world.runFor(5000);
    expect(told(left)).toEqual(silent(...others));
    world.boot();
    world.runFor(5000);
    expect(nodes.map(told)).toEqual([serves, serves, serves]);
  }
});

test.each(nodes)('a node that can send and hears nobody ends one view, and not all that the others begin: %s', (deaf) => {
  const { world, counters } = counting();
  const others = nodes.filter((id) => id !== deaf);
  world.network.sever(others.map((id) => [id, deaf] as const));
  world.runFor(2000);
  let longest = 0;
  for (let i = 0; i < 100; i++) {
    const begun = world.now();
    let ended = Number.POSITIVE_INFINITY;
    const { node } = world.host(others[i % 2] as string);
    node
      ?.of(counters)
      .submit$(1, { deadline: 10_000 })
      .subscribe({ next: () => (ended = world.now()), error: () => {} });
    world.runUntil(() => ended < Number.POSITIVE_INFINITY, 10_000);
    longest = Math.max(longest, ended - begun);
    world.runFor(100);
  }
  expect(longest).toBeLessThan(500);
});
