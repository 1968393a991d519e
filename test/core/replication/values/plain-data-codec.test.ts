import { group, multiPaxos, RefusedError, register, state } from '@synod/core';
import { expect, test } from 'vitest';
import { plainData } from '../../../../packages/core/src/replication/values/plain-data-codec.js';
import { startSingleNode } from '../../../support/virtual-cluster.js';

const MAX_READS = 20_000;
const { encode, decode } = plainData('command');

class Deposit {
  constructor(readonly amount: number) {}
  readonly describe = (): string => `deposit of ${this.amount}`;
  isLarge(): boolean {
    return this.amount > 100;
  }
}

const itself: { inner?: object } = {};
itself.inner = itself;

test.each([
  [{ add: () => 1 }, 'command.add is a function'],
  [() => 1, 'command is a function'],
  [{ items: [1, { 'a b': Symbol('x') }] }, 'command.items[1]["a b"] is a symbol'],
  [Promise.resolve(1), 'command is a Promise that was not awaited'],
  [{ value: Promise.resolve(1) }, 'command.value is a Promise that was not awaited'],
  [new Map([['key', [() => 1]]]), 'command.key[0] is a function'],
  [
    { seats: new Map([[{ row: 1 }, 'ada']]) },
    'command.seats is a Map with keys that are not strings (send an array of keys and values instead)',
  ],
  [{ tags: new Set(['vip']) }, 'command.tags is a Set (send an array instead), which cannot be sent'],
  [{ vectors: [new Float16Array(1)] }, 'command.vectors[0] is a Float16Array (only values and durable actors take it'],
  [{ like: /a/ }, 'command.like is a RegExp'],
  [[new TypeError('x')], 'command[0] is an Error'],
  [{ amount: 2n ** 64n }, 'command.amount is a bigint of more than 64 bits'],
  [{ deposit: new Deposit(5) }, 'command.deposit is an instance of Deposit'],
  [{ amount: 5, done: () => 1 }, 'command.done is a function'],
  [{ url: new URL('http://a/b') }, 'command.url is a URL'],
  [{ at: new Temporal.Instant(0n) }, 'command.at is a Temporal.Instant (only values and durable actors take it'],
  [{ found: /a/.exec('a') }, 'command.found has the key index'],
  [{ words: JSON.parse('{"__proto__": 1}') }, 'command.words has the key "__proto__" (send an array of keys and values instead)'],
  [{ count: Object(5) }, 'command.count is a Number'],
  [{ file: new Blob(['x']) }, 'command.file is a Blob'],
  [[new URLSearchParams('page=2')], 'command[0] is a URLSearchParams'],
  [[new Headers({ accept: 'text/plain' })], 'command[0] is a Headers'],
  [[new Map([['a', 1]]).keys()], 'command[0] is a Map Iterator'],
  [[(function* () {})()], 'command[0] is a Generator'],
  [[new WeakMap()], 'command[0] is a WeakMap'],
  [[new Response('x')], 'command[0] is a Response'],
  [itself, 'command contains itself'],
])('a value that encoding would lose is refused with its path: %s', (command, message) => {
  expect(() => encode(command)).toThrow(expect.objectContaining({ code: 'NOT_PLAIN_DATA', message: expect.stringContaining(message) }));
  expect(() => encode(command)).toThrow(RefusedError);
});

test('encodable data is accepted', () => {
  const data = [{}, [], null, undefined, -1n, 2n ** 64n - 1n, Object.create(null), new Date(5)];
  expect(decode(encode(data))).toEqual(data);
});

test('a node refuses functions in commands, queries, and the arguments and values of registers', async () => {
  const things = group(
    'things',
    multiPaxos(),
    state({ initial: {}, apply: (_value, _command: unknown) => 0, read: (_value, _query: unknown) => 0 }),
  );
  const registers = group('registers', register<unknown>());
  const node = await startSingleNode(things, registers);
  const refused = (what: string) => expect.objectContaining({ message: expect.stringContaining(`${what} is a function`) });
  const lost = { f: () => 1 };
  await expect(node.of(things).submit(lost)).rejects.toEqual(refused('command.f'));
  await expect(node.of(things).query(lost)).rejects.toEqual(refused('query.f'));
  await expect(node.of(registers).setOnce('key', lost)).rejects.toEqual(refused('argument.f'));
  await expect(node.of(registers).change('key', () => lost, undefined)).rejects.toEqual(refused('value.f'));
  await node.stop();
});

test('an oversized command is refused before encoding, including sparse arrays and repeated references', () => {
  // A full traversal would need 10^8 and 2^60 reads. The limit of 1,000 bytes must end it after a few reads for each byte.
  let reads = 0;
  const counted = <T extends object>(target: T): T =>
    new Proxy(target, {
      get: (inner, key) => {
        if (++reads > MAX_READS) throw new Error('the traversal ignores the size limit');
        return Reflect.get(inner, key);
      },
    });
  const far = counted(Object.assign([], { 1e8: true }));
  let twice: object = {};
  for (let i = 0; i < 60; i++) twice = counted(i % 2 === 0 ? [twice, twice] : { a: twice, b: twice });
  for (const command of [far, twice, { deep: [{ text: 'x'.repeat(1001) }] }, new Uint8Array(1001)]) {
    expect(() => encode(command, 1000)).toThrow(
      expect.objectContaining({
        code: 'TOO_LARGE',
        message: 'a command of more than 1000 bytes; at most 1000 are allowed. Nothing was sent',
      }),
    );
  }
  const fits = { list: [1, 'two', null, [], {}], bytes: new Uint8Array(9), at: new Date(0), ü: { yes: true, no: undefined } };
  const { length } = encode(fits);
  expect(encode(fits, length)).toHaveLength(length);
});
