import { msgpack, state } from '@synod/core';
import { expect, test } from 'vitest';
import { encodeCommands } from '../../../../packages/core/src/replication/log/batch-encoding.js';
import { Replica } from '../../../../packages/core/src/replication/replica.js';
import { LogBuilder, ReplicaDriver } from '../../../support/replica-driver.js';

const CURRENT = { Replica, msgpack, encodeCommands };

const order = () => ({ paid: false, total: 0, at: new Date(0), lines: [] as unknown[] });
const initial = () => ({
  list: [order(), order(), order()],
  record: { 0: order(), 1: order() } as Record<number, ReturnType<typeof order>>,
  map: new Map([0, 1].map((key) => [key, order()])),
  set: new Set([order(), order()]),
  byObject: new Map([order(), order()].map((key) => [key, order()])),
  other: null as unknown,
});
type Value = ReturnType<typeof initial>;
/** Writes to the first or to the second of two equal objects. */
type Write = (value: Value, i: 0 | 1) => unknown;

const pay = (target: { paid: boolean } | undefined) => Object.assign(target as object, { paid: true });

const WRITES: Readonly<Record<string, Write>> = {
  'an array item': ({ list }, i) => pay(list[i]),
  'a field': ({ record }, i) => pay(record[i]),
  'a Map value': ({ map }, i) => pay(map.get(i)),
  'an iterated item': ({ list }, i) => pay([...list][i]),
  'a found item': ({ list }, i) => pay(list.find((_, at) => at === i)),
  'a filtered item': ({ list }, i) => pay(list.filter(() => true)[i]),
  'a sliced item': ({ list }, i) => pay(list.slice(i - 2)[0]),
  'an item in reduce': ({ list }, i) => list.reduce((_, item, at) => at === i && pay(item), {} as unknown),
  'an iterated Map value': ({ map }, i) => pay([...map.values()][i]),
  'a Set member': ({ set }, i) => pay([...set][i]),
  'the value of an object key': ({ byObject }, i) => pay(byObject.get([...byObject.keys()][i]!)),
  'a nested array': ({ list }, i) => list[i]!.lines.push(1),
  'a date': ({ list }, i) => list[i]!.at.setTime(5),
  'a repeatedly updated number': ({ list }, i) => [1, 2, 3].map((total) => (list[i]!.total = total)),
  'a deleted field': ({ list }, i) => Reflect.deleteProperty(list[i]!, 'paid'),
  'a deleted Set member': ({ set }, i) => set.delete([...set][i]!),
  'a stored reference': (value, i) => (value.other = value.list[i]),
  'a reference in a new object': (value, i) => (value.other = { order: value.list[i] }),
  'a part of a new object': (value, i) => (value.other = [{ n: i }, { n: 1 - i }]),
  'one of two new objects': ({ list }, i) => [0, 1].map((at) => list[at]!.lines.push({ n: at ^ i })),
};

const digestOf = (write: Write, i: 0 | 1, before: (driver: ReplicaDriver) => unknown = () => {}, format = 10) => {
  const part = state({ initial: initial(), apply: (value, at: 0 | 1) => void write(value, at), read: (value) => value.list.toReversed() });
  const [driver, log] = [new ReplicaDriver(CURRENT, part), new LogBuilder(CURRENT)];
  for (const entry of [log.barrier(format), log.open()]) driver.execute(entry);
  const kept = before(driver);
  expect(driver.execute(log.batch([i])).threw).toEqual([]);
  return [driver.replica.lastDigest.writes, kept][0];
};

test.each(Object.entries(WRITES))('the digest identifies %s, whatever the replica did before', (_, write) => {
  const digest = digestOf(write, 0);
  expect(digestOf(write, 1)).not.toBe(digest);
  const preparations: ((driver: ReplicaDriver) => unknown)[] = [
    (driver) => driver.replica.restore(driver.snapshot()),
    (driver) => driver.query(null),
    (driver) => driver.replica.snapshot(),
  ];
  expect(preparations.map((before) => digestOf(write, 0, before))).toEqual([digest, digest, digest]);
});

