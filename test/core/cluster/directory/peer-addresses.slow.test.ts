import { colocated } from '@synod/core';
import { TRANSPORT } from '@synod/core/transport';
import { describe, expect, test } from 'vitest';
import { MemoryTransport } from '../../../../packages/core/src/transport/memory-transport.js';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { constantPart } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

/** The configuration of one node: its own address, and either the addresses of the founders or those to join at. */
type Config = { readonly at: string } & ({ readonly peers: Readonly<Record<string, string>> } | { readonly join: readonly string[] });

/** Long enough for a few probes and an election, and shorter than the 30 s between two routine requests of the directory. */
const SETTLE_MS = 10_000;

/** Nodes in virtual time that keep their data and restart at any address. */
class MovingCluster extends VirtualCluster {
  /** Every address that a node has probed. */
  readonly probes: string[] = [];
  /** Addresses that nodes listen at and advertise, but that others can reach only through `tunnel-<address>`. */
  readonly hidden = new Set<string>();
  readonly transports = new Map<string, MemoryTransport>();
  /** The address that `service` currently leads to. */
  service = 'nowhere';

  startAt(self: string, config: Config): void {
    const { probes, hidden } = this;
    const route = (at: string): string => (at === 'service' ? this.service : hidden.has(at) ? 'nowhere' : at.replace('tunnel-', ''));
    const inUse = new Map<string, string>();
    class Routed extends MemoryTransport {
      override reach(node: string, at: string) {
        inUse.set(node, at);
        super.reach(node, route(at));
      }
      override send(node: string, frame: Uint8Array) {
        if (inUse.get(node) === 'service') super.reach(node, route('service'));
        return super.send(node, frame);
      }
      override identify(at: string) {
        probes.push(at);
        return super.identify(route(at));
      }
    }
    const transport = new Routed(self, this.memoryNetwork, this.scheduler, config.at);
    this.transports.set(self, transport);
    if ('peers' in config) for (const [node, at] of Object.entries(config.peers)) transport.reach(node, at);
    const parts = [counters, constantPart(TRANSPORT, transport)];
    this.start(self, 'join' in config ? { parts, join: config.join } : { parts, cluster: colocated(Object.keys(config.peers)) });
  }

  change(at: string, changes: { add?: string[]; remove?: string[] }): void {
    const done = follow(
      this.node(at)
        .of(counters)
        .changeMembers$({ ...changes, force: true }),
    );
    this.run(SETTLE_MS);
    expect(done).toEqual(expect.objectContaining({ completed: true }));
  }

  /** Adds 1 at each node in turn, and returns the totals or errors. */
  addAt(...selves: string[]): unknown[] {
    return selves.map((self) => {
      const done = follow(this.node(self).of(counters).submit$({ add: 1 }));
      this.run(3000);
      return done.error ?? done.value;
    });
  }
}

/** Founded by a at `a-1`; b and c have joined; the total is 1; all are stopped. */
const grown = (): MovingCluster => {
  const cluster = new MovingCluster();
  cluster.startAt('a', { at: 'a-1', peers: { a: 'a-1' } });
  for (const self of ['b', 'c']) {
    cluster.startAt(self, { at: `${self}-1`, join: ['a-1'] });
    cluster.run(3000);
    cluster.change('a', { add: [self] });
  }
  expect(cluster.addAt('c')).toEqual([1]);
  cluster.stop('a', 'b', 'c');
  return cluster;
};

const startGrown = (cluster: MovingCluster, self: string, site: number): void =>
  cluster.startAt(self, { at: `${self}-${site}`, ...(self === 'a' ? { peers: { a: `a-${site}` } } : { join: [`a-${site}`] }) });

