import { coordination } from '@synod/coordination';
import {
  backupCopy,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  type Node,
  type Part,
  type ProtocolPart,
  quorums,
  type ReplicatesStateMachine,
  register,
  restoreNode,
} from '@synod/core';
import { type Address, type Effect, fields, type Message } from '@synod/core/consensus';
import { ACCEPTOR, plugin, type RoleActor, type RoleContext } from '@synod/core/multi-paxos';
import { always, calm } from '@synod/core/simulation';
import { DurableActor, durableActors } from '@synod/durable-actors';
import { epaxos } from '@synod/epaxos';
import { twoThirds } from '@synod/fast-paxos';
import { sqliteDatabase } from '@synod/sqlite';
import { from, lastValueFrom, map, merge, timer, toArray } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import { constantPart } from '../support/part.js';
import { VirtualCluster } from '../support/virtual-cluster.js';

type Protocol = ProtocolPart<ReplicatesStateMachine>;

/** A product, and a write to one of its keys. */
interface Product {
  readonly part: Part;
  prepare?(node: Node): Promise<unknown>;
  write(node: Node, key: string): Promise<unknown>;
}

class Counter extends DurableActor {
  state = { count: 0 };

  add(): number {
    return ++this.state.count;
  }
}

const PRODUCTS: Readonly<Record<string, (protocol: Protocol, ...parts: Part[]) => Product>> = {
  'Call a durable actor': (protocol, ...parts) => {
    const part = durableActors({ actors: { Counter }, protocol }, ...parts);
    return { part, write: (node, key) => node.of(part).Counter(key).add() };
  },
  'Insert a row in SQLite': (protocol, ...parts) => {
    const part = sqliteDatabase({ protocol }, ...parts);
    return {
      part,
      prepare: (node) => node.of(part).execute('CREATE TABLE rows (key TEXT)'),
      write: (node, key) => node.of(part).execute('INSERT INTO rows VALUES (?)', [key]),
    };
  },
  'Acquire and release a lock': (protocol, ...parts) => {
    const part = coordination({ protocol }, ...parts);
    return { part, write: (node, key) => node.of(part).lock(key, async () => {}) };
  },
};

const DELAY_MS = 30;

const start = async ({ part, prepare }: Product): Promise<VirtualCluster> => {
  const cluster = new VirtualCluster({ parts: [part], network: { ...calm, delay: always(DELAY_MS) } });
  await cluster.settle(Promise.all(cluster.topology.nodes.map((id) => cluster.startAsync(id))));
  cluster.run(5000);
  await cluster.settle(prepare?.(cluster.node('a')) ?? Promise.resolve());
  return cluster;
};

describe.each(Object.entries(PRODUCTS))('%s', (_, create) => {
  test('passes further parts to its group, and refuses its data under another protocol', async () => {
    const acceptors = new Set<string>();
    const acceptor: RoleActor = (mailbox$, context, builtIn) => {
      acceptors.add(context.self.node);
      return builtIn(mailbox$, context);
    };
    const product = create(fastPaxos(), quorums(twoThirds), constantPart(ACCEPTOR, acceptor));
    const cluster = await start(product);
    await cluster.settle(product.write(cluster.node('b'), 'key'));
    expect([...acceptors]).toEqual(['a', 'b', 'c']);
    expect(cluster.log).toEqual([]);
    cluster.stop('a', 'b', 'c');
    const changed = cluster.startAsync('a', { parts: [create(multiPaxos()).part] });
    await expect(cluster.settle(changed)).rejects.toMatchObject({ code: 'CHANGED_ACCEPTORS' });
  });

  test.each([
    ['Multi-Paxos', multiPaxos],
    ['Fast Paxos', fastPaxos],
  ])('runs a plug-in under %s', async (_, protocol) => {
    const greeters = new Set<string>();
    const acceptor: RoleActor = (mailbox$, context, builtIn) => {
      const greeting: Effect = { effect: 'send', to: context.address('leader', 'a'), message: { kind: 'hello' } };
      return merge(builtIn(mailbox$, context), timer(1000, context.scheduler).pipe(map(() => greeting)));
    };
    class Leader {
      hello(_message: Message, { node }: Address, { context }: RoleContext): void {
        greeters.add(`${node}>${context.self.node}`);
      }
    }
    const messages = { leader: { hello: fields.message<Message>('hello', {}) } };
    const product = create(protocol(), plugin({ name: 'hello/1', messages, roles: { acceptor, leader: Leader } }));
    const cluster = await start(product);
    await cluster.settle(product.write(cluster.node('b'), 'key'));
    expect([...greeters].sort()).toEqual(['a>a', 'b>a', 'c>a']);
    expect(cluster.log).toEqual([]);
    cluster.stop('a', 'b', 'c');
  });

  test('is refused with a protocol that has no log, and with a value that is no protocol', () => {
    const startWith = (protocol: unknown) => () => new VirtualCluster({ parts: [create(protocol as Protocol).part] }).start('a');
    expect(startWith(register())).toThrow(/has no totally ordered log, .* Use multiPaxos\(\), fastPaxos\(\)/);
    expect(startWith(epaxos(undefined, { confirm: false }))).toThrow(
      /(has no totally ordered log|EPaxos (has no log time|cannot switch)).* Use multiPaxos\(\)/,
    );
    expect(startWith(fastPaxos)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
  });
});

test('a backup moves durable actors to another protocol, and back', async () => {
  let backup: Uint8Array[] | undefined;
  for (const [i, protocol] of [multiPaxos(), fastPaxos(), multiPaxos()].entries()) {
    const [name, part] = [`shop-${i}`, durableActors({ actors: { Counter }, protocol })];
    const cluster = new VirtualCluster({ parts: [part], seed: i + 1 });
    const storage = new MemoryStorage();
    cluster.storages.set('a', storage);
    const copies = [backupCopy('backup', () => backup ?? [])];
    if (backup !== undefined) await restoreNode({ self: 'a', name, cluster: cluster.topology }, copies, memoryStorage(storage), part);
    const [, b] = await cluster.settle(
      Promise.all([cluster.startAsync('a', { name }), cluster.startAsync('b', { name }), cluster.startAsync('c', { name })]),
    );
    expect(await cluster.settle(b.of(part).Counter('key', { deadline: 60_000 }).add())).toBe(i + 1);
    backup = await cluster.settle(lastValueFrom(from(b.backup()).pipe(toArray())));
    cluster.stop('a', 'b', 'c');
  }
});

test('the settings of the default protocol are refused together with another protocol', () => {
  const protocol = fastPaxos();
  expect(() => durableActors({ actors: { Counter }, protocol, log: { retry: 200 } })).toThrow('log configures only the default protocol');
  expect(() => sqliteDatabase({ protocol, settings: { retry: 200 } })).toThrow('settings configures only the default protocol');
});

test("SQLite limits transactions to the protocol's commandBytes", async () => {
  const product = (PRODUCTS['Insert a row in SQLite'] as (typeof PRODUCTS)[string])(fastPaxos({ commandBytes: 8192 }));
  const cluster = await start(product);
  await expect(cluster.settle(product.write(cluster.node('a'), 'x'.repeat(10_000)))).rejects.toThrow('the limit is 7168');
  cluster.stop('a', 'b', 'c');
});
