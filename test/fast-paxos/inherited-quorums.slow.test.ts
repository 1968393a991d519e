import { type Part, quorums, replicated } from '@synod/core';
import { fastMajority } from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const NODES = ['a', 'b', 'c'];
const homeQuorums = (members: readonly string[]) => {
  const isMajority = (nodes: ReadonlySet<string>): boolean => members.filter((node) => nodes.has(node)).length > members.length / 2;
  const isFast = (nodes: ReadonlySet<string>): boolean => nodes.has('a') && nodes.has('b');
  return { members, isFast, isPhase1: isMajority, isPhase2: isMajority, fingerprint: `home(${[...members].sort()})` };
};

const first = replicated(
  { name: 'seats', protocol: fastPaxos({ startedAs: 'multiPaxos' }), initial: { taken: 0 }, commands: { take: (value) => ++value.taken } },
  quorums(homeQuorums),
);
const secondWith = (...parts: Part[]) =>
  replicated({ version: 2, before: first, migrate: (old) => ({ main: old.taken }), commands: { take: (value) => ++value.main } }, ...parts);

/** Starts version 1. `roll` restarts the members with version 2 under writes, and returns the quorums that were active after each restart. */
const start = () => {
  const cluster = new VirtualCluster().startAll(undefined, { parts: [first] }).run(10_000);
  let taken = 0;
  const roll = async (second: ReturnType<typeof secondWith>): Promise<readonly unknown[]> => {
    const active: unknown[] = [];
    for (const id of NODES) {
      const node = cluster.stopGracefully(id).start(id, { parts: [second] });
      expect(await cluster.settle(node.of(second).take())).toBe(++taken);
      active.push(cluster.run(20_000).node(id).status().groups.seats?.activeQuorums);
    }
    return active;
  };
  return roll;
};

test('version 2 inherits the quorums of version 1', async () => {
  expect(await start()(secondWith())).toEqual(['fastSets', 'fastSets', 'fastSets']);
});

// Under release 0.13, version 2 inherited no quorums, and so stored the default ones.
test('a group that has stored the default quorums keeps them, until version 2 names others', async () => {
  const roll = start();
  expect(await roll(secondWith(quorums(fastMajority)))).toEqual(['fastSets', 'fastSets', 'fastMajority']);
  expect(await roll(secondWith())).toEqual(['fastMajority', 'fastMajority', 'fastMajority']);
  expect(await roll(secondWith(quorums(homeQuorums)))).toEqual(['fastMajority', 'fastMajority', 'fastSets']);
});
