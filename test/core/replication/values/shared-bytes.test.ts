import { msgpack, replicated, silentLogger } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { epaxos } from '@synod/epaxos';
import { expect, test, vi } from 'vitest';
import { problemOf } from '../../../../packages/core/src/replication/values/data-types.js';
import { VirtualCluster } from '../../../support/virtual-cluster.js';

const initial = () => ({
  bytes: Buffer.of(1, 2, 3),
  box: { bytes: Buffer.of(1, 2, 3) },
  list: [Buffer.of(0), Buffer.of(1, 2, 3)],
  map: new Map([['a', Buffer.of(1, 2, 3)]]),
  other: null as unknown,
});
type Value = ReturnType<typeof initial>;
type Case = [name: string, command: (value: Value) => unknown];

const definitionOf = (run: Case[1], options = {}) =>
  replicated({ ...options, initial: initial(), commands: { run: (value) => void run(value) }, reads: { all: (value) => value } });

const ALIASES: Case[] = [
  ['a part of it', (value) => (value.other = value.bytes.subarray(1))],
  ['its buffer', (value) => (value.other = value.bytes.buffer)],
  ['a DataView of an entry', (value) => (value.other = new DataView(value.map.get('a')!.buffer))],
  ['a part of a field whose object is replaced', (value) => Object.assign(value, { other: value.box.bytes.subarray(1), box: null })],
  ['a part of an item that has moved', (value) => [(value.other = value.list[1]!.subarray(1)), value.list.shift()]],
  [
    'a part of a field that has moved',
    (value) => Object.assign(value, { other: value.bytes.subarray(1), bytes: null, box: { bytes: value.bytes } }),
  ],
];

const REPLACEMENTS: Case[] = [
  ['a field', (value) => (value.bytes = value.bytes.subarray(1))],
  ['an entry', ({ map }) => map.set('a', map.get('a')!.subarray(1))],
  ['an item', ({ list }) => list.push(list.pop()!.subarray(1))],
  ['a field, split in two', (value) => Object.assign(value, { other: value.bytes.subarray(0, 1), bytes: value.bytes.subarray(1) })],
];

test.each(ALIASES)('a command cannot store %s beside binary data of the value', (_, command) => {
  const value = testValue(definitionOf(command), { logger: silentLogger });
  expect(() => value.run()).toThrow('value.other shares bytes');
  expect(value.all()).toStrictEqual(initial());
});

test.each(REPLACEMENTS)('a command may replace %s by a view of its bytes', (_, command) => {
  const [value, expected] = [testValue(definitionOf(command)), initial()];
  value.run();
  command(expected);
  expect(value.all()).toStrictEqual(expected);
});

test('a Buffer of exactly the same bytes, which lodash makes as its clone, counts as a copy', () => {
  const cloneOf = (bytes: Value['bytes']) => bytes.subarray();
  const part = replicated({
    initial: initial(),
    commands: {
      save: (value) => ({ before: (value.other = cloneOf(value.bytes)), after: value.bytes }),
      put: (value, pair: Value['list']) => void (value.list = pair),
      clear: (value) => void [value.bytes.fill(0), value.list[0]!.fill(0)],
    },
    reads: { copies: (value) => [value.other, value.list[1]] },
  });
  const [value, { bytes }] = [testValue(part), initial()];
  expect(value.save()).toEqual({ before: bytes, after: bytes });
  value.put([bytes, cloneOf(bytes)]);
  value.clear();
  expect(value.copies()).toEqual([bytes, bytes]);
});

test('the same holds where every replica runs the command', async () => {
  const run = (command: Case[1]) => {
    const part = definitionOf(command, { protocol: epaxos(undefined, {}) });
    return new VirtualCluster({ parts: [part] }).startAll().autoAdvance().node('a').of(part).run();
  };
  await expect(run(ALIASES[0]![1])).rejects.toThrow('value.other shares bytes');
  await expect(run(REPLACEMENTS[0]![1])).resolves.toBeUndefined();
});

test('a result cannot have binary data of the value beside a view of it', () => {
  const part = replicated({ initial: initial(), commands: { both: (value) => [value, value.bytes.subarray(1)] } });
  const value = testValue(part, { logger: silentLogger });
  expect(() => value.both()).toThrow('result[1] shares bytes');
});

test('the check of a typed array does not list its indices', () => {
  const [bytes, keys] = [new Float64Array(1000).fill(Number.NaN), vi.spyOn(Object, 'keys')];
  const problem = problemOf(bytes);
  const wasListed = keys.mock.calls.some(([object]) => object === bytes);
  keys.mockRestore();
  expect([problem, wasListed]).toEqual([undefined, false]);
});

test('bytes that MessagePack has decoded, and marked with a view, are still data', () => {
  const bytes = Buffer.from(msgpack().encode({ text: 'a' }));
  msgpack().decode(bytes);
  expect([Object.hasOwn(bytes, 'dataView'), problemOf(bytes)]).toEqual([true, undefined]);
  expect(problemOf(Object.assign(bytes, { name: 'a' }))).toContain('name');
});
