import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  backupCopy,
  type Codec,
  createNode,
  entries,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  type Node,
  PARTITION,
  type PartitionLayout,
  partitioned,
  restoreNode,
  StateMachinePart,
  state,
  stateMachine,
} from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { fastPaxos } from '@synod/fast-paxos';
import { decorate, inject, injectable } from 'inversify';
import { describe, expect, test } from 'vitest';
import { Cluster, follow, type Part } from './cluster.js';

const IDS = ['a', 'b', 'c'];
const LAYOUT = { partitions: 7, logs: 2 };
const PARTITIONS = [0, 1, 2, 3, 4, 5, 6];
/** A node that misses a few slots needs a snapshot. */
const SMALL_LOG = { snapshot: { slots: 4 }, tail: 1 };

/** Adds to a total, and then throws if the amount is negative. */
const counter = (partition: number) =>
  state({
    initial: { total: 0 },
    apply: (value, amount: number) => {
      value.total += amount;
      if (amount < 0) throw new Error('negative');
      return value.total;
    },
    read: (value, field: 'total' | 'partition') => (field === 'total' ? value.total : partition),
  });

/** The same counter as a class. A command of 0 resets the total one second later. */
class Counter {
  #state: { total: number; resetAt?: number } = { total: 0 };
  constructor(private readonly partition: number) {}

