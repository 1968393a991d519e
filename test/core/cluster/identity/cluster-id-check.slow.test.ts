import { colocated, MemoryStorage, memoryStorage, type Node, restoreNode } from '@synod/core';
import type { Message } from '@synod/core/consensus';
import type { Recovered, StorageIdentity } from '@synod/core/storage';
import { TRANSPORT } from '@synod/core/transport';
import { map, type Observable } from 'rxjs';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../../packages/core/src/actor/address.js';
import { NODES_WIRE } from '../../../../packages/core/src/cluster/messages/directory.js';
import { FrameCodec } from '../../../../packages/core/src/transport/frame-codec.js';
import { MemoryTransport } from '../../../../packages/core/src/transport/memory-transport.js';
import { counters } from '../../../support/counters.js';
import { follow } from '../../../support/follow.js';
import { constantPart } from '../../../support/part.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const IDS = ['a', 'b', 'c'] as const;

/** Several clusters of the same name on one network, where `prod-b` is node b of prod. */
class Clusters extends VirtualCluster {
  /** Starts a node of the cluster `of`. `addresses` overrides where it looks for its peers. A node without a `storage` is a client. */
  startIn(
    of: string,
    self: string,
    { addresses = {}, storage }: { addresses?: Record<string, string>; storage?: MemoryStorage } = {},
  ): Node {
    const address = `${of}-${self}`;
    const transport = new MemoryTransport(self, this.memoryNetwork, this.scheduler, address);
    for (const id of IDS) if (id !== self) transport.reach(id, addresses[id] ?? `${of}-${id}`);
    if (storage !== undefined) this.storages.set(address, storage);
    return this.start(address, { self, parts: [counters, constantPart(TRANSPORT, transport)] });
  }

  /** Starts all nodes of a cluster. */
  form(of: string): void {
    for (const self of IDS) this.startIn(of, self, { storage: new MemoryStorage() });
    this.run(2000);
  }

  dataOf(address: string): { storage: MemoryStorage } {
    return { storage: this.storages.get(address) as MemoryStorage };
  }

  increment(address: string, ms = 3000): unknown {
    const done = follow(this.node(address).of(counters).submit$({ add: 1 }, { deadline: ms }));
    this.run(ms + 500);
    return done.error === undefined ? done.value : (done.error as { code: string }).code;
  }

  identities(of: string): unknown[] {
    return IDS.map((self) => this.node(`${of}-${self}`).status().identity);
  }
}

const two = (): Clusters => {
  const clusters = new Clusters();
  clusters.form('prod');
  clusters.form('test');
  expect(clusters.increment('prod-a')).toBe(1);
  return clusters;
};

test('a new cluster gets a unique id, which survives restarts', () => {
  const clusters = two();
  const [prod, another] = [clusters.identities('prod'), clusters.identities('test')];
  expect(new Set(prod)).toEqual(new Set([expect.stringMatching(/^[\da-f]{16}$/)]));
  expect(new Set([...prod, ...another]).size).toBe(2);
  clusters.stop('prod-a', 'prod-b', 'prod-c');
  clusters.startIn('prod', 'b', clusters.dataOf('prod-b'));
  expect(clusters.node('prod-b').status().identity).toBe(prod[0]);
});

test('a node that reaches another cluster through a wrong address does not vote there, and both sides log the mismatch', () => {
  const clusters = two();
  clusters.stop('prod-a', 'prod-c', 'test-a');
  clusters.startIn('test', 'a', { ...clusters.dataOf('test-a'), addresses: { b: 'prod-b' } });
  expect(clusters.increment('prod-b')).toBe('UNAVAILABLE');
  const [prod, another] = [clusters.node('prod-b').status().identity, clusters.node('test-a').status().identity];
  const mismatch = (node: string, theirs: unknown, ours: unknown) =>
    expect.stringContaining(
      `node ${node} is a member of another cluster that is also named "synod": its cluster id is ${theirs}, and this node's is ${ours}`,
    );
  expect(clusters.log).toContainEqual(mismatch('a', another, prod));
  expect(clusters.log).toContainEqual(mismatch('b', prod, another));
  for (const self of ['a', 'c']) clusters.startIn('prod', self, clusters.dataOf(`prod-${self}`));
  clusters.run(3000);
  expect(clusters.increment('prod-b')).toBe(2);
});

test.each([
  ['prod-a', 'prod-b', 'prod-c', 'test-a', 'test-b', 'test-c'],
  ['test-c', 'test-b', 'test-a', 'prod-c', 'prod-b', 'prod-a'],
  ['test-a', 'prod-b', 'prod-a', 'test-b', 'prod-c', 'test-c'],
])('if two clusters form at once and one has a wrong address, only the other forms: %s, %s, %s, …', (...all) => {
  const clusters = new Clusters();
  for (const address of all) {
    const [of, self] = address.split('-') as [string, string];
    clusters.startIn(of, self, { storage: new MemoryStorage(), addresses: address === 'test-a' ? { b: 'prod-b' } : {} });
    clusters.run(5);
  }
  clusters.run(5000);
  expect(clusters.increment('prod-c')).toBe(1);
  expect(['test-a', 'test-b', 'test-c'].map((address) => clusters.increment(address))).toEqual([
    'UNAVAILABLE',
    'UNAVAILABLE',
    'UNAVAILABLE',
  ]);
  expect(clusters.increment('prod-b')).toBe(2);
  expect(new Set(clusters.identities('prod')).size).toBe(1);
  expect(new Set(clusters.identities('test'))).toEqual(new Set([undefined]));
});

