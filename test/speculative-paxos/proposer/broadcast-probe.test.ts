import { colocated } from '@synod/core';
import type { Transport } from '@synod/core/transport';
import { TRANSPORT } from '@synod/core/transport';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { part } from '../../support/part.js';
import { totals } from '../../support/totals.js';
import { ONE_WAY_MS, TotalsCluster } from '../../support/totals-group-cluster.js';

const NODES = ['a', 'b', 'c'];

/** Hides a transport's broadcast support, as on a node that runs an older version. */
const withoutBroadcast = (transport: Transport): Transport => ({
  inbound$: transport.inbound$,
  status$: transport.status$,
  capabilities: transport.capabilities,
  isLocal: true,
  start: () => transport.start(),
  send: (node, frame) => transport.send(node, frame),
  stop: () => transport.stop(),
  unwrap: () => transport.unwrap(),
});

/** A cluster with a broker. The nodes in `old` do not receive its broadcasts. */
class Cluster extends TotalsCluster {
  constructor(readonly old: Set<string>) {
    super(speculativePaxos(totals), colocated(NODES), {
      broker: true,
      parts: (id) =>
        old.has(id)
          ? [part(({ bind }) => void bind(TRANSPORT).toConstantValue(withoutBroadcast(this.network.transport(id, this.scheduler.child()))))]
          : [],
    });
  }

  /** Submits a command at each node in turn, and returns the message delays that each took. */
  get delays(): readonly number[] {
    return NODES.map((node) => {
      const begun = this.scheduler.now();
      const call = this.add(node, 'x');
      this.runUntil(() => call.value !== undefined, 5000, 1);
      return Math.round((this.scheduler.now() - begun) / ONE_WAY_MS);
    });
  }

  /** How many commands each node has executed. */
  get executed(): readonly unknown[] {
    return NODES.map((node) => this.status(node)?.executed);
  }
}

test('once all nodes receive broadcasts, commands go through the broker and take two message delays', () => {
  const cluster = new Cluster(new Set()).startAll();
  expect(cluster.delays).toEqual([4, 4, 4]);
  expect(cluster.delays).toEqual([2, 2, 2]);
});

test('while one node receives no broadcasts, an acceptor relays the commands, and all nodes execute them', () => {
  const cluster = new Cluster(new Set(['c'])).startAll();
  // A node's first command waits for the probe that finds out which nodes receive broadcasts.
  expect(Math.max(...cluster.delays)).toBeGreaterThan(3);
  for (let i = 0; i < 3; i++) expect(cluster.run(2000).delays).toEqual([2, 3, 3]);
  // Twelve commands, and the upgrade of the value.
  expect(cluster.run(100).executed).toEqual([13, 13, 13]);
});

test('a node that restarts without broadcast support still gets every command, and soon at the latency of relaying', () => {
  const cluster = new Cluster(new Set()).startAll();
  for (let i = 0; i < 2; i++) cluster.run(100).delays;
  cluster.old.add('c');
  cluster.restart('c');
  cluster.run(100);
  for (let i = 0; i < 10; i++) cluster.run(1000).delays;
  expect(cluster.run(1000).delays).toEqual([2, 3, 3]);
  expect(new Set(cluster.run(100).executed).size).toBe(1);
});
