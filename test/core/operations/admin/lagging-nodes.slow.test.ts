import { describe, expect, test } from 'vitest';
import { whyNotReady } from '../../../../packages/operator/src/readiness.js';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** The number of slots that the node misses. Each holds one command. */
const MISSED_SLOTS = 300;
/** The size of a frame with a few slots. */
const SMALL_FRAME_BYTES = 1000;

/**
 * Creates three nodes, of which `late` was down while many slots were chosen. It is back and votes, but receives none of the missed
 * slots until `letThrough` is called.
 */
const oneFarBehind = () => {
  const cluster = new VirtualCluster({ parts: [counters] }).startAll();
  const leader = cluster.leader();
  const late = cluster.follower();
  const current = cluster.topology.nodes.find((node) => node !== leader && node !== late) as string;
  cluster.stop(late);
  const add = (self: string): number | undefined => {
    const answer = follow(cluster.node(self).of(counters).submit$({ add: 1 }));
    cluster.run(20);
    return answer.value;
  };
  for (let i = 0; i < MISSED_SLOTS; i++) add(leader);
  let isHeldBack = true;
  for (const node of [leader, current]) {
    const transport = cluster.memoryNetwork.find(node);
    if (transport === undefined) throw new Error('the node is not running');
    const { send } = transport;
    transport.send = (to, frame) => (isHeldBack && to === late && frame.length > SMALL_FRAME_BYTES) || send.call(transport, to, frame);
  }
  cluster.start(late);
  cluster.run(1000);
  const letThrough = (): void => {
    isHeldBack = false;
  };
  return { cluster, leader, late, current, add, letThrough };
};

describe('a node that lags far behind', () => {
  test('is reported as stalled if it executes nothing for seconds, until it executes again', () => {
    const { cluster, late, letThrough } = oneFarBehind();
    const cause = () => cluster.node(late).status().groups.counters?.verdict?.cause;
    expect(cause()).toBeUndefined();
    cluster.run(10_000);
    expect(cause()).toBe('REPLICA_STALLED');
    expect(whyNotReady(cluster.node(late).status())).toMatch(/this node is catching up/);
    letThrough();
    cluster.run(10_000);
    expect(cause()).toBeUndefined();
    expect(cluster.log.filter((line) => line.startsWith('group counters'))).toEqual([
      expect.stringMatching(/has been unavailable for 3 s: the replica has not executed slot \d+/),
      expect.stringContaining('is available again'),
    ]);
  });

  test('is not ready until it has caught up, however few entries that are', () => {
    const { cluster, late, current, add, letThrough } = oneFarBehind();
    expect(whyNotReady(cluster.node(late).status())).toMatch(
      /^group counters: this node is catching up: it must still execute at least \d+ slots? of the log$/,
    );
    expect(whyNotReady(cluster.node(current).status())).toBeUndefined();
    letThrough();
    const appliedAt = (node: string) => cluster.node(node).status().groups.counters?.applied;
    for (let i = 0; i < 200 && appliedAt(late) !== appliedAt(current); i++) cluster.run(10);
    expect(whyNotReady(cluster.node(late).status())).toMatch(/must keep up for a moment$/);
    cluster.run(2000);
    expect(whyNotReady(cluster.node(late).status())).toBeUndefined();
    // A pause between two commands is no lag.
    add(current);
    cluster.run(1500);
    add(current);
    expect(whyNotReady(cluster.node(late).status())).toBeUndefined();
  });

  test('is refused the leadership with an error that states its lag, while other calls are served', async () => {
    const { cluster, leader, late, add } = oneFarBehind();
    const transferred = expect(cluster.node(leader).transferLeadership({ to: late })).rejects.toMatchObject({
      code: 'NO_SUCCESSOR',
      message: expect.stringMatching(
        new RegExp(`^node ${leader} remains the leader of group counters: ${late} lacks \\d{3} slots of the log`),
      ),
    });
    for (let i = 1; i <= 250; i++) expect(add(leader)).toBe(MISSED_SLOTS + i);
    await transferred;
    expect(cluster.leader()).toBe(leader);
  });

  test('completes a pending leadership transfer as soon as it has caught up', async () => {
    const { cluster, leader, late, add, letThrough } = oneFarBehind();
    const transferred = cluster.node(leader).transferLeadership({ to: late });
    for (let i = 1; i <= 50; i++) expect(add(leader)).toBe(MISSED_SLOTS + i);
    expect(cluster.leader()).toBe(leader);
    letThrough();
    cluster.run(2000);
    expect(await transferred).toEqual(new Map([['counters', late]]));
    expect(add(leader)).toBe(MISSED_SLOTS + 51);
  });

  test('is not chosen as the successor if another node is up to date', async () => {
    const { cluster, leader, late, current, add } = oneFarBehind();
    const transferred = cluster.node(leader).transferLeadership();
    cluster.run(100);
    expect(await transferred).toEqual(new Map([['counters', current]]));
    // The first leader is drained, so it is chosen only once the other has failed to catch up.
    const back = cluster.node(current).transferLeadership();
    cluster.run(4500);
    expect(await back).toEqual(new Map([['counters', leader]]));
    expect(cluster.node(late).status().groups.counters?.leader).toBe(leader);
    expect(add(current)).toBe(MISSED_SLOTS + 1);
  });
});