test('a node started on the data of another cluster refuses requests, and its peers keep serving', () => {
  const clusters = two();
  clusters.stop('prod-c', 'test-c');
  clusters.startIn('prod', 'c', clusters.dataOf('test-c'));
  expect(clusters.increment('prod-c')).toBe('OTHER_CLUSTER');
  // It refuses local reads too.
  const local = follow(
    clusters
      .node('prod-c')
      .of(counters)
      .query$({ of: 'total' } as never, { consistency: 'local' }),
  );
  clusters.run(100);
  expect(local.error).toMatchObject({ code: 'OTHER_CLUSTER', message: expect.stringContaining('node c refuses requests') });
  expect(clusters.log).toContainEqual(expect.stringContaining("or one of the two nodes uses another cluster's data"));
  expect(clusters.increment('prod-a')).toBe(2);
});

test('a node that lost its data adopts the cluster id of a majority, and not that of a single peer', () => {
  const clusters = two();
  const [prod] = clusters.identities('prod');
  clusters.stop('prod-a', 'prod-c');
  clusters.startIn('prod', 'a', { storage: new MemoryStorage(), addresses: { b: 'test-b' } });
  clusters.run(60_000);
  expect(clusters.node('prod-a').status().identity).toBeUndefined();
  clusters.startIn('prod', 'c', clusters.dataOf('prod-c'));
  clusters.stop('prod-a');
  clusters.startIn('prod', 'a', clusters.dataOf('prod-a'));
  clusters.run(3000);
  expect(clusters.node('prod-a').status().identity).toBe(prod);
});

test('a client adopts the cluster of most nodes that it reaches, and other clusters do not serve it', () => {
  const clusters = two();
  clusters.startIn('prod', 'visitor', { addresses: { b: 'test-b' } });
  expect(clusters.increment('prod-visitor', 500)).toBe(2);
  expect(clusters.increment('test-a')).toBe(1);
});

test('a client that reaches only one node adopts its cluster id', () => {
  const clusters = two();
  clusters.startIn('prod', 'visitor', { addresses: { b: 'nowhere-b', c: 'nowhere-c' } });
  clusters.run(3000);
  expect(clusters.node('prod-visitor').status().identity).toBe(clusters.identities('prod')[0]);
});

/** Data as written by releases without cluster ids. */
class OlderData extends MemoryStorage {
  override open(identity: StorageIdentity): Observable<Recovered> {
    const isOlder = ([role]: readonly [string, unknown]): boolean => role !== '@nodes/introducer';
    return super.open(identity).pipe(map((recovered) => ({ ...recovered, roles: new Map([...recovered.roles].filter(isOlder)) })));
  }
}

test('a cluster whose data predate cluster ids gets one as soon as all voters are connected', () => {
  const clusters = new Clusters();
  for (const self of IDS) clusters.startIn('old', self, { storage: new OlderData() });
  clusters.run(2000);
  expect(clusters.increment('old-a')).toBe(1);
  clusters.stop('old-a', 'old-b', 'old-c');
  for (const self of ['a', 'b']) clusters.startIn('old', self, clusters.dataOf(`old-${self}`));
  expect(clusters.increment('old-a')).toBe(2);
  expect(clusters.node('old-a').status()).not.toHaveProperty('identity');
  clusters.startIn('old', 'c', clusters.dataOf('old-c'));
  clusters.run(1000);
  expect(new Set(clusters.identities('old'))).toEqual(new Set([expect.any(String)]));
  expect(clusters.increment('old-c')).toBe(3);
});

test('copies of the data of two clusters are not restored into one, though both have the same name', async () => {
  const clusters = two();
  const copies = ['prod-a', 'test-b'].map((address) => {
    clusters.stop(address);
    const about = { cluster: 'synod', node: address.slice(-1) };
    const { storage } = clusters.dataOf(address);
    return { label: address, read: () => storage.open({ ...about, newGeneration: '' }).pipe(map((data) => ({ ...data, ...about }))) };
  });
  const into = memoryStorage(new MemoryStorage());
  await expect(restoreNode({ self: 'a', name: 'next', cluster: colocated(IDS) }, copies, into, counters)).rejects.toMatchObject({
    code: 'FOREIGN_STORAGE',
    message: expect.stringContaining('prod-a and test-b hold data of different clusters'),
  });
});

/** The frame codec of releases without cluster ids. */
const older = (self: string): FrameCodec => new FrameCodec(self, 'synod', new AddressBook(), [NODES_WIRE]);

test('a node that sends no cluster id is refused, unless it asks where it can join', () => {
  const clusters = two();
  const refused = (): unknown => clusters.node('prod-a').status().refusal;
  const sendFrom = (self: string, message: Message): void => {
    const transport = new MemoryTransport(self, clusters.memoryNetwork, clusters.scheduler, `old-${self}`);
    transport.reach('a', 'prod-a');
    follow(transport.start());
    const addresses = new AddressBook();
    const envelope = {
      from: addresses.of(self, '@nodes', 'directory'),
      to: addresses.of('a', '@nodes', 'directory'),
      message,
    };
    older(self).encode(
      'a',
      [envelope],
      1000,
      (frame) => transport.send('a', frame),
      () => {},
    );
    clusters.run(10);
    transport.stop();
  };
  const news = { kind: 'gossip', ask: 'nothing', places: [], groups: [] } as Message;
  // A member that restarts on an empty disk sends this request to join.
  sendFrom('b', { kind: 'topologyRequest' });
  expect(refused()).toBeUndefined();
  sendFrom('visitor', news);
  expect(refused()).toContain('node visitor sends no cluster id, so it runs a release of Synod before 0.14');
});
