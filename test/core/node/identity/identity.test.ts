import { colocated, createNode, MemoryStorage, memoryStorage, type Node, restoreNode } from '@synod/core';
import { AddressBook, type Message } from '@synod/core/consensus';
import type { Recovered, StorageIdentity } from '@synod/core/storage';
import { TRANSPORT } from '@synod/core/transport';
import { map, type Observable } from 'rxjs';
import { expect, test } from 'vitest';
import { type Gossip, isPeerAddress, NODES_WIRE } from '../../../../packages/core/src/node/directory/messages.js';
import { ClusterIdentity } from '../../../../packages/core/src/node/identity/cluster-id-handshake.js';
import { FrameCodec } from '../../../../packages/core/src/transport/frame.js';
import { MemoryTransport } from '../../../../packages/core/src/transport/memory-transport.js';
import { Cluster, counters, follow, part } from '../cluster.js';

const IDS = ['a', 'b', 'c'] as const;

/** Several clusters of the same name on one network, where `prod-b` is node b of prod. */
class Clusters extends Cluster {
  #lives = 0;

  /** `leads`: where this node looks for others, if not in its own cluster. Without a `storage` it is a client. */
  begin(of: string, self: string, { leads = {}, storage }: { leads?: Record<string, string>; storage?: MemoryStorage } = {}): Node {
    const place = `${of}-${self}`;
    const transport = new MemoryTransport(self, this.network, this.scheduler, place);
    for (const id of IDS) if (id !== self) transport.reach(id, leads[id] ?? `${of}-${id}`);
    const handle = counters(self);
    const node = createNode(
      { self, cluster: colocated(IDS) },
      this.time(100 + ++this.#lives),
      part(({ bind }) => void bind(TRANSPORT).toConstantValue(transport)),
      ...(storage === undefined ? [] : [memoryStorage(storage)]),
      handle,
    );
    if (storage !== undefined) this.storages.set(place, storage);
    this.nodes.set(place, { node, counters: handle });
    follow(node.start$());
    return node;
  }

  /** All nodes of a cluster. */
  form(of: string): void {
    for (const self of IDS) this.begin(of, self, { storage: new MemoryStorage() });
    this.run(2000);
  }

  kept(place: string): { storage: MemoryStorage } {
    return { storage: this.storages.get(place) as MemoryStorage };
  }

  end(...places: string[]): void {
    for (const place of places) follow(this.node(place).stop$());
    this.run(10);
  }

  add1(place: string, ms = 3000): unknown {
    const done = follow(this.client(place).submit$({ add: 1 }, { deadline: ms }));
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
  expect(clusters.add1('prod-a')).toBe(1);
  return clusters;
};

test('nodes that form a cluster give it an identity, which differs from that of every other, and keep it', () => {
  const clusters = two();
  const [prod, another] = [clusters.identities('prod'), clusters.identities('test')];
  expect(new Set(prod)).toEqual(new Set([expect.stringMatching(/^[\da-f]{16}$/)]));
  expect(new Set([...prod, ...another]).size).toBe(2);
  clusters.end('prod-a', 'prod-b', 'prod-c');
  clusters.begin('prod', 'b', clusters.kept('prod-b'));
  expect(clusters.node('prod-b').status().identity).toBe(prod[0]);
});

test('a node that reaches another cluster by a wrong address gives nobody there a vote, and both sides say who is a stranger', () => {
  const clusters = two();
  clusters.end('prod-a', 'prod-c', 'test-a');
  clusters.begin('test', 'a', { ...clusters.kept('test-a'), leads: { b: 'prod-b' } });
  expect(clusters.add1('prod-b')).toBe('UNAVAILABLE');
  const [prod, another] = [clusters.node('prod-b').status().identity, clusters.node('test-a').status().identity];
  const said = (node: string, theirs: unknown, ours: unknown) =>
    expect.stringContaining(
      `node ${node} is a member of another cluster that is also named "synod": its cluster id is ${theirs}, and this node's is ${ours}`,
    );
  expect(clusters.log).toContainEqual(said('a', another, prod));
  expect(clusters.log).toContainEqual(said('b', prod, another));
  for (const self of ['a', 'c']) clusters.begin('prod', self, clusters.kept(`prod-${self}`));
  clusters.run(3000);
  expect(clusters.add1('prod-b')).toBe(2);
});

test.each([
  ['prod-a', 'prod-b', 'prod-c', 'test-a', 'test-b', 'test-c'],
  ['test-c', 'test-b', 'test-a', 'prod-c', 'prod-b', 'prod-a'],
  ['test-a', 'prod-b', 'prod-a', 'test-b', 'prod-c', 'test-c'],
])('of two clusters that form at once, one with a wrong address, the other forms, and nothing is in both: %s, %s, %s, …', (...places) => {
  const clusters = new Clusters();
  for (const place of places) {
    const [of, self] = place.split('-') as [string, string];
    clusters.begin(of, self, { storage: new MemoryStorage(), leads: place === 'test-a' ? { b: 'prod-b' } : {} });
    clusters.run(5);
  }
  clusters.run(5000);
  expect(clusters.add1('prod-c')).toBe(1);
  expect(['test-a', 'test-b', 'test-c'].map((place) => clusters.add1(place))).toEqual(['UNAVAILABLE', 'UNAVAILABLE', 'UNAVAILABLE']);
  expect(clusters.add1('prod-b')).toBe(2);
  expect(new Set(clusters.identities('prod')).size).toBe(1);
  expect(new Set(clusters.identities('test'))).toEqual(new Set([undefined]));
});

test('a node on the data of another cluster is a stranger to those whose place it has', () => {
  const clusters = two();
  clusters.end('prod-c', 'test-c');
  clusters.begin('prod', 'c', clusters.kept('test-c'));
  expect(clusters.add1('prod-c')).toBe('OTHER_CLUSTER');
  // Nor does it give what it has to those who do not ask for the newest.
  const local = follow(clusters.client('prod-c').query$({ of: 'total' } as never, { consistency: 'local' }));
  clusters.run(100);
  expect(local.error).toMatchObject({ code: 'OTHER_CLUSTER', message: expect.stringContaining('node c refuses requests') });
  expect(clusters.log).toContainEqual(expect.stringContaining("or one of the two nodes uses another cluster's data"));
  expect(clusters.add1('prod-a')).toBe(2);
});

test('a node that lost its data takes the identity that most of the others have, and not that of a single one', () => {
  const clusters = two();
  const [prod] = clusters.identities('prod');
  clusters.end('prod-a', 'prod-c');
  clusters.begin('prod', 'a', { storage: new MemoryStorage(), leads: { b: 'test-b' } });
  clusters.run(60_000);
  expect(clusters.node('prod-a').status().identity).toBeUndefined();
  clusters.begin('prod', 'c', clusters.kept('prod-c'));
  clusters.end('prod-a');
  clusters.begin('prod', 'a', clusters.kept('prod-a'));
  clusters.run(3000);
  expect(clusters.node('prod-a').status().identity).toBe(prod);
});

test('a client belongs to the cluster that most nodes belong to which it reaches, and the others do nothing for it', () => {
  const clusters = two();
  clusters.begin('prod', 'visitor', { leads: { b: 'test-b' } });
  expect(clusters.add1('prod-visitor', 500)).toBe(2);
  expect(clusters.add1('test-a')).toBe(1);
});

test('a client that reaches a single node takes its word', () => {
  const clusters = two();
  clusters.begin('prod', 'visitor', { leads: { b: 'nowhere-b', c: 'nowhere-c' } });
  clusters.run(3000);
  expect(clusters.node('prod-visitor').status().identity).toBe(clusters.identities('prod')[0]);
});

/** Data as versions wrote them that knew no identities. */
class OlderData extends MemoryStorage {
  override open(identity: StorageIdentity): Observable<Recovered> {
    const isOlder = ([role]: readonly [string, unknown]): boolean => role !== '@nodes/introducer';
    return super.open(identity).pipe(map((recovered) => ({ ...recovered, roles: new Map([...recovered.roles].filter(isOlder)) })));
  }
}

test('a cluster whose data are older than identities gets one as soon as all voting nodes have met again', () => {
  const clusters = new Clusters();
  for (const self of IDS) clusters.begin('old', self, { storage: new OlderData() });
  clusters.run(2000);
  expect(clusters.add1('old-a')).toBe(1);
  clusters.end('old-a', 'old-b', 'old-c');
  for (const self of ['a', 'b']) clusters.begin('old', self, clusters.kept(`old-${self}`));
  expect(clusters.add1('old-a')).toBe(2);
  expect(clusters.node('old-a').status()).not.toHaveProperty('identity');
  clusters.begin('old', 'c', clusters.kept('old-c'));
  clusters.run(1000);
  expect(new Set(clusters.identities('old'))).toEqual(new Set([expect.any(String)]));
  expect(clusters.add1('old-c')).toBe(3);
});

test('copies of the data of two clusters are not restored into one, though both have the same name', async () => {
  const clusters = two();
  const copies = ['prod-a', 'test-b'].map((place) => {
    clusters.end(place);
    const about = { cluster: 'synod', node: place.slice(-1) };
    const { storage } = clusters.kept(place);
    return { label: place, read: () => storage.open({ ...about, newGeneration: '' }).pipe(map((data) => ({ ...data, ...about }))) };
  });
  const into = memoryStorage(new MemoryStorage());
  await expect(restoreNode({ self: 'a', name: 'next', cluster: colocated(IDS) }, copies, into, counters('x'))).rejects.toMatchObject({
    code: 'FOREIGN_STORAGE',
    message: expect.stringContaining('prod-a and test-b hold data of different clusters'),
  });
});

/** Frames as versions make and read them that know no introductions. */
const older = (self: string): FrameCodec => new FrameCodec(self, 'synod', new AddressBook(), [NODES_WIRE]);

test('an older node takes all that a newer one sends, and learns no address from it', () => {
  const members = { voters: () => IDS, isNew: () => false, areNew: false };
  const identity = new ClusterIdentity({ node: 'a', generation: 'data', cluster: 'synod' }, members);
  const addresses = new AddressBook();
  const newer = new FrameCodec('a', 'synod', addresses, [NODES_WIRE], identity);
  const [from, to] = [addresses.of('a', '@nodes', 'directory'), addresses.of('b', '@nodes', 'directory')];
  const taken: Message[] = [];
  const refuse = (why: string): never => expect.fail(why);
  newer.encode(
    'b',
    [{ from, to, message: { kind: 'askCluster' } }],
    1000,
    (frame) => older('b').decode(frame, ({ message }) => taken.push(message), refuse),
    () => {},
  );
  expect(taken.map(({ kind }) => kind)).toEqual(['tell', 'askCluster']);
  const { places, groups } = taken[0] as Gossip;
  expect([...places.map(isPeerAddress), ...groups]).toEqual([false]);
});

test('a member that does not introduce itself is refused as soon as no older version can read the log, and a client is not', () => {
  const clusters = two();
  const refused = (): unknown => clusters.node('prod-a').status().refusal;
  const say = (self: string, message: Message): void => {
    const transport = new MemoryTransport(self, clusters.network, clusters.scheduler, `old-${self}`);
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
  const news = { kind: 'tell', ask: 'nothing', places: [], groups: [] } as Message;
  say('visitor', news);
  expect(refused()).toBeUndefined();
  // As a member does that starts anew on an empty disk: it asks where it may join.
  say('b', { kind: 'askCluster' });
  expect(refused()).toBeUndefined();
  say('b', news);
  expect(refused()).toContain('node b sends no cluster id: it runs an older version of Synod');
});
