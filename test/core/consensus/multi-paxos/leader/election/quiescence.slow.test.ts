import { decorate, group, multiPaxos, type NodeEvent, TRACING, topology } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import { election } from '@synod/core/multi-paxos';
import { filter } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { hash32 } from '../../../../../../packages/core/src/encoding/hash32.js';
import { fastPaxos } from '../../../../../simulator/src/fixed-limit-fast-paxos.js';
import { counter, counters } from '../../../../../support/counters.js';
import { follow } from '../../../../../support/follow.js';
import { part } from '../../../../../support/part.js';
import { VirtualCluster } from '../../../../../support/virtual-cluster.js';

const others = group('others', multiPaxos(), counter);
const tracingMessages = part(({ bind }) => void bind(TRACING).toConstantValue('messages'));

/** Returns three nodes whose groups have become quiescent after one command. */
const quiescent = () => {
  const cluster = new VirtualCluster({ parts: [counters, others, tracingMessages] });
  const elections: { at: number; node: string }[] = [];
  const messages: string[] = [];
  const add = (self: string) => {
    const node = cluster.start(self);
    node.events$.subscribe(({ event, group }: NodeEvent) => {
      if (event === 'leading' && group === 'counters') elections.push({ at: cluster.scheduler.now(), node: self });
    });
    node.trace$.subscribe(({ event, group, message }) => {
      if (event === 'deliver' && group === 'counters') messages.push((message as Message).kind);
    });
  };
  for (const self of cluster.topology.nodes) add(self);
  cluster.run(2000);
  const ask = (self: string, within = 50): number | undefined => {
    const answer = follow(cluster.node(self).of(counters).submit$({ add: 1 }));
    cluster.run(within);
    return answer.value;
  };
  const askOther = (self: string) => follow(cluster.node(self).of(others).submit$({ add: 1 }));
  ask(cluster.follower());
  cluster.run(5000);
  elections.length = 0;
  messages.length = 0;
  return { cluster, elections, messages, add, ask, askOther };
};

