import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { colocated, topology } from '@synod/core';
import { TRANSPORT } from '@synod/core/transport';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { expect, test } from 'vitest';
import { ClusterIdentity } from '../../../packages/core/src/cluster/identity/cluster-identity.js';
import { knownVoters } from '../../../packages/core/src/cluster/identity/known-voters.js';
import { PeerTable } from '../../../packages/core/src/cluster/peers/peer-table.js';
import { MemoryTransport } from '../../../packages/core/src/transport/memory-transport.js';
import { counters } from '../../support/counters.js';
import { part } from '../../support/part.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

class Page extends DurableActor {
  state = { views: 0 };
  view(): number {
    return ++this.state.views;
  }
}

const CLIENTS = 1_100;
const nameOf = (i: number): string => `pod-${String(i).padStart(4, '0')}`;

/** Returns every map and set in which `run` stores a key that contains a client's name. */
const tablesFilledBy = (run: () => void): readonly WeakRef<{ readonly size: number }>[] => {
  const [{ set }, { add }] = [Map.prototype, Set.prototype];
  const tables = new Set<{ readonly size: number }>();
  const record = (table: object, key: unknown) => typeof key === 'string' && key.includes('pod-') && add.call(tables, table);
  Map.prototype.set = function (key, value) {
    record(this, key);
    return set.call(this, key, value);
  };
  Set.prototype.add = function (key) {
    record(this, key);
    return add.call(this, key);
  };
  try {
    run();
  } finally {
    Map.prototype.set = set;
    Set.prototype.add = add;
  }
  const references = Array.from(tables, (table) => new WeakRef(table));
  tables.clear();
  return references;
};

test('no table of a server keeps the name of every client that has crashed', async () => {
  const site = durableActors({ actors: { Page } });
  const cluster = new VirtualCluster({ topology: colocated(['a']), parts: [counters, site] }).startAll().run(2000);
  // Replaying one client's frames under other names costs far less than starting that many nodes.
  const transport = new MemoryTransport(nameOf(0), cluster.memoryNetwork, cluster.scheduler);
  const frames: string[] = [];
  const send = transport.send.bind(transport);
  transport.send = (node, frame) => frames.push(Buffer.from(frame).toString('latin1')) > 0 && send(node, frame);
  const client = cluster.start(nameOf(0), { parts: [counters, site, part(({ bind }) => void bind(TRANSPORT).toConstantValue(transport))] });
  const watch = client.of(site).Page.state$('about').subscribe();
  await cluster.settle(
    Promise.all([client.of(site).Page('home').view(), client.of(counters).submit({ add: 1 }), client.of(counters).query('total')]),
  );
  cluster.run(50);
  const recorded = [...frames];
  watch.unsubscribe();

  const tables = tablesFilledBy(() => {
    for (let i = 1; i <= CLIENTS; i++) {
      for (const frame of recorded) send('a', new Uint8Array(Buffer.from(frame.replaceAll(nameOf(0), nameOf(i)), 'latin1')));
      if (i % 20 === 0) cluster.run(1);
    }
    cluster.crash(nameOf(0)).run(100_000);
  });
  // Temporary tables, such as the outbox of one turn, do not count.
  await nextTurn();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc')();
  const largest = tables.reduce((max, table) => Math.max(max, table.deref()?.size ?? 0), 0);
  expect(largest).toBeGreaterThan(10);
  expect(largest).toBeLessThanOrEqual(1_024);
});

test('clients do not displace what a server knows about a quiet member', () => {
  const members = knownVoters(topology({ a: ['leader', 'acceptor'], replica: ['learner'] }), () => undefined);
  const peers = new PeerTable(() => members.members());
  const identity = new ClusterIdentity({ node: 'a', generation: 'data', cluster: 'synod' }, members, new Map([['a', 'data']]), peers);
  const header = identity.headerIn(identity.headerMessageFor('replica'));
  identity.checkHeader('replica', header);
  for (let i = 0; i < CLIENTS; i++) identity.checkHeader(nameOf(i), header);
  expect(['replica', nameOf(0)].map((node) => peers.get(node).hasSentClusterId)).toEqual([true, undefined]);
});
