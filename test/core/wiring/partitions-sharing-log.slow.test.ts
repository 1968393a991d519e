import {
  type Codec,
  entries,
  MemoryStorage,
  memoryStorage,
  multiPaxos,
  PARTITION,
  type Part,
  type PartitionLayout,
  partitioned,
  restoreNode,
  StateMachinePart,
  state,
  stateMachine,
} from '@synod/core';
import { epaxos } from '@synod/epaxos';
import { decorate, inject, injectable } from 'inversify';
import { describe, expect, test } from 'vitest';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { backupOf } from '../../support/backup.js';
import { follow } from '../../support/follow.js';
import { settingsFor } from '../../support/legacy-format.js';
import { VirtualCluster } from '../../support/virtual-cluster.js';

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

/** Starts three nodes whose time advances while the test awaits. */
const startWith = (part: Part): VirtualCluster => new VirtualCluster({ parts: [part] }).startAll().run(1000).autoAdvance();

const callEach = <Client, T>(clients: readonly Client[], call: (client: Client, partition: number) => Promise<T>): Promise<T[]> =>
  Promise.all(clients.map(call));

describe.each([
  ['a value', () => partitioned('p', LAYOUT, multiPaxos(SMALL_LOG), counter)],
  ['a value in log format 7', () => partitioned('p', LAYOUT, multiPaxos({ ...SMALL_LOG, ...settingsFor(7) }), counter)],
  ['a value under Fast Paxos', () => partitioned('p', LAYOUT, fastPaxos(SMALL_LOG), counter)],
  ['an injected class', () => partitioned('p', LAYOUT, multiPaxos(SMALL_LOG), stateMachine(Counter))],
])('partitions that share logs, with %s', (_, create) => {
  test('have separate states, which a node recovers from a snapshot', async () => {
    const whole = create();
    const cluster = startWith(whole);
    expect(Object.keys(cluster.node('a').status().groups)).toEqual(['p-7on2-0', 'p-7on2-1']);
    cluster.stop('c');
    cluster.run(3000);
    for (let round = 0; round < 12; round++)
      await callEach(cluster.node('a').of(whole).all, (each, partition) => each.submit(partition + 1));
    cluster.start('c', { parts: [whole] });
    cluster.run(3000);
    const client = cluster.node('c').of(whole);
    const totals = await callEach(client.all, (each) => each.query('total', { consistency: 'local' }));
    expect(totals).toEqual(PARTITIONS.map((partition) => 12 * (partition + 1)));
    const keys = Array.from({ length: 40 }, (_, i) => `key ${i}`);
    const partitions = await callEach(keys, (key) => client.query(key, 'partition'));
    expect(partitions).toEqual(keys.map((key) => whole.partitionOf(key)));
    expect(new Set(partitions)).toEqual(new Set(PARTITIONS));
  });

  test('roll back a command that throws, and no other command of its batch', async () => {
    const whole = create();
    const cluster = startWith(whole);
    const { all } = cluster.node('a').of(whole);
    const clone = structuredClone;
    const outcomes = await callEach(all, (each, partition) => each.submit(partition === 2 ? -5 : 1).catch(({ code }) => code));
    expect(outcomes).toEqual([1, 1, 'COMMAND_THREW', 1, 1, 1, 1]);
    expect(await callEach(all, (each) => each.query('total'))).toEqual([1, 1, 0, 1, 1, 1, 1]);
    expect(structuredClone).toBe(clone);
  });
});