describe('an idle group', () => {
  test('sends almost no messages for an hour, and keeps its leader', () => {
    const { cluster, elections, messages } = quiescent();
    cluster.run(3_600_000);
    // 20 heartbeats a second would be 72,000, each with answers.
    expect(messages.length).toBeLessThan(6000);
    expect(elections).toEqual([]);
  });

  test('aligns the heartbeats of its nodes to one moment per second, although they started at different times', () => {
    const cluster = new VirtualCluster({ parts: [counters, tracingMessages] });
    let sent: number[] = [];
    for (const self of cluster.topology.nodes) {
      cluster.start(self).trace$.subscribe(({ event, message }) => {
        if (event === 'send' && (message as Message).kind === 'nodeHeartbeat') sent.push(cluster.scheduler.now());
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
    const { cluster, elections, ask } = quiescent();
    expect(ask(cluster[which](), 10)).toBe(2);
    expect(elections).toEqual([]);
  });

  test('elects another leader soon after the leader crashes', () => {
    const { cluster, elections, ask } = quiescent();
    cluster.crash(cluster.leader());
    const died = cluster.scheduler.now();
    cluster.run(5000);
    expect(elections).toHaveLength(1);
    expect((elections[0]?.at ?? 0) - died).toBeLessThan(3000);
    expect(ask(cluster.leader())).toBe(2);
  });

  test.each([0, 100, 500, 900])('completes a command promptly that is submitted %i ms after the leader crashes', (ms) => {
    const { cluster, ask } = quiescent();
    const follower = cluster.follower();
    cluster.crash(cluster.leader());
    cluster.run(ms);
    expect(ask(follower, 700)).toBe(2);
  });

  test('elects another leader for a command if its leader has left office unnoticed, on a node that stays up', () => {
    let former: string | undefined;
    const resigning = decorate(
      'leader',
      (actor) => (mailbox$, context) => actor(mailbox$.pipe(filter(() => context.self.node !== former)), context),
    );
    const cluster = new VirtualCluster({ parts: [counters, resigning] }).startAll().run(7000);
    const follower = cluster.follower();
    former = cluster.leader();
    const answer = follow(cluster.node(follower).of(counters).submit$({ add: 3 }));
    cluster.run(2000);
    expect(answer.value).toBe(3);
  });

  test('elects another leader within the usual timeout if another group is busy', () => {
    const { cluster, elections, askOther } = quiescent();
    const follower = cluster.follower();
    const busy = (ms: number): void => {
      for (const end = cluster.scheduler.now() + ms; cluster.scheduler.now() < end; cluster.run(100)) askOther(follower);
    };
    busy(3000);
    cluster.crash(cluster.leader());
    const died = cluster.scheduler.now();
    busy(1000);
    expect(elections).toHaveLength(1);
    expect((elections[0]?.at ?? 0) - died).toBeLessThan(700);
  });

  test('keeps its leader if only one of two nodes learns that the third is active', () => {
    const { cluster, elections, ask } = quiescent();
    const [leader, follower] = [cluster.leader(), cluster.follower()];
    const other = cluster.topology.nodes.find((node) => node !== leader && node !== follower);
    for (const [from, to] of [
      [follower, other],
      [other, follower],
    ])
      dropHeartbeats(cluster, from as string, to);
    cluster.run(10_000);
    for (let i = 2; i < 20; i++) {
      expect(ask(follower)).toBe(i);
      cluster.run(1500 + 100 * i);
    }
    expect(elections).toEqual([]);
  });

  test('has a leader soon after the leader restarts before its absence is detected', () => {
    const { cluster, ask, add } = quiescent();
    const leader = cluster.leader();
    cluster.crash(leader);
    add(leader);
    cluster.run(1500);
    expect(ask(leader)).toBe(2);
  });

  test('announces its leader to a restarted node that may not lead', () => {
    const listed = group(
      'counters',
      multiPaxos(),
      counter,
      election(() => ['b']),
    );
    const cluster = new VirtualCluster({ parts: [listed] }).startAll().run(3000).crash('c');
    expect(cluster.outcome(cluster.node('a').of(listed).submit$({ add: 3 }))).toBe(3);
    cluster.run(1500).start('c');
    const { applied } = cluster.node('b').status().groups.counters!;
    expect(cluster.run(5000).node('c').status().groups.counters).toMatchObject({ leader: 'b', applied, verdict: { writes: true } });
  });

  test('continues without a node that is down, becomes quiescent, and readmits it under the same leader', () => {
    const { cluster, elections, messages, ask, add } = quiescent();
    const follower = cluster.follower();
    cluster.crash(follower);
    expect(ask(cluster.leader())).toBe(2);
    cluster.run(5000);
    messages.length = 0;
    cluster.run(10_000);
    expect(messages.length).toBeLessThan(100);
    add(follower);
    cluster.run(2000);
    expect(cluster.node(follower).status().groups.counters).toMatchObject({ leader: cluster.leader(), applied: expect.any(Number) });
    expect(ask(cluster.leader())).toBe(3);
    expect(elections).toEqual([]);
  });

  test('keeps its leader while node heartbeats are lost', () => {
    const { cluster, elections } = quiescent();
    const restore = dropHeartbeats(cluster, cluster.leader());
    cluster.run(20_000);
    restore();
    cluster.run(5000);
    expect(elections).toEqual([]);
  });

  test('becomes quiescent again soon after a period in which all node heartbeats were lost', () => {
    const { cluster, messages } = quiescent();
    const restored = cluster.topology.nodes.map((node) => dropHeartbeats(cluster, node));
    cluster.run(20_000);
    for (const restore of restored) restore();
    // Nodes that appear to be down are sent a heartbeat every 5 s.
    cluster.run(6000);
    messages.length = 0;
    cluster.run(20_000);
    expect(messages.length).toBeLessThan(200);
  });

  test('does not become quiescent while a running node sends no node heartbeats, as in an older release', () => {
    const { cluster, elections, messages } = quiescent();
    dropHeartbeats(cluster, cluster.follower());
    cluster.run(120_000);
    messages.length = 0;
    cluster.run(10_000);
    expect(messages.filter((kind) => kind === 'heartbeatTimer').length).toBeGreaterThan(150);
    expect(elections).toEqual([]);
  });
});

describe.each([
  ['follower', multiPaxos()],
  ['read replica', multiPaxos()],
  ['read replica under Fast Paxos', fastPaxos()],
] as const)('an idle %s catches up within seconds', (kind, protocol) => {
  const idleCluster = (offsetMs: number) => {
    const log = group('log', protocol, counter);
    const placed = topology({ a: ['*'], b: ['*'], c: ['*'], r: ['proposer', 'learner'] });
    const cluster = new VirtualCluster({ topology: placed, parts: [log] }).startAll();
    const write = (): unknown => cluster.outcome(cluster.node(cluster.leader()).of(log).submit$({ add: 1 }));
    write();
    cluster.run(50_000 + offsetMs);
    const replica = kind === 'follower' ? cluster.follower() : 'r';
    const appliedOn = (node: string): number => cluster.node(node).status().groups.log?.applied as number;
    return { cluster, write, replica, lag: () => appliedOn(cluster.leader()) - appliedOn(replica) };
  };

  test('if it was cut off for 700 ms', () => {
    for (const offsetMs of [0, 250, 500, 750]) {
      const { cluster, write, replica, lag } = idleCluster(offsetMs);
      const reconnect = cluster.isolate(replica);
      write();
      cluster.run(700);
      expect(lag()).toBeGreaterThan(0);
      reconnect();
      cluster.run(3000);
      expect(lag()).toBe(0);
    }
  });

  test('if it receives nothing while its node stays alive', () => {
    const { cluster, write, replica, lag } = idleCluster(0);
    const transport = cluster.memoryNetwork.find(cluster.leader())!;
    const { send } = transport;
    // An idle node sends only node heartbeats. A longer frame would also carry messages of the group.
    let heartbeatBytes: number | undefined;
    transport.send = (node, frame) => {
      if (node !== replica) return send.call(transport, node, frame);
      heartbeatBytes ??= frame.length;
      return frame.length > heartbeatBytes || !isNodeHeartbeat(frame) || send.call(transport, node, frame);
    };
    cluster.run(2000);
    write();
    cluster.run(2000);
    transport.send = send;
    cluster.run(2000);
    expect(lag()).toBe(0);
  });
});

/** Drops the node heartbeats from one node to another (default: all). Returns a function that undoes this. */
const dropHeartbeats = (cluster: VirtualCluster, from: string, to?: string): (() => void) => {
  const transport = cluster.memoryNetwork.find(from);
  if (transport === undefined) throw new Error(`${from} is not running`);
  const { send } = transport;
  transport.send = (node, frame) => (node === (to ?? node) && isNodeHeartbeat(frame)) || send.call(transport, node, frame);
  return () => {
    transport.send = send;
  };
};

/** Returns whether a frame carries a node heartbeat. */
const isNodeHeartbeat = (frame: Uint8Array): boolean => {
  const group = new Uint8Array(4);
  new DataView(group.buffer).setUint32(0, hash32('@pulses pulses/2'));
  return frame.some((_, i) => group.every((byte, j) => frame[i + j] === byte));
};