  apply(amount: number, { time }: { time: number }): number {
    this.#state.total += amount;
    if (amount < 0) throw new Error('negative');
    if (amount === 0) this.#state.resetAt = time + 1000;
    return this.#state.total;
  }
  query(field: 'total' | 'partition'): number {
    return field === 'total' ? this.#state.total : this.partition;
  }
  deadline(): number | undefined {
    return this.#state.resetAt;
  }
  advance(): void {
    this.#state = { total: 0 };
  }
  snapshot(): Uint8Array[] {
    return [Buffer.from(JSON.stringify(this.#state))];
  }
  restore(chunks: Iterable<Uint8Array>): void {
    this.#state = JSON.parse(Buffer.concat([...chunks]).toString());
  }
}
decorate(injectable(), Counter);
decorate(inject(PARTITION), Counter, 0);

/** Three nodes in virtual time. */
class Nodes {
  readonly #nodes = new Map<string, Node>();
  #starts = 0;

  constructor(readonly cluster = new Cluster()) {}

  static with(part: Part): Nodes {
    const nodes = new Nodes();
    for (const id of IDS) nodes.start(id, part);
    nodes.cluster.run(3000);
    return nodes;
  }

  at(id: string): Node {
    return this.#nodes.get(id) as Node;
  }

  start(self: string, part: Part): void {
    const { cluster } = this;
    if (!cluster.storages.has(self)) cluster.storages.set(self, new MemoryStorage());
    const storage = memoryStorage(cluster.storages.get(self));
    const node = createNode(
      { self, name: cluster.name, cluster: cluster.topology },
      cluster.time(++this.#starts),
      memoryTransport(cluster.network),
      storage,
      part,
    );
    const { error } = follow(node.start$());
    if (error !== undefined) throw error;
    this.#nodes.set(self, node);
  }

  stop(id: string): void {
    follow(this.at(id).stop$());
    this.cluster.run(100);
  }

  /** Advances virtual time until the promise settles. */
  async until<T>(promise: Promise<T>): Promise<T> {
    let isSettled = false;
    const settle = (): void => void (isSettled = true);
    promise.then(settle, settle);
    for (; !isSettled; await nextTurn()) this.cluster.run(5);
    return promise;
  }

  each<Client, T>(clients: readonly Client[], call: (client: Client, partition: number) => Promise<T>): Promise<T[]> {
    return this.until(Promise.all(clients.map(call)));
  }
}

describe.each([
  ['a value', () => partitioned('p', LAYOUT, multiPaxos(SMALL_LOG), counter)],
  ['a value in log format 7', () => partitioned('p', LAYOUT, multiPaxos({ ...SMALL_LOG, format: 7 }), counter)],
  ['a value under Fast Paxos', () => partitioned('p', LAYOUT, fastPaxos(SMALL_LOG), counter)],
  ['an injected class', () => partitioned('p', LAYOUT, multiPaxos(SMALL_LOG), stateMachine(Counter))],
])('partitions that share logs, with %s', (_, create) => {
  test('have separate states, which a node recovers from a snapshot', async () => {
    const whole = create();
    const nodes = Nodes.with(whole);
    expect(Object.keys(nodes.at('a').status().groups)).toEqual(['p-7on2-0', 'p-7on2-1']);
    nodes.stop('c');
    nodes.cluster.run(3000);
    for (let round = 0; round < 12; round++) await nodes.each(nodes.at('a').of(whole).all, (each, partition) => each.submit(partition + 1));
    nodes.start('c', whole);
    nodes.cluster.run(3000);
    const client = nodes.at('c').of(whole);
    const totals = await nodes.each(client.all, (each) => each.query('total', { consistency: 'local' }));
    expect(totals).toEqual(PARTITIONS.map((partition) => 12 * (partition + 1)));
    const keys = Array.from({ length: 40 }, (_, i) => `key ${i}`);
    const partitions = await nodes.each(keys, (key) => client.query(key, 'partition'));
    expect(partitions).toEqual(keys.map((key) => whole.partitionOf(key)));
    expect(new Set(partitions)).toEqual(new Set(PARTITIONS));
  });

  test('roll back a command that throws, and no other command of its batch', async () => {
    const whole = create();
    const nodes = Nodes.with(whole);
    const { all } = nodes.at('a').of(whole);
    const clone = structuredClone;
    const outcomes = await nodes.each(all, (each, partition) => each.submit(partition === 2 ? -5 : 1).catch(({ code }) => code));
    expect(outcomes).toEqual([1, 1, 'COMMAND_THREW', 1, 1, 1, 1]);
    expect(await nodes.each(all, (each) => each.query('total'))).toEqual([1, 1, 0, 1, 1, 1, 1]);
    expect(structuredClone).toBe(clone);
  });
});

describe('partitions that share logs', () => {
  test('have their own deadlines', async () => {
    const whole = partitioned('p', LAYOUT, multiPaxos(), stateMachine(Counter));
    const nodes = Nodes.with(whole);
    const { all } = nodes.at('a').of(whole);
    await nodes.each(all, (each) => each.submit(3));
    await nodes.until(all[4]!.submit(0));
    nodes.cluster.run(2000);
    expect(await nodes.each(all, (each) => each.query('total'))).toEqual([3, 3, 3, 3, 0, 3, 3]);
  });

  test('keep entries, and commands and results that MessagePack would alter', async () => {
    const sets = state({
      initial: entries<Set<string>>(),
      apply: (all, members: Set<string>) => void all.set('last', members),
      read: (all, key: string) => all.get(key),
    });
    const whole = partitioned('p', LAYOUT, multiPaxos(), sets);
    const nodes = Nodes.with(whole);
    const { all } = nodes.at('a').of(whole);
    const members = (partition: number): Set<string> => new Set(['x'.repeat(30 * partition)]);
    await nodes.each(all, (each, partition) => each.submit(members(partition)));
    expect(await nodes.each(all, (each) => each.query('last'))).toEqual(PARTITIONS.map(members));
  });

  test("use the state machine's codecs and validation", async () => {
    const text: Codec<string> = { encode: (value) => Buffer.from(value), decode: (bytes) => Buffer.from(bytes).toString().toUpperCase() };
    const echo = state({
      initial: {},
      apply: (_, command: string) => command,
      read: (_, query: string) => query,
      validate: (command) => {
        if (command === 'bad') throw new RangeError(command);
      },
      codecs: { command: text, query: text },
    });
    const whole = partitioned('p', LAYOUT, multiPaxos(), echo);
    const nodes = Nodes.with(whole);
    const client = nodes.at('a').of(whole);
    const results = await nodes.each(client.all, (each, partition) => each.submit('a'.repeat(partition)));
    expect(results).toEqual(PARTITIONS.map((partition) => 'A'.repeat(partition)));
    expect(await nodes.until(client.query('key', 'q'))).toBe('Q');
    await expect(client.submit('key', 'bad')).rejects.toThrow(RangeError);
  });

  test('are each migrated to a new version', async () => {
    const inCents = (partition: number) =>
      state({
        version: 2,
        before: counter(partition),
        migrate: ({ total }) => ({ cents: 100 * total + partition }),
        isNew: (amount: number) => amount === 50,
        apply: (value, amount: number) => (value.cents += amount),
        read: (value, _: 'total') => value.cents,
      });
    const [before, after] = [partitioned('p', LAYOUT, multiPaxos(), counter), partitioned('p', LAYOUT, multiPaxos(), inCents)];
    const nodes = Nodes.with(before);
    await nodes.each(nodes.at('a').of(before).all, (each) => each.submit(1));
    for (const id of IDS) {
      nodes.stop(id);
      nodes.start(id, after);
      nodes.cluster.run(5000);
      if (id === 'a') await expect(nodes.until(nodes.at(id).of(after).submit('key', 50))).rejects.toMatchObject({ name: 'RefusedError' });
    }
    const results = await nodes.each(nodes.at('b').of(after).all, (each) => each.submit(50));
    expect(results).toEqual(PARTITIONS.map((partition) => 150 + partition));
  });

  test('each have a change feed of their own commands and state', async () => {
    const whole = partitioned('p', LAYOUT, multiPaxos(), counter);
    const nodes = Nodes.with(whole);
    const { all } = nodes.at('a').of(whole);
    for (const base of [10, 20]) await nodes.each(all, (each, partition) => each.submit(base + partition));
    const feed = all[4]!.changes();
    const [first, second] = await nodes.until(Promise.all([feed.next(), feed.next()]));
    expect([first.value, second.value]).toMatchObject([
      { command: 14, result: 14 },
      { command: 24, result: 38 },
    ]);
    const pending = feed.next();
    await feed.return();
    expect((await nodes.until(pending)).done).toBe(true);
    const resumed = follow(all[4]!.changes$({ after: first.value?.position }));
    const fromState = all[2]!.changes({ begin: 'state' });
    expect((await nodes.until(fromState.next())).value?.state?.query('total')).toBe(34);
    await fromState.return();
    nodes.cluster.run(100);
    expect(resumed.value).toMatchObject({ command: 24 });
  });

  test('are restored from a backup', async () => {
    const whole = partitioned('p', LAYOUT, multiPaxos(), counter);
    const old = Nodes.with(whole);
    await old.each(old.at('a').of(whole).all, (each, partition) => each.submit(partition));
    const backup: Uint8Array[] = [];
    const read = async (): Promise<void> => {
      for await (const chunk of old.at('a').backup()) backup.push(chunk);
    };
    await old.until(read());
    const nodes = new Nodes(new Cluster(undefined, undefined, 'restored'));
    const storage = new MemoryStorage();
    await restoreNode(
      { self: 'a', name: nodes.cluster.name, cluster: nodes.cluster.topology },
      [backupCopy('the backup', () => backup)],
      memoryStorage(storage),
      whole,
    );
    nodes.cluster.storages.set('a', storage);
    for (const id of IDS) nodes.start(id, whole);
    nodes.cluster.run(5000);
    expect(await nodes.each(nodes.at('b').of(whole).all, (each) => each.query('total'))).toEqual(PARTITIONS);
  });

  test('report a replica whose writes diverge', async () => {
    let applied = 0;
    const unsteady = state({ initial: { n: 0 }, apply: (value, _: null) => void (value.n = applied++), read: () => 0 });
    const whole = partitioned('p', LAYOUT, multiPaxos(), unsteady);
    const nodes = Nodes.with(whole);
    await nodes.until(nodes.at('a').of(whole).all[3]!.submit(null));
    nodes.cluster.run(10_000);
    expect(nodes.cluster.log.join('\n')).toMatch(/value\W+3\W+n\b/);
  });
});

describe('the layout of partitions', () => {
  const counters = (layout: number | PartitionLayout) => partitioned('p', layout, multiPaxos(), counter);
  const refusal = (code: string) => expect.objectContaining({ name: 'ConfigurationError', code });

  test.each<[number | PartitionLayout, (number | PartitionLayout)[]]>([
    [LAYOUT, [7, 2, { partitions: 7, logs: 3 }, { partitions: 8, logs: 2 }]],
    [2, [LAYOUT, { partitions: 2, logs: 1 }]],
  ])('cannot change from %j', (first, others) => {
    const nodes = Nodes.with(counters(first));
    nodes.stop('c');
    for (const other of others) expect(() => nodes.start('c', counters(other))).toThrow(refusal('CHANGED_PARTITIONS'));
    nodes.start('c', counters(first));
  });

  test('with one log for each partition has the groups of earlier releases, and machines know their partition', async () => {
    const whole = partitioned('p', { partitions: 2, logs: 2 }, multiPaxos(), stateMachine(Counter));
    expect(whole.groups.map(({ name }) => name)).toEqual(['p-2-0', 'p-2-1']);
    const nodes = Nodes.with(whole);
    expect(await nodes.each(nodes.at('a').of(whole).all, (each) => each.query('partition'))).toEqual([0, 1]);
  });

  test.each([
    { partitions: 4, logs: 5 },
    { partitions: 4, logs: 0 },
    { partitions: 20_000, logs: 2 },
    { logs: 2 },
    { partitions: 4, log: 2 },
  ])('%j is refused', (layout) => expect(() => counters(layout as PartitionLayout)).toThrow(refusal('BAD_OPTION')));

  const singleton = new Counter(0);
  const onDisk = { checkpoint: () => [], saved() {}, bytes: () => 0, close() {} };
  const sharing = (machine: StateMachinePart<number, number, 'total' | 'partition', number>) => () =>
    partitioned('p', LAYOUT, multiPaxos(), machine);
  const secondVersion = stateMachine(Counter, { version: 2, before: stateMachine(Counter), migrate() {} });

  test.each([
    ['state on disk', 'BAD_STATE_MACHINE', sharing(stateMachine(() => Object.assign(new Counter(0), { onDisk })))],
    ['a directory', 'BAD_STATE_MACHINE', sharing(stateMachine(({ directory }) => new Counter(directory.length)))],
    ['one instance for all partitions', 'BAD_STATE_MACHINE', sharing(stateMachine(() => singleton))],
    ['a custom part', 'BAD_STATE_MACHINE', sharing(new StateMachinePart(() => {}))],
    [
      'different versions',
      'BAD_VERSION',
      () => partitioned('p', LAYOUT, multiPaxos(), (i) => (i === 2 ? secondVersion : stateMachine(Counter))),
    ],
    ['a protocol without a log', 'BAD_OPTION', () => partitioned('p', LAYOUT, epaxos(), counter)],
  ])('with shared logs and %s is refused at startup', (_, code, create) => {
    expect(() => new Nodes().start('a', create())).toThrow(refusal(code));
  });
});