test('an object has the same digest however a command finds it', () => {
  const ways = ['an array item', 'an iterated item', 'a found item', 'a filtered item', 'an item in reduce'];
  expect(new Set(ways.map((way) => digestOf(WRITES[way] as Write, 1))).size).toBe(1);
});

test('format 9 keeps the digests that its logs have stored, which omit the object', () => {
  const [first, second] = ([0, 1] as const).map((i) => digestOf(WRITES['an array item'] as Write, i, undefined, 9));
  expect(first).toBe(second);
});

interface Node {
  n: number;
  at: Date;
}
type Graph = { queue: Node[]; done: Node[]; current: Node; alias?: Node };

/** Commands that move, share and replace equal objects. */
const STEPS: Readonly<Record<string, (value: Graph) => unknown>> = {
  push: ({ queue }) => queue.push({ n: 0, at: new Date(0) }),
  retire: (value) => [value.done.push(value.current), (value.current = { n: 0, at: new Date(0) })],
  share: (value) => (value.alias = value.queue[1] as Node),
  rotate: ({ queue }) => queue.push(queue.shift() as Node),
  reject: ({ queue }) => [queue.push({ n: 9, at: new Date(0) }), expect.unreachable()],
  touch: (value) => {
    const [first, { alias }] = [value.queue[1], value];
    value.queue.reverse();
    JSON.stringify(reader.isOn && value);
    for (const node of [first, alias, value.done[0]]) node?.at.setTime(++node.n);
  },
  first: ({ done }) => (done.at(-1) as Node).n++,
  second: ({ done }) => (done.at(-2) as Node).n++,
};
const reader = { isOn: false };

/** Executes the batches, and returns the write digest of each, followed by the last snapshot. A number is a barrier of that format. */
const historyOf = (slots: readonly (readonly string[] | number)[], { reads = false, restores = false } = {}) => {
  const initial: Graph = { queue: [], done: [], current: { n: 0, at: new Date(0) } };
  const part = state({ initial, apply: (value, step: string) => void STEPS[step]?.(value), read: () => null });
  const log = new LogBuilder(CURRENT);
  let driver = new ReplicaDriver(CURRENT, part);
  reader.isOn = reads;
  const digests = slots.map((slot, i) => {
    driver.execute(typeof slot === 'number' ? log.barrier(slot) : log.batch(slot));
    const { writes } = driver.replica.lastDigest;
    if (i === 0) driver.execute(log.open());
    const snapshot = driver.snapshot();
    if (restores) (driver = new ReplicaDriver(CURRENT, part)).replica.restore(snapshot);
    return writes;
  });
  return [...digests, driver.snapshot()];
};

test.each([
  ['a new log', [10]],
  ['an upgraded log', [9, ['push', 'push', 'share', 'retire'], ['rotate'], 10]],
])('in %s, the digests of shared and moved objects depend neither on reads nor on snapshots', (_, start) => {
  const slots = [
    ...start,
    ['push', 'push', 'reject', 'push', 'share'],
    ['touch'],
    ['retire', 'rotate', 'touch'],
    ['rotate', 'share'],
    ['touch'],
  ];
  const expected = historyOf(slots);
  expect(historyOf(slots, { reads: true })).toEqual(expected);
  expect(historyOf(slots, { restores: true })).toEqual(expected);
});

test.each([
  ['in one slot', [10, ['retire', 'retire', 'retire']]],
  ['in different slots', [10, ['retire'], ['retire'], ['retire']]],
  ['before an upgrade', [9, ['retire', 'retire', 'retire'], 10]],
])('the digest distinguishes equal objects that were created under the same key %s', (_, start) => {
  const [first, second] = ['first', 'second'].map((step) => historyOf([...start, [step]], { restores: true }).at(-2));
  expect(first).not.toBe(second);
});
