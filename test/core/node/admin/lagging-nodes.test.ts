import { describe, expect, test } from 'vitest';
import { whyNotReady } from '../../../../packages/operator/src/readiness.js';
import { Cluster, follow } from '../cluster.js';

/** Slots that the node lacks. Each holds one command. */
const LACKS = 300;
/** Bytes of a frame that holds a few of them. */
const FEW = 1000;

/**
 * Creates three nodes, of which `late` was down while many slots were chosen. It is back and votes, but receives none of the missed
 * slots until `letThrough` is called.
 */
const oneFarBehind = () => {
  const cluster = Cluster.of();
  const { leader, follower: late } = cluster;
  const current = cluster.topology.nodes.find((node) => node !== leader && node !== late) as string;
  follow(cluster.node(late).stop$());
  const add = (self: string): number | undefined => {
    const answer = follow(cluster.client(self).submit$({ add: 1 }));
    cluster.run(20);
    return answer.value;
  };
  for (let i = 0; i < LACKS; i++) add(leader);
  let isHeldBack = true;
  for (const node of [leader, current]) {
    const transport = cluster.network.find(node);
    if (transport === undefined) throw new Error('it is not there');
    const { send } = transport;
    transport.send = (to, frame) => (isHeldBack && to === late && frame.length > FEW) || send.call(transport, to, frame);
  }
  cluster.add(late);
  cluster.run(1000);
  const letThrough = (): void => {
    isHeldBack = false;
  };
  return { cluster, leader, late, current, add, letThrough };
};

describe('a node that lacks much of the log', () => {
  test('is not ready until it has caught up, however few entries that are', () => {
    const { cluster, late, current, add, letThrough } = oneFarBehind();
    expect(whyNotReady(cluster.node(late).status())).toMatch(/^group counters: this node is catching up: it lacks \d+ slots of the log$/);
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
    const handed = expect(cluster.node(leader).transferLeadership({ to: late })).rejects.toMatchObject({
      code: 'NO_SUCCESSOR',
      message: expect.stringMatching(
        new RegExp(`^node ${leader} remains the leader of group counters: ${late} lacks \\d{3} slots of the log`),
      ),
    });
    for (let i = 1; i <= 250; i++) expect(add(leader)).toBe(LACKS + i);
    await handed;
    expect(cluster.leader).toBe(leader);
  });

  test('gets the lead that it was to have as soon as it has caught up', async () => {
    const { cluster, leader, late, add, letThrough } = oneFarBehind();
    const handed = cluster.node(leader).transferLeadership({ to: late });
    for (let i = 1; i <= 50; i++) expect(add(leader)).toBe(LACKS + i);
    expect(cluster.leader).toBe(leader);
    letThrough();
    cluster.run(2000);
    expect(await handed).toEqual(new Map([['counters', late]]));
    expect(add(leader)).toBe(LACKS + 51);
  });

  test('is passed over when any other node may have the lead', async () => {
    const { cluster, leader, late, current, add } = oneFarBehind();
    const handed = cluster.node(leader).transferLeadership();
    cluster.run(100);
    expect(await handed).toEqual(new Map([['counters', current]]));
    const back = cluster.node(current).transferLeadership();
    cluster.run(100);
    expect(await back).toEqual(new Map([['counters', leader]]));
    expect(cluster.node(late).status().groups.counters?.leader).toBe(leader);
    expect(add(current)).toBe(LACKS + 1);
  });
});
