import { colocated, type Group, group, multiPaxos, type ReplicatedClient, state, type Topology, topology } from '@synod/core';
import { always, calm, quickDisk } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

const ONE_WAY_MS = 5;
const CALLS = 40;
/** The disk takes no time, so that only message delays count. */
const disk = { ...quickDisk, sync: always(0) };

type Adder = Group<ReplicatedClient<number, number>>;

const PROTOCOLS = {
  'multi-paxos': multiPaxos,
  'fast-paxos': fastPaxos,
  'fast-paxos without drafts': () => fastPaxos({ format: 11, confirm: false }),
};

/** Starts a cluster, and runs it until its leader is established. */
const start = (protocol: keyof typeof PROTOCOLS, placed: Topology, from?: string, oneWay = ONE_WAY_MS) => {
  const sum = { total: 0 };
  const adder = group(
    'adder',
    PROTOCOLS[protocol](),
    state({ initial: sum, apply: (sum, add: number) => (sum.total += add), read: ({ total }) => total }),
  ) as Adder;
  const nodes = from === undefined || placed.nodes.includes(from) ? placed.nodes : [...placed.nodes, from];
  const cluster = new VirtualCluster({ topology: placed, parts: [adder], network: { ...calm, delay: always(oneWay) }, disk }).startAll(
    nodes,
  );
  const activeLeader = () => cluster.running.find((id) => cluster.node(id).status().groups.adder?.phase === 'active');
  cluster.runUntil(() => activeLeader() !== undefined).run(2000);
  return { cluster, adder, leader: activeLeader() };
};

type Started = ReturnType<typeof start>;

/**
 * Submits `CALLS` commands in sequence, and collects their latencies in ms. An extra first command, which opens the session, is not
 * counted.
 */
const submitSequentially = ({ cluster, adder }: Started, node: string): readonly number[] => {
  const client = cluster.node(node).of(adder);
  const took: number[] = [];
  const call = (left: number): void => {
    if (left === 0) return;
    const begun = cluster.scheduler.now();
    client.submit$(1).subscribe({
      next: () => {
        if (left <= CALLS) took.push(cluster.scheduler.now() - begun);
        call(left - 1);
      },
      error: (error) => {
        throw error;
      },
    });
  };
  call(CALLS + 1);
  return took;
};

const latencies = (protocol: keyof typeof PROTOCOLS, placed: Topology, from?: string): readonly number[] => {
  const started = start(protocol, placed, from);
  const node = from ?? (placed.nodes.find((one) => one !== started.leader && placed.playing('proposer').includes(one)) as string);
  const took = submitSequentially(started, node);
  started.cluster.run(60 * CALLS);
  expect(took).toHaveLength(CALLS);
  return took;
};

const median = (of: readonly number[]): number => of.toSorted((a, b) => a - b)[Math.floor(of.length / 2)] as number;

describe(`with ${ONE_WAY_MS} ms from node to node, a command from a follower`, () => {
  const clusters = [
    [2, 'three nodes', colocated(['a', 'b', 'c'])],
    [4, 'five nodes', colocated(['a', 'b', 'c', 'd', 'e'])],
  ] as const;
  test.each(clusters)('takes two message delays in Fast Paxos and %i in Multi-Paxos, on %s', (delays, _, placed) => {
    const classic = median(latencies('multi-paxos', placed));
    const fast = median(latencies('fast-paxos', placed));
    expect(Math.round(classic / ONE_WAY_MS)).toBe(delays);
    expect(Math.round(fast / ONE_WAY_MS)).toBe(2);
    expect(fast / classic).toBeLessThanOrEqual(2.2 / delays);
  });

  // A learner must report the outcome, and only a node with a learner can draft a batch.
  describe.each([
    ['fast-paxos', 4],
    ['fast-paxos without drafts', 3],
  ] as const)('under %s, takes %i', (protocol, delays) => {
    test('from outside the group', () => {
      expect(Math.round(median(latencies(protocol, colocated(['a', 'b', 'c']), 'outside')) / ONE_WAY_MS)).toBe(delays);
    });

    test('from a member without a learner', () => {
      const voter = ['leader', 'acceptor', 'learner'];
      const placed = topology({ a: voter, b: voter, c: voter, p: ['proposer'] });
      expect(Math.round(median(latencies(protocol, placed, 'p')) / ONE_WAY_MS)).toBe(delays);
    });
  });

  test('takes two where acceptors, leaders and learners are on different nodes, and a learner is at the proposer', () => {
    const placed = topology({
      a: ['acceptor'],
      b: ['acceptor'],
      c: ['acceptor'],
      l: ['leader', 'learner'],
      p: ['proposer', 'learner'],
    });
    expect(Math.round(median(latencies('fast-paxos', placed, 'p')) / ONE_WAY_MS)).toBe(2);
  });

  // A loser is drafted again only after the winner's slot is executed, which takes one more delay.
  test.each([
    ['fast-paxos', 8],
    ['fast-paxos without drafts', 7],
  ] as const)('under %s, waits for no timer when two nodes keep proposing at the same moment', (protocol, maxDelays) => {
    const started = start(protocol, colocated(['a', 'b', 'c']));
    const [one, other] = ['a', 'b', 'c'].filter((node) => node !== started.leader).map((node) => submitSequentially(started, node));
    started.cluster.run(60 * CALLS);
    expect([one, other]).toEqual([expect.objectContaining({ length: CALLS }), expect.objectContaining({ length: CALLS })]);
    // Propose, vote, Accept, Accepted and the commit index, plus a preceding slot of the other proposer.
    expect(Math.round(Math.max(...(one as number[]), ...(other as number[])) / ONE_WAY_MS)).toBeLessThanOrEqual(maxDelays);
  });
});

test.each(['multi-paxos', 'fast-paxos'] as const)(
  'a responsive leader is not bypassed when replies take longer than the initial timeout: %s',
  (protocol) => {
    const started = start(protocol, colocated(['a', 'b', 'c']), undefined, 100);
    const events: string[] = [];
    for (const id of started.cluster.running) started.cluster.node(id).events$.subscribe(({ event }) => events.push(event));
    const calls = ['a', 'b', 'c'].map((node) => submitSequentially(started, node));
    started.cluster.run(10_000);
    for (const took of calls) expect(took.length).toBeGreaterThan(10);
    expect(events).not.toContain('served through another');
  },
);
