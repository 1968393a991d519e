import type { NodeEvent } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { hash32 } from '../../../../../packages/core/src/encoding/hash32.js';
import { Cluster, type Counters, counters, follow } from '../../../node/cluster.js';

/** Three nodes in virtual time, whose groups have nothing to do, since one of them was asked for something. */
const resting = () => {
  const cluster = new Cluster(undefined, 'messages');
  const others = new Map<string, Counters>();
  const led: { at: number; node: string }[] = [];
  const messages: string[] = [];
  const add = (self: string) => {
    const other = counters(self, 'others');
    others.set(self, other);
    const node = cluster.add(self, other);
    node.events$.subscribe(({ event, group }: NodeEvent) => {
      if (event === 'leading' && group === 'counters') led.push({ at: cluster.scheduler.now(), node: self });
    });
    node.trace$.subscribe(({ event, group, message }) => {
      if (event === 'deliver' && group === 'counters') messages.push((message as Message).kind);
    });
  };
  for (const self of cluster.topology.nodes) add(self);
  cluster.run(2000);
  const ask = (self: string, within = 50): number | undefined => {
    const answer = follow(cluster.client(self).submit$({ add: 1 }));
    cluster.run(within);
    return answer.value;
  };
  const askOther = (self: string) =>
    follow(
      cluster
        .node(self)
        .of(others.get(self) as Counters)
        .submit$({ add: 1 }),
    );
  ask(cluster.follower);
  cluster.run(5000);
  led.length = 0;
  messages.length = 0;
  const crash = (self: string): void => {
    follow(cluster.node(self).stop$());
    cluster.nodes.delete(self);
  };
  return { cluster, led, messages, add, ask, askOther, crash };
};

