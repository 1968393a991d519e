import * as core from '@synod/core';
import * as fast from '@synod/fast-paxos';
import { expect, test } from 'vitest';
import { VirtualCluster } from '../support/virtual-cluster.js';
import { ReleasedBuild } from './released-build.js';

const build = ReleasedBuild.of('be8dbbf7a');
const releasedCore: typeof core = await import(build.url('packages/core/dist/index.js').href);
const releasedFast: typeof fast = await import(build.url('packages/fast-paxos/dist/index.js').href);

const NODES = ['a', 'b', 'c'];
const homeQuorums = (members: readonly string[]) => {
  const isMajority = (nodes: ReadonlySet<string>): boolean => members.filter((node) => nodes.has(node)).length > members.length / 2;
  const isFast = (nodes: ReadonlySet<string>): boolean => nodes.has('a') && nodes.has('b');
  return { members, isFast, isPhase1: isMajority, isPhase2: isMajority, fingerprint: `home(${[...members].sort()})` };
};

const programsOf = ({ replicated, quorums, createNode }: typeof core, { fastPaxos }: typeof fast) => {
  const protocol = fastPaxos({ startedAs: 'multiPaxos' });
  const first = replicated(
    { name: 'seats', protocol, initial: { taken: 0 }, commands: { take: (value) => ++value.taken } },
    quorums(homeQuorums),
  );
  const reshaped = (...parts: core.Part[]) =>
    replicated(
      { version: 2, before: first, migrate: (old) => ({ main: old.taken }), commands: { take: (value) => ++value.main } },
      ...parts,
    );
  return { first, second: reshaped(), explicit: reshaped(quorums(homeQuorums)), createNode };
};
const [before, after] = [programsOf(releasedCore, releasedFast), programsOf(core, fast)];

/** Starts version 1 on 0.13. `roll` restarts the members under writes, and returns the quorums that were active after each restart. */
const start = () => {
  const cluster = new VirtualCluster().startAll(undefined, { parts: [before.first], createNode: before.createNode }).run(10_000);
  let taken = 0;
  const roll = async (program: typeof before, version: 'second' | 'explicit'): Promise<readonly unknown[]> => {
    const active: unknown[] = [];
    for (const id of NODES) {
      const node = cluster.stopGracefully(id).start(id, { parts: [program[version]], createNode: program.createNode });
      expect(await cluster.settle(node.of(program[version]).take())).toBe(++taken);
      active.push(cluster.run(20_000).node(id).status().groups.seats?.activeQuorums);
    }
    return active;
  };
  return roll;
};

test('a group whose version 2 has dropped its quorums on 0.13 keeps the stored ones, until that version names others', async () => {
  const roll = start();
  expect(await roll(before, 'second')).toEqual(['fastSets', 'fastSets', 'fastMajority']);
  expect(await roll(after, 'second')).toEqual(['fastMajority', 'fastMajority', 'fastMajority']);
  expect(await roll(after, 'explicit')).toEqual(['fastMajority', 'fastMajority', 'fastSets']);
});

test('a group of 0.13 that gets version 2 with this release keeps its quorums', async () => {
  expect(await start()(after, 'second')).toEqual(['fastSets', 'fastSets', 'fastSets']);
});