describe('partitions that share logs', () => {
  test('have their own deadlines', async () => {
    const whole = partitioned('p', LAYOUT, multiPaxos(), stateMachine(Counter));
    const cluster = startWith(whole);
    const { all } = cluster.node('a').of(whole);
    await callEach(all, (each) => each.submit(3));
    await all[4]!.submit(0);
    cluster.run(2000);
    expect(await callEach(all, (each) => each.query('total'))).toEqual([3, 3, 3, 3, 0, 3, 3]);
  });

  test('keep entries, and commands and results that MessagePack would alter', async () => {
    const sets = state({
      initial: entries<Set<string>>(),
      apply: (all, members: Set<string>) => void all.set('last', members),
      read: (all, key: string) => all.get(key),
    });
    const whole = partitioned('p', LAYOUT, multiPaxos(), sets);
    const cluster = startWith(whole);
    const { all } = cluster.node('a').of(whole);
    const members = (partition: number): Set<string> => new Set(['x'.repeat(30 * partition)]);
    await callEach(all, (each, partition) => each.submit(members(partition)));
    expect(await callEach(all, (each) => each.query('last'))).toEqual(PARTITIONS.map(members));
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
    const cluster = startWith(whole);
    const client = cluster.node('a').of(whole);
    const results = await callEach(client.all, (each, partition) => each.submit('a'.repeat(partition)));
    expect(results).toEqual(PARTITIONS.map((partition) => 'A'.repeat(partition)));
    expect(await client.query('key', 'q')).toBe('Q');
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
    const cluster = startWith(before);
    await callEach(cluster.node('a').of(before).all, (each) => each.submit(1));
    for (const id of IDS) {
      cluster.stop(id);
      cluster.start(id, { parts: [after] });
      cluster.run(5000);
      if (id === 'a') await expect(cluster.node(id).of(after).submit('key', 50)).rejects.toMatchObject({ name: 'RefusedError' });
    }
    const results = await callEach(cluster.node('b').of(after).all, (each) => each.submit(50));
    expect(results).toEqual(PARTITIONS.map((partition) => 150 + partition));
  });

  test('each have a change feed of their own commands and state', async () => {
    const whole = partitioned('p', LAYOUT, multiPaxos(), counter);
    const cluster = startWith(whole);
    const { all } = cluster.node('a').of(whole);
    for (const base of [10, 20]) await callEach(all, (each, partition) => each.submit(base + partition));
    const feed = all[4]!.changes();
    const [first, second] = await Promise.all([feed.next(), feed.next()]);
    expect([first.value, second.value]).toMatchObject([
      { command: 14, result: 14 },
      { command: 24, result: 38 },
    ]);
    const pending = feed.next();
    await feed.return();
    expect((await pending).done).toBe(true);
    const resumed = follow(all[4]!.changes$({ after: first.value?.position }));
    const fromState = all[2]!.changes({ begin: 'state' });
    expect((await fromState.next()).value?.state?.query('total')).toBe(34);
    await fromState.return();
    cluster.run(100);
    expect(resumed.value).toMatchObject({ command: 24 });
  });

  test('are restored from a backup', async () => {
    const whole = partitioned('p', LAYOUT, multiPaxos(), counter);
    const old = startWith(whole);
    await callEach(old.node('a').of(whole).all, (each, partition) => each.submit(partition));
    const backup = await backupOf(old.node('a'));
    const cluster = new VirtualCluster({ parts: [whole], seed: 2 });
    const storage = new MemoryStorage();
    await restoreNode({ self: 'a', name: 'restored', cluster: cluster.topology }, [backup], memoryStorage(storage), whole);
    cluster.storages.set('a', storage);
    cluster.startAll(IDS, { name: 'restored' }).run(3000).autoAdvance();
    expect(await callEach(cluster.node('b').of(whole).all, (each) => each.query('total'))).toEqual(PARTITIONS);
  });

  test.each([
    [true, /executed slot \d+ \(a command in partition 3\) differently from/],
    [false, /diverged from each other at slot \d+ \(a command in partition 3,/],
  ])('report a replica whose writes diverge in format 11, with confirm: %s', async (confirm, report) => {
    let applied = 0;
    const unsteady = state({ initial: { n: 0 }, apply: (value, _: null) => void (value.n = applied++), read: () => 0 });
    const whole = partitioned('p', LAYOUT, multiPaxos({ format: 11, confirm }), unsteady);
    const cluster = startWith(whole);
    await cluster.node('a').of(whole).all[3]!.submit(null);
    cluster.run(10_000);
    expect(cluster.log.join('\n')).toMatch(report);
  });
});

describe('the layout of partitions', () => {
  const counters = (layout: number | PartitionLayout) => partitioned('p', layout, multiPaxos(), counter);
  const refusal = (code: string) => expect.objectContaining({ name: 'ConfigurationError', code });

  test.each<[number | PartitionLayout, (number | PartitionLayout)[]]>([
    [LAYOUT, [7, 2, { partitions: 7, logs: 3 }, { partitions: 8, logs: 2 }]],
    [2, [LAYOUT, { partitions: 2, logs: 1 }]],
  ])('cannot change from %j', (first, others) => {
    const cluster = startWith(counters(first));
    cluster.stop('c');
    for (const other of others) expect(() => cluster.start('c', { parts: [counters(other)] })).toThrow(refusal('CHANGED_PARTITIONS'));
    cluster.start('c', { parts: [counters(first)] });
  });

  test('with one log for each partition has the groups of earlier releases, and machines know their partition', async () => {
    const whole = partitioned('p', { partitions: 2, logs: 2 }, multiPaxos(), stateMachine(Counter));
    expect(whole.groups.map(({ name }) => name)).toEqual(['p-2-0', 'p-2-1']);
    const cluster = startWith(whole);
    expect(await callEach(cluster.node('a').of(whole).all, (each) => each.query('partition'))).toEqual([0, 1]);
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
    ['a protocol without a log', 'BAD_OPTION', () => partitioned('p', LAYOUT, epaxos(undefined, { confirm: false }), counter)],
  ])('with shared logs and %s is refused at startup', (_, code, create) => {
    expect(() => new VirtualCluster().start('a', { parts: [create()] })).toThrow(refusal(code));
  });
});
