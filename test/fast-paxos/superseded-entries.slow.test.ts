import { type Group, group, multiPaxos, type Part, state } from '@synod/core';
import { expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { follow } from '../support/follow.js';
import { settingsFor } from '../support/legacy-format.js';
import { EPOCH_MS, VirtualCluster } from '../support/virtual-cluster.js';

const NODES = ['a', 'b', 'c'];
const counter = state({ initial: { count: 0 }, apply: (value, by: number) => (value.count += by), read: (value, _: null) => value.count });

type Delay = (from: string, to: string) => number;

/** A cluster whose frames are late by `delay`, in ms. An infinite delay drops them. */
class DelayedCluster extends VirtualCluster {
  delay: Delay = () => 0;

  constructor(...parts: readonly Part[]) {
    super({ parts });
    const join = this.memoryNetwork.join.bind(this.memoryNetwork);
    this.memoryNetwork.join = (address, transport) => {
      const receive = transport.receive.bind(transport);
      transport.receive = (frame, sender) => {
        const delay = (): number => this.delay(sender.self, transport.self);
        if (delay() === 0) return receive(frame, sender);
        if (Number.isFinite(delay())) this.scheduler.schedule(() => Number.isFinite(delay()) && receive(frame, sender), delay());
        return true;
      };
      join(address, transport);
    };
  }

  dropFramesOf(node: string): void {
    this.delay = (from, to) => (from === node || to === node ? Number.POSITIVE_INFINITY : 0);
  }
}

/**
 * The first leader's frames become seconds late, so the second leader starts behind. The third finds the first one's unchosen entries. Returns how
 * far log time advances in the first 1.5 s of the third leader, and in the 2 s after that.
 */
const underThirdLeader = (protocol: ReturnType<typeof multiPaxos>, commandsOfSecond: number): readonly [number, number] => {
  const log: Group<{ submit$: (by: number, options: object) => Parameters<typeof follow>[0] }> = group('log', protocol, counter);
  const cluster = new DelayedCluster(log).startAll();
  const status = (node: string) => cluster.node(node).status().groups.log;
  const submit = (node: string, count: number, intervalMs: number): number => {
    for (let i = 0; i < count; i++) {
      follow(cluster.node(node).of(log).submit$(1, { deadline: 60_000 }));
      cluster.run(intervalMs);
    }
    return Number(status(node)?.logTime);
  };
  cluster.run(3000);
  submit('a', 1, 100);
  const first = status('a')?.leader as string;
  const [one, other] = NODES.filter((node) => node !== first) as [string, string];
  const since = cluster.scheduler.now();
  cluster.delay = (from) => (from === first ? (cluster.scheduler.now() - since) / 5 : 0);
  submit(first, 200, 200);
  cluster.dropFramesOf(first);
  cluster.run(1200);
  submit(one, commandsOfSecond, 20);
  const before = submit(one, 1, 100);
  expect(EPOCH_MS + cluster.scheduler.now() - before).toBeGreaterThan(4000);
  const second = status(one)?.leader as string;
  cluster.dropFramesOf(second);
  const survivor = second === one ? other : one;
  const after = submit(survivor, 3, 500);
  return [after - before, submit(survivor, 4, 500) - after];
};

const PROTOCOLS = [
  ['Multi-Paxos', multiPaxos(), 1],
  ['Multi-Paxos whose second barrier is truncated', multiPaxos({ snapshot: { slots: 10 }, tail: 10 }), 25],
  ['Fast Paxos with an open ballot', fastPaxos({ fast: { timeout: 60_000 } }), 1],
] as const;

test.each(PROTOCOLS)('log time neither jumps to the entries of a deposed leader nor stalls, in %s', (_, protocol, commands) => {
  const [first, later] = underThirdLeader(protocol, commands);
  expect(first).toBeLessThan(2500);
  expect(later).toBeGreaterThan(1000);
});

test('in format 7 log time jumps to these entries, as that format replays, and then keeps running', () => {
  const [first, later] = underThirdLeader(multiPaxos(settingsFor(7)), 1);
  expect(first).toBeGreaterThan(4000);
  expect(later).toBeGreaterThan(1000);
});