describe('a group that has nothing to do', () => {
  test('sends next to nothing, for hours, and keeps its leader', () => {
    const { cluster, led, messages } = resting();
    cluster.run(3_600_000);
    // 20 heartbeats a second would be 72,000, each with answers.
    expect(messages.length).toBeLessThan(6000);
    expect(led).toEqual([]);
  });

  test('wakes all its nodes in the same moments, one a second, though they started at different times', () => {
    const cluster = new Cluster(undefined, 'messages');
    let sent: number[] = [];
    for (const self of cluster.topology.nodes) {
      cluster.add(self).trace$.subscribe(({ event, message }) => {
        if (event === 'send' && (message as Message).kind === 'beat') sent.push(cluster.scheduler.now());
      });
      cluster.run(33);
    }
    cluster.run(10_000);
    sent = [];
    cluster.run(10_000);
    const moments = sent.filter((at, i) => i === 0 || at - (sent[i - 1] as number) > 5);
    expect(sent.length).toBeGreaterThan(50);
    expect(moments.length).toBeLessThan(12);
  });

  test.each(['leader', 'follower'] as const)('answers a command at its %s at once', (which) => {
    const { cluster, led, ask } = resting();
    expect(ask(cluster[which], 10)).toBe(2);
    expect(led).toEqual([]);
  });

  test('has another leader soon after the node of the last one died', () => {
    const { cluster, led, ask, crash } = resting();
    crash(cluster.leader);
    const died = cluster.scheduler.now();
    cluster.run(5000);
    expect(led).toHaveLength(1);
    expect((led[0]?.at ?? 0) - died).toBeLessThan(3000);
    expect(ask(cluster.leader)).toBe(2);
  });

  test.each([0, 100, 500, 900])('answers soon if it is asked %i ms after that', (ms) => {
    const { cluster, ask, crash } = resting();
    const { follower } = cluster;
    crash(cluster.leader);
    cluster.run(ms);
    expect(ask(follower, 700)).toBe(2);
  });

  test('has another leader as soon as ever if another group has something to do', () => {
    const { cluster, led, crash, askOther } = resting();
    const { follower } = cluster;
    const busy = (ms: number): void => {
      for (const end = cluster.scheduler.now() + ms; cluster.scheduler.now() < end; cluster.run(100)) askOther(follower);
    };
    busy(3000);
    crash(cluster.leader);
    const died = cluster.scheduler.now();
    busy(1000);
    expect(led).toHaveLength(1);
    expect((led[0]?.at ?? 0) - died).toBeLessThan(700);
  });

  test('keeps its leader if only one of two nodes learns that the third is active', () => {
    const { cluster, led, ask } = resting();
    const { leader, follower } = cluster;
    const other = cluster.topology.nodes.find((node) => node !== leader && node !== follower);
    for (const [from, to] of [
      [follower, other],
      [other, follower],
    ]) {
      const transport = cluster.network.find(from as string);
      if (transport === undefined) throw new Error('it is not there');
      const { send } = transport;
      transport.send = (node, frame) => (node === to && isPulse(frame)) || send.call(transport, node, frame);
    }
    cluster.run(10_000);
    for (let i = 2; i < 20; i++) {
      expect(ask(follower)).toBe(i);
      cluster.run(1500 + 100 * i);
    }
    expect(led).toEqual([]);
  });

  test('has a leader soon after the leader restarts before its absence is detected', () => {
    const { cluster, ask, crash, add } = resting();
    const { leader } = cluster;
    crash(leader);
    add(leader);
    cluster.run(1500);
    expect(ask(leader)).toBe(2);
  });

  test('continues without a node that is down, becomes quiescent, and readmits it under the same leader', () => {
    const { cluster, led, messages, ask, crash, add } = resting();
    const { follower } = cluster;
    crash(follower);
    expect(ask(cluster.leader)).toBe(2);
    cluster.run(5000);
    messages.length = 0;
    cluster.run(10_000);
    expect(messages.length).toBeLessThan(100);
    add(follower);
    cluster.run(2000);
    expect(cluster.node(follower).status().groups.counters).toMatchObject({ leader: cluster.leader, applied: expect.any(Number) });
    expect(ask(cluster.leader)).toBe(3);
    expect(led).toEqual([]);
  });

  test('keeps its leader though pulses are lost for a while', () => {
    const { cluster, led } = resting();
    const transport = cluster.network.find(cluster.leader);
    if (transport === undefined) throw new Error('it is not there');
    const { send } = transport;
    transport.send = (node, frame) => isPulse(frame) || send.call(transport, node, frame);
    cluster.run(20_000);
    transport.send = send;
    cluster.run(5000);
    expect(led).toEqual([]);
  });

  test('becomes quiescent again soon after a period in which all pulses were lost', () => {
    const { cluster, messages } = resting();
    const restored = cluster.topology.nodes.map((node) => {
      const transport = cluster.network.find(node);
      if (transport === undefined) throw new Error('it is not there');
      const { send } = transport;
      transport.send = (to, frame) => isPulse(frame) || send.call(transport, to, frame);
      return () => {
        transport.send = send;
      };
    });
    cluster.run(20_000);
    for (const restore of restored) restore();
    // Nodes that seemed to be away are sent a pulse every 5 s.
    cluster.run(6000);
    messages.length = 0;
    cluster.run(20_000);
    expect(messages.length).toBeLessThan(200);
  });

  test('does not rest while a node is there that sends no pulses, as of an older version', () => {
    const { cluster, led, messages } = resting();
    const transport = cluster.network.find(cluster.follower);
    if (transport === undefined) throw new Error('it is not there');
    const { send } = transport;
    transport.send = (node, frame) => isPulse(frame) || send.call(transport, node, frame);
    cluster.run(120_000);
    messages.length = 0;
    cluster.run(10_000);
    expect(messages.filter((kind) => kind === 'heartbeatTimer').length).toBeGreaterThan(150);
    expect(led).toEqual([]);
  });
});

/** Whether a frame carries a pulse. */
const isPulse = (frame: Uint8Array): boolean => {
  const group = new Uint8Array(4);
  new DataView(group.buffer).setUint32(0, hash32('@pulses pulses/2'));
  return frame.some((_, i) => group.every((byte, j) => frame[i + j] === byte));
};
