import { colocated, createNode, group, type ReplicatedClient, state } from '@synod/core';
import { always, calm, type Host, quickDisk, SeededRandom, simulated, World } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';
import { RecoveryTimers } from '../../packages/epaxos/src/acceptor/recovery-timers.js';
import type { Command } from '../../packages/epaxos/src/command.js';
import type { ForwardCommand, ForwardHelloReply } from '../../packages/epaxos/src/messages.js';
import { Schedule } from './schedule.js';

const NODES = ['a', 'b', 'c'];

/** A counter cluster whose disks take `sync` ms to sync, with `callers` concurrent callers at each node. */
const counting = (seed: number, sync: number, callers: number) => {
  const cluster = colocated(NODES);
  const served = group(
    'counter',
    epaxos(state({ initial: { count: 0 }, apply: (all, by: number) => (all.count += by), read: (all) => all.count }), undefined, {}),
  );
  const world: World = new World({
    seed,
    nodes: NODES,
    cluster,
    network: { ...calm, delay: always(1) },
    disk: { ...quickDisk, sync: always(sync) },
    create: (parts) =>
      createNode({ self: parts.id, cluster }, simulated(parts), logStorage({ disk: parts.disk, segmentBytes: 2 ** 20 }), served),
  });
  world.boot();
  world.runUntil(() => NODES.every((id) => world.host(id).running), 5000);
  world.runFor(1000);
  const clientAt = ({ node }: Host): ReplicatedClient<number, number, unknown, number> => node!.of(served);
  const call = (id: string): void => {
    const host = world.host(id);
    if (host.running)
      clientAt(host)
        .submit$(1)
        .subscribe({ next: () => call(id), error: () => {} });
  };
  // Stagger the callers, so that their commands are not batched.
  for (const id of NODES) for (let i = 0; i < callers; i++) world.scheduler.schedule(() => call(id), 3 * i);
  /** Submits a command at the node and returns its latency in ms. */
  const wait = (id: string): number => {
    const begun = world.now();
    let ended = Number.POSITIVE_INFINITY;
    clientAt(world.host(id))
      .submit$(1, { deadline: 60_000 })
      .subscribe(() => (ended = world.now()));
    world.runUntil(() => ended < Number.POSITIVE_INFINITY, 60_000);
    return ended - begun;
  };
  /** Starts a caller that submits a new command after each reply or one-second timeout. */
  const keepSubmitting = (id: string): void => {
    const again = (): void => void world.scheduler.schedule(() => keepSubmitting(id), 10);
    clientAt(world.host(id)).submit$(1, { deadline: 1000 }).subscribe({ next: again, error: again });
  };
  return { world, wait, keepSubmitting };
};

test('after all nodes were killed under load, commands are executed again at once', () => {
  const waits = [2, 3, 4].map((seed) => {
    const { world, wait } = counting(seed, 3, 4);
    world.runFor(200 + seed);
    for (const id of NODES) world.crash(id, 'kill');
    world.boot();
    world.runUntil(() => NODES.every((id) => world.host(id).running), 5000);
    return wait('a');
  });
  expect(Math.max(...waits)).toBeLessThan(500);
});

test('a node that crashes with a hundred commands in flight delays the others once, not once per batch', () => {
  const waits = [1, 2, 3].map((seed) => {
    const { world, wait } = counting(seed, 100, 150);
    world.runFor(330 + 30 * seed);
    world.crash('a', 'kill');
    return wait('b');
  });
  expect(Math.max(...waits)).toBeLessThan(2500);
});

test('a node that can send but not receive delays the others only briefly, although it keeps submitting', () => {
  const { world, wait, keepSubmitting } = counting(1, 1, 0);
  const reconnect = world.network.sever([
    ['a', 'c'],
    ['b', 'c'],
  ]);
  keepSubmitting('c');
  world.runFor(100);
  // The others wait for the recovery timeout before they take over the instances of c.
  expect(wait('a')).toBeLessThan(1500);
  const waits = Array.from({ length: 100 }, () => {
    world.runFor(100);
    return wait('a');
  });
  expect(Math.max(...waits)).toBeLessThan(50);
  reconnect();
  world.runFor(500);
  expect(wait('c')).toBeLessThan(50);
});

test('a node continues its own commands, however long the others take to answer', () => {
  const s = new Schedule('A,B,C').submit('A', 'x').expireRecoveryTimer('A').expireRecoveryTimer('A').deliverAll();
  expect(s.picks).toEqual([]);
  expect(s.executed.get('A')).toEqual(['x']);
});

test('a node recovers an instance again after another node preempted it and abandoned the recovery', () => {
  const s = new Schedule('A,B,C').submit('A', 'x');
  s.deliver('preAccept', 'A', 'B');
  s.lose().expireRecoveryTimer('B').ask('prepare', 'B', 'A').lose().expireRecoveryTimer('A').deliverAll();
  expect(s.executed.get('A')).toEqual(['x']);
});

test('the backoff between failed recoveries of an instance is at most eight times the timeout', () => {
  const patience = new RecoveryTimers(500, new SeededRandom(1));
  let [last, longest] = [0, 0];
  for (let now = 0; now < 300_000; now += 10) {
    if (!patience.checkExpired(7, now)) continue;
    longest = Math.max(longest, now - last);
    last = now;
  }
  expect(longest).toBeGreaterThan(1500);
  expect(longest).toBeLessThanOrEqual(8 * 500 + 10);
});

test('an isolated node limits its open instances, however many of its own or forwarded calls time out', () => {
  // C has lost its data, so it forwards its commands.
  const s = new Schedule('A,B,C', { callers: 5, timeout: 1e12 }).restart('C', 'lost').deliverAll();
  for (const node of ['A', 'C'])
    for (let i = 0; i < 10; i++) {
      s.read(node, () => {}, ['one', 'other']);
      for (let envelope = s.wire.shift(); envelope !== undefined; envelope = s.wire.shift())
        if (envelope.from.node !== 'B' && envelope.to.node !== 'B') s.deliverEnvelope(envelope);
      s.now += 2e9;
      s.fire(node, 'tooLate', 'leader').fire(node, 'resend', 'leader');
    }
  s.fire('A', 'resend', 'leader');
  expect(s.gauges('A', 'leader').open).toBe(5);
});

test('a node stops resending an expired read, and still resends other reads', () => {
  const s = new Schedule('A,B,C').read('A', () => {}).lose();
  s.now += 2e9;
  s.fire('A', 'tooLate', 'leader').fire('A', 'resend', 'leader');
  expect(s.onWire()).toEqual([]);
  s.read('A', () => {})
    .lose()
    .fire('A', 'resend', 'leader');
  expect(s.onWire()).toContain('A→B.acceptor survey');
});

test('a node resends a forwarded read until it is answered', () => {
  const s = new Schedule('A,B,C').sendBetween('C', 'A', 'leader', { kind: 'greet' });
  const [greeted] = s.take(({ message }) => message.kind === 'greeted').map(({ message }) => message as ForwardHelloReply);
  const { incarnation, forwarderId } = greeted as ForwardHelloReply;
  const command: Command = { type: 'read', classes: [1], incarnation: 7, call: 8, time: 0, payloads: [new Uint8Array(0)] };
  s.sendBetween<ForwardCommand>('C', 'A', 'leader', { kind: 'carry', incarnation, forwarderId, floor: 8, command })
    .lose()
    .fire('A', 'resend', 'leader');
  expect(s.onWire()).toContain('A→B.acceptor survey');
});