describe('a cluster that grew by join', () => {
  test('lists a node as responsive as soon as it restarts at its old address, despite the retry backoff', () => {
    const cluster = grown();
    const isResponsive = () =>
      cluster
        .node('a')
        .members.list()
        .find(({ node }) => node === 'c')?.answers;
    for (const self of 'ab') startGrown(cluster, self, 1);
    cluster.run(35_000);
    expect(isResponsive()).toBe(false);
    startGrown(cluster, 'c', 1);
    cluster.run(500);
    expect(isResponsive()).toBe(true);
  });

  test.each(['abc', 'acb', 'bac', 'bca', 'cab', 'cba'])('serves at new addresses and back, started in the order %s', (order) => {
    const cluster = grown();
    for (const [round, site] of [2, 1].entries()) {
      for (const self of order) {
        // Long enough for the nodes that are up to reach their longest retry interval.
        cluster.run(35_000);
        startGrown(cluster, self, site);
      }
      cluster.run(SETTLE_MS);
      expect(cluster.addAt('a', 'b', 'c')).toEqual([2, 3, 4].map((total) => total + 3 * round));
      const addresses = cluster.node('b').members.list();
      expect(addresses.map(({ at }) => at).sort()).toEqual([`a-${site}`, `b-${site}`, `c-${site}`]);
      cluster.stop('a', 'b', 'c');
    }
  });

  test('serves when its nodes exchange addresses', () => {
    const cluster = grown();
    cluster.startAt('a', { at: 'b-1', peers: { a: 'b-1' } });
    cluster.startAt('b', { at: 'c-1', join: ['b-1'] });
    cluster.startAt('c', { at: 'a-1', join: ['b-1'] });
    cluster.run(SETTLE_MS);
    expect(cluster.addAt('a', 'b', 'c')).toEqual([2, 3, 4]);
  });

  test('serves when every program lists the present members with their new addresses', () => {
    const cluster = grown();
    for (const self of ['a', 'b', 'c']) cluster.startAt(self, { at: `${self}-2`, peers: { a: 'a-2', b: 'b-2', c: 'c-2' } });
    cluster.run(SETTLE_MS);
    expect(cluster.addAt('a', 'b', 'c')).toEqual([2, 3, 4]);
  });

  test('serves when join names only a former member that still runs', () => {
    const cluster = grown();
    for (const self of ['a', 'b', 'c']) startGrown(cluster, self, 1);
    cluster.run(SETTLE_MS);
    cluster.change('b', { remove: ['a'] });
    cluster.stop('a', 'b', 'c');
    for (const self of ['a', 'b', 'c']) startGrown(cluster, self, 2);
    cluster.run(SETTLE_MS);
    expect(cluster.addAt('b', 'c')).toEqual([2, 3]);
  });

  test('serves without its founder, when all nodes have the same join list', () => {
    const cluster = grown();
    for (const self of ['b', 'c']) cluster.startAt(self, { at: `${self}-2`, join: ['a-2', 'b-2'] });
    cluster.run(SETTLE_MS);
    expect(cluster.addAt('b', 'c')).toEqual([2, 3]);
  });

  test('reconnects to a member that missed the move and knows none of the current members', () => {
    const cluster = grown();
    for (const self of ['a', 'b']) startGrown(cluster, self, 1);
    for (const self of ['d', 'e']) cluster.startAt(self, { at: `${self}-1`, join: ['a-1'] });
    cluster.run(3000);
    cluster.change('a', { add: ['d', 'e'] });
    for (const self of ['a', 'b']) cluster.change('d', { remove: [self] });
    cluster.stop('a', 'b', 'd', 'e');
    for (const self of ['c', 'd']) cluster.startAt(self, { at: `${self}-2`, join: ['d-2'] });
    cluster.run(SETTLE_MS);
    expect(cluster.addAt('c', 'd')).toEqual([2, 3]);
  });

  test('warns once if join still has the old address', () => {
    const cluster = grown();
    startGrown(cluster, 'a', 2);
    cluster.startAt('b', { at: 'b-2', join: ['a-1'] });
    cluster.run(100_000);
    expect(cluster.log.filter((line) => line.includes('"join"'))).toEqual([expect.stringContaining('"join" address a-1')]);
  });

  test('reaches the member that answered a join request at its own address, once the join address leads to another', () => {
    const cluster = grown();
    for (const self of ['a', 'b', 'c']) startGrown(cluster, self, 1);
    cluster.service = 'a-1';
    cluster.startAt('d', { at: 'd-1', join: ['service'] });
    cluster.run(SETTLE_MS);
    cluster.service = 'b-1';
    // The memory transport has no connections, so only a routine request reveals the change.
    cluster.run(30_000 + SETTLE_MS);
    const members = cluster.node('d').members.list();
    expect(members.filter(({ answers }) => answers).map(({ node }) => node)).toEqual(expect.arrayContaining(['a', 'b', 'c']));
  });

  test('does not use join addresses while all members answer', () => {
    const cluster = grown();
    cluster.probes.length = 0;
    for (const self of ['a', 'b', 'c']) startGrown(cluster, self, 1);
    cluster.run(100_000);
    expect(cluster.probes).toEqual([]);
  });
});

describe('the addresses of founders in the program', () => {
  const NODES = ['a', 'b', 'c'];
  const startAtSite = (cluster: MovingCluster, self: string, site: number, prefix = ''): void =>
    cluster.startAt(self, { at: `${self}-${site}`, peers: Object.fromEntries(NODES.map((node) => [node, `${prefix}${node}-${site}`])) });

  /** Every node has moved once, from site 1 to site 2; the total is 2; all are stopped. */
  const moved = (): MovingCluster => {
    const cluster = new MovingCluster();
    for (const site of [1, 2]) {
      for (const self of NODES) startAtSite(cluster, self, site);
      cluster.run(SETTLE_MS);
      expect(cluster.addAt('a')).toEqual([site]);
      cluster.stop(...NODES);
    }
    return cluster;
  };

  test('are not replaced by stored ones while the new network is still down', () => {
    const cluster = moved();
    for (const self of NODES) {
      startAtSite(cluster, self, 3);
      cluster.memoryNetwork.leave(`${self}-3`);
    }
    cluster.run(5000);
    for (const self of NODES) cluster.memoryNetwork.join(`${self}-3`, cluster.transports.get(self) as MemoryTransport);
    cluster.run(SETTLE_MS);
    expect(cluster.addAt(...NODES)).toEqual([3, 4, 5]);
  });

  test('are not replaced by advertised ones that only a tunnel leads to', () => {
    const cluster = moved();
    for (const self of NODES) cluster.hidden.add(`${self}-2`);
    for (const self of NODES) {
      startAtSite(cluster, self, 2, 'tunnel-');
      cluster.run(5000);
    }
    cluster.run(SETTLE_MS);
    expect(cluster.addAt(...NODES)).toEqual([3, 4, 5]);
  });
});
