import { colocated } from '@synod/core';
import type { Transport } from '@synod/core/transport';
import { speculativePaxos } from '@synod/speculative-paxos';
import { expect, test } from 'vitest';
import { ONE_WAY, TotalsCluster, totals } from '../support/totals-cluster.js';

const NODES = ['a', 'b', 'c'];

/** A transport as they were before there were broadcasts: so is a node of an older version, to the others. */
const older = (transport: Transport): Transport => ({
  inbound$: transport.inbound$,
  status$: transport.status$,
  capabilities: transport.capabilities,
  start: () => transport.start(),
  send: (node, frame) => transport.send(node, frame),
  stop: () => transport.stop(),
  unwrap: () => transport.unwrap(),
});

/** A broker, and `old`: nodes that do not hear it. */
class Cluster extends TotalsCluster {
  constructor(readonly old: Set<string>) {
    super(speculativePaxos(totals), colocated(NODES), [], {
      broker: true,
      changed: (parts) => (old.has(parts.id) ? { ...parts, transport: older(parts.transport) } : parts),
    });
  }

  /** Message delays that a command takes at each node, one after the other. */
  get delays(): readonly number[] {
    return NODES.map((node) => {
      const begun = this.world.now();
      const call = this.add(node, 'x');
      if (!this.world.runUntil(() => call.value !== undefined, 5000, 1)) throw new Error(`no outcome at ${node}`);
      return Math.round((this.world.now() - begun) / ONE_WAY);
    });
  }

  /** How many commands each node has executed. */
  get executed(): readonly unknown[] {
    return NODES.map((node) => this.world.host(node).node?.status().groups.totals?.executed);
  }
}

test('all nodes send their commands to a broker once all hear it: two message delays for everybody', () => {
  const cluster = new Cluster(new Set()).begun();
  expect(cluster.delays).toEqual([4, 4, 4]);
  expect(cluster.delays).toEqual([2, 2, 2]);
});

test('while one node does not hear the broker, one acceptor passes the commands on, and all execute them', () => {
  const cluster = new Cluster(new Set(['c'])).begun();
  // The first command of a node waits until it is clear who hears the broker.
  expect(Math.max(...cluster.delays)).toBeGreaterThan(3);
  for (let i = 0; i < 3; i++) expect(cluster.run(2000).delays).toEqual([2, 3, 3]);
  // Twelve commands, and the upgrade of the value.
  expect(cluster.run(100).executed).toEqual([13, 13, 13]);
});

test('a node that comes back in an older version still gets every command, and soon as fast as before there were brokers', () => {
  const cluster = new Cluster(new Set()).begun();
  for (let i = 0; i < 2; i++) cluster.run(100).delays;
  cluster.old.add('c');
  cluster.world.crash('c');
  cluster.world.restart('c');
  cluster.run(100);
  for (let i = 0; i < 10; i++) cluster.run(1000).delays;
  expect(cluster.run(1000).delays).toEqual([2, 3, 3]);
  expect(new Set(cluster.run(100).executed).size).toBe(1);
});
