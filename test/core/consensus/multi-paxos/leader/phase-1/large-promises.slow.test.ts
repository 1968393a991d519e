import { multiPaxos, type Node, topology } from '@synod/core';
import { always, calm } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { costlyCounter, LoadedCluster } from '../../../../../support/loaded-cluster.js';

const REPLICA = ['proposer', 'leader', 'acceptor', 'learner'] as const;
const WITNESS = ['acceptor'] as const;
const TWO_REPLICAS = { a: REPLICA, b: REPLICA, c: WITNESS };
/** The slowest link that the manual allows. */
const MBIT_PER_SECOND = 5;
const transferMs = (bytes: number): number => bytes / (125 * MBIT_PER_SECOND);

interface Scenario {
  readonly roles?: Parameters<typeof topology>[0];
  readonly protocol?: typeof multiPaxos | typeof fastPaxos;
  /** The nodes that miss the writes. */
  readonly lagging?: readonly string[];
  /** The nodes that fail after the writes. */
  readonly lost?: readonly string[];
  readonly writes?: number;
  readonly writeBytes?: number;
  readonly overtaking?: boolean;
}

/** Returns a cluster whose lagging nodes have just restarted, on slow links. */
const failOver = async (scenario: Scenario = {}) => {
  const { roles = TWO_REPLICAS, protocol = multiPaxos, lagging = ['b'], lost = ['a'], writes = 30, writeBytes = 100_000 } = scenario;
  const part = costlyCounter(() => {}, protocol());
  const cluster = new LoadedCluster({ topology: topology(roles), part: () => part, clients: 0, network: { ...calm, delay: always(10) } });
  const add = (node: Node, payload = new Uint8Array(1)) => node.of(part).add({ costMs: 0, payload }, { deadline: 120_000 });
  cluster.crash(...lagging);
  for (let i = 0; i < writes; i++) await cluster.settle(add(cluster.node('a'), new Uint8Array(writeBytes)));
  cluster.run(1000).crash(...lost);
  cluster.network.bandwidthOf = () => ({ mbitPerSecond: MBIT_PER_SECOND, overtaking: scenario.overtaking ?? false });
  for (const id of lagging) cluster.start(id);
  const since = cluster.now;
  let sentBefore = cluster.network.sentBytes;
  let hasCampaigned = false;
  return {
    cluster,
    bytes: writes * writeBytes,
    /** Runs until a node leads, and returns the time since the restart, and the traffic from its first phase 1 to its first proposals. */
    elect: () => {
      let sentBytes = 0;
      cluster.runUntil(
        () => {
          const statuses = cluster.running.map((id) => ({ id, ...Object.values(cluster.node(id).status().groups)[0] }));
          const hasLeader = statuses.some(({ id, leader }) => leader === id);
          // Until its election timer fires, a lagging replica fetches entries too. Their number depends on that timer's jitter.
          hasCampaigned ||= statuses.some((status) => 'phase' in status && status.phase === 'scouting');
          if (!hasCampaigned) sentBefore = cluster.network.sentBytes;
          if (!hasLeader) sentBytes = cluster.network.sentBytes - sentBefore;
          return hasLeader;
        },
        60_000,
        50,
      );
      return { ms: cluster.now - since, sentBytes };
    },
    expectService: async () => expect(await cluster.settle(add(cluster.node('b')))).toBe(writes + 1),
  };
};

describe('the only possible leader lags by megabytes', () => {
  test.each<[string, Scenario]>([
    ['a link that keeps its order', {}],
    ['a link on which small frames overtake', { overtaking: true, writes: 15, writeBytes: 200_000 }],
    ['a link that needs several election timeouts for one entry', { writes: 4, writeBytes: 1_000_000 }],
    ['a link of Fast Paxos', { protocol: fastPaxos }],
  ])('and fetches the promise once over %s', async (_, scenario) => {
    const { bytes, elect, expectService } = await failOver(scenario);
    const { ms, sentBytes } = elect();
    expect(ms).toBeLessThan(transferMs(bytes) + 1500);
    expect(sentBytes).toBeGreaterThan(0.5 * bytes);
    expect(sentBytes).toBeLessThan(1.1 * bytes);
    await expectService();
  });

  test('and requests a lost window again', async () => {
    const { cluster, bytes, elect, expectService } = await failOver();
    cluster.run(2000).network.cut('c', 'b');
    cluster.run(400).network.heal();
    expect(elect().ms).toBeLessThan(2 * transferMs(bytes) + 1500);
    await expectService();
  });

  test('and campaigns again if the acceptor restarts during the transfer', async () => {
    const { cluster, bytes, elect, expectService } = await failOver();
    cluster.run(2000).restart('c');
    expect(elect().ms).toBeLessThan(2000 + transferMs(bytes) + 3000);
    await expectService();
  });
});

describe('a replica that lags by megabytes', () => {
  test.each([
    ['Multi-Paxos', multiPaxos],
    ['Fast Paxos', fastPaxos],
  ])('catches up on a slow link, and leaves the election to a replica that has the log: %s', async (_, protocol) => {
    const roles = { a: REPLICA, b: REPLICA, c: REPLICA };
    const { cluster, bytes, expectService } = await failOver({ roles, protocol, writes: 15, writeBytes: 200_000 });
    const since = cluster.now;
    await expectService();
    expect(cluster.now - since).toBeLessThan(transferMs(bytes) + 2000);
    expect(cluster.leader()).toBe('c');
  });
});

describe('a candidate that fetches a large promise', () => {
  test('is not displaced by a rival that lags as much', async () => {
    const roles = { ...TWO_REPLICAS, d: REPLICA, e: WITNESS };
    const { bytes, elect, expectService } = await failOver({ roles, lagging: ['b', 'd'], lost: ['a', 'e'], writes: 60 });
    expect(elect().ms).toBeLessThan(transferMs(bytes) + 1500);
    await expectService();
  });

  test('does not delay a rival that has the log', async () => {
    const { cluster, elect } = await failOver({ writes: 100 });
    cluster.run(1500).start('a');
    // The rival must get its second promise from the witness.
    cluster.network.partition(['a'], ['b']);
    expect(elect().ms).toBeLessThan(1500 + 2000);
    expect(cluster.leader()).toBe('a');
  });
});

test('a promise that exceeds the send queue of the transport arrives', async () => {
  const { cluster, elect, expectService } = await failOver({ writes: 80, writeBytes: 1_000_000 });
  cluster.network.bandwidthOf = () => ({ mbitPerSecond: 1000, overtaking: false });
  expect(elect().ms).toBeLessThan(3000);
  await expectService();
});
