import { inspect, isDeepStrictEqual } from 'node:util';
import { entries } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { NEWEST_FORMAT } from '../../../../packages/core/src/replication/log/entry.js';
import type { ManagedState } from '../../../../packages/core/src/replication/values/managed-state.js';
import { managedStateOf, valueMachine } from '../../../../packages/core/src/replication/values/value-machine.js';

const initial = () => ({
  list: [{ n: 1 }, { n: 2 }],
  all: { a: { n: 1 }, b: 2 } as Record<string, unknown>,
  map: new Map([['a', { n: 1 }]]),
  set: new Set<unknown>(['x']),
  date: new Date(5),
  bytes: Uint8Array.of(104, 105),
});
type Value = ReturnType<typeof initial>;

const machineOf = <State>(value: State, format: number | null = NEWEST_FORMAT) => {
  type Run = (value: State) => unknown;
  const machine = valueMachine(
    { initial: value, apply: (state, run: Run) => run(state), query: (state, run: Run) => run(state) },
    () => {},
  );
  const held = managedStateOf(machine) as ManagedState<unknown>;
  if (format !== null) held.setFormat(format);
  return {
    machine,
    held,
    run: (command: Run) => machine.apply(command, { index: 0, time: 0 }),
    value: () => machine.query((state) => state),
  };
};

const deepFreeze = (value: unknown): void => {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  for (const part of Object.values(Object.freeze(value))) deepFreeze(part);
};

const ORDINARY: Record<string, (value: Value) => unknown> = {
  'structuredClone of a part': (v) => [
    delete v.all.b,
    v.map.delete('a'),
    (v.all.copy = structuredClone({ all: v.all, map: v.map, list: v.list })),
  ],
  'Object.freeze of a part': (v) => [
    Object.freeze(v.all) === v.all,
    Object.isFrozen(v.all),
    Reflect.set(v.all, 'b', 3),
    Object.values(v.all).includes(v.all.a),
  ],
  'a deep freeze': (v) => [deepFreeze({ list: v.list, all: v.all }), Object.isFrozen(v.list[0]), v.list.map(({ n }) => n)],
  'Object.seal, then a write': (v) => [Reflect.set(Object.seal(v.all), 'b', { n: 3 }), Reflect.deleteProperty(v.all, 'a')],
  'Object.defineProperty': (v) => Object.defineProperty(v.all, 'c', { value: [1], enumerable: true, writable: true, configurable: true }).c,
  'an object that inherits from a part': (v) => Object.keys(Object.assign(Object.create(v.all), { b: 3 })),
  'changing an object after storing it': (v) => ((v.all.c ??= []) as number[]).push(1),
  'type checks': (v) => [
    Array.isArray(v.list),
    v.map instanceof Map,
    Object.getPrototypeOf(v.list) === Array.prototype,
    v.all.constructor === Object,
    String(v.all),
  ],
  'parts as members of a Set': (v) => [v.set.add(v.list[0]).has(v.list[0]), new Set(v.set).size],
  isDeepStrictEqual: (v) => [
    isDeepStrictEqual(v.set, new Set(['x'])),
    isDeepStrictEqual(v.all.a, { n: 1 }),
    isDeepStrictEqual(v.list, [{ n: 1 }, { n: 2 }]),
  ],
  'console.log': (v) => [delete v.all.b, v.set.delete('x'), inspect(v)],
  'JSON.stringify': (v) => [delete v.all.b, JSON.stringify(v)],
  'spread, toSorted, concat and flat': (v) => (v.list = [[...v.list.toSorted((a, b) => b.n - a.n)].concat(v.list)].flat()),
  'fill and copyWithin': (v) => [v.list.copyWithin(0, 1).length, v.list.fill({ n: 3 }, 1).length],
  'an iterator that continues after a break': (v) => {
    const keys = v.map.set('b', { n: 2 }).keys();
    const [first] = keys;
    return [first, ...keys];
  },
  'dates and bytes': (v) => [v.date.setTime(9), v.bytes.subarray(1).fill(33).length, new TextDecoder().decode(v.bytes)],
  'the result of match': (v) => void (v.all.c = 'ab'.match(/(?<letter>b)/)),
  'a far index': (v) => void (v.all.c = Object.assign([], { 4e9: 1 })),
};

describe.each(Object.entries(ORDINARY))('%s', (_, command) => {
  test('behaves as in plain JavaScript, also after a restart', () => {
    const plain = initial();
    const expected = command(plain);
    const { machine, run, value } = machineOf(initial());
    expect(isDeepStrictEqual(run(command), expected)).toBe(true);
    expect(isDeepStrictEqual(value(), plain)).toBe(true);
    // Nothing stays frozen.
    expect(run((v) => [Reflect.set(v.all, 'b', v.all.b), Object.isFrozen(v.list)])).toEqual([true, false]);
    const before = value();
    machine.restore([...machine.snapshot()]);
    expect(isDeepStrictEqual(value(), before)).toBe(true);
  });

  test('is rolled back by a throw', () => {
    const { run, value } = machineOf(initial());
    const clone = structuredClone;
    expect(() => run((v) => [command(v), expect.unreachable('refused')])).toThrow('refused');
    expect(inspect(value())).toBe(inspect(initial()));
    expect(structuredClone).toBe(clone);
  });
});

test.each<[(value: Value) => unknown, string]>([
  [(v) => v.map.set('b', { n: (() => 1) as never }), 'value.map.get("b").n is a function'],
  [(v) => v.set.add(Symbol('s')), 'value.set[…] is a symbol'],
  [(v) => (v.all.c = [new Blob([])]), 'value.all.c[0] is a Blob'],
  [(v) => (v.all.c = v.map.keys()), 'value.all.c is an Iterator'],
  [(v) => (v.all.c = entries()), 'value.all.c is an instance of Entries'],
  [(v) => (v.all.c = Object.defineProperty({}, 'total', { get: () => 1, enumerable: true })), 'value.all.c.total is a getter'],
  [(v) => Object.defineProperty(v.all, 'total', { get: () => 1 }), 'a getter or setter, total'],
  [(v) => Object.assign(v.list, { name: 1 }), 'an array with the property "name"'],
  [(v) => Object.assign(v.all, { [Symbol('s')]: 1 }), 'a symbol as a key'],
])('a command that stores something that is not data is refused: %s', (command, message) => {
  const { run, value } = machineOf(initial());
  expect(() => run(command)).toThrow(expect.objectContaining({ code: 'NOT_PLAIN_DATA', message: expect.stringContaining(message) }));
  expect(value()).toStrictEqual(initial());
});

test('a part that the program keeps cannot be changed outside a command', () => {
  const { run } = machineOf(initial());
  let kept = initial();
  run((v) => void (kept = { ...v }));
  expect(() => kept.list.pop()).toThrow('outside a command');
  expect(() => kept.map.clear()).toThrow('outside a command');
});

test('a Map that one command drains from its head is rolled back in order', () => {
  const numbers = Array.from({ length: 20_000 }, (_, i) => i);
  const { run, machine } = machineOf(new Map(numbers.map((n) => [n, n])));
  const drain = (map: Map<number, number>): void => {
    while (map.size > 0) map.delete(map.keys().next().value as number);
  };
  expect(() => run((map) => [drain(map), expect.unreachable('refused')])).toThrow('refused');
  expect(machine.query((map) => [...map.keys()])).toEqual(numbers);
});

test('a linked list of any length survives a snapshot', () => {
  type Link = { next?: Link | undefined };
  for (const format of [NEWEST_FORMAT, null]) {
    const { run, machine } = machineOf<Link>({}, format);
    for (let i = 0; i < 20_000; i++) run((head) => void (head.next = { next: head.next }));
    machine.restore([...machine.snapshot()]);
    const lengthOf = (head: Link): number => {
      let length = 0;
      for (let link = head.next; link !== undefined; link = link.next) length++;
      return length;
    };
    expect(machine.query(lengthOf)).toBe(20_000);
  }
});

describe('under a protocol without log formats', () => {
  const restoredBy = <State>(format: number | null, value: State, command: (value: State) => unknown) => {
    const [writer, reader] = [machineOf(value, null), machineOf(value, format)];
    writer.run(command);
    const pieces = [...writer.machine.snapshot()];
    reader.machine.restore(pieces);
    return { reader, isStreamed: pieces[0]?.[0] === 0xc1 };
  };

  test('snapshots have the encoding that earlier releases read', () => {
    const { reader, isStreamed } = restoredBy(7, entries<object>(), (all) => all.set('a', { tags: new Set([1]) }));
    expect([isStreamed, reader.run((all) => all.get('a'))]).toEqual([false, { tags: new Set([1]) }]);
    expect(restoredBy(7, initial(), (v) => v.list.pop()).isStreamed).toBe(false);
  });

  test('snapshots use the new encoding if the earlier one would change the entries', () => {
    const shared = restoredBy(null, entries<object>(), (all) => all.set('b', all.set('a', {})));
    expect(shared.reader.run((all) => all.get('a') === all.get('b'))).toBe(true);
    const key = `${'x'.repeat(70)}\ud83c`;
    expect(restoredBy(null, entries<number>(), (all) => all.set(key, 1)).reader.run((all) => all.get(key))).toBe(1);
  });
});

test('the write digest distinguishes different writes, and ignores reads and rollbacks', () => {
  const digestOf = (...commands: ((value: Value) => unknown)[]): number => {
    const { run, held } = machineOf(initial());
    for (const command of commands) {
      try {
        run(command);
      } catch {
        // Rolled back.
      }
    }
    const digest = held.takeWriteDigest();
    expect(held.takeWriteDigest()).toBe(0);
    return digest;
  };
  const writes: ((value: Value) => unknown)[] = [
    (v) => v.list.length,
    (v) => (v.all.b = 900),
    (v) => (v.all.b = 850),
    (v) => (v.all.c = 850),
    (v) => (v.all.c = { sum: 0.5 }),
    (v) => (v.all.c = { sum: 0.25 }),
    (v) => delete v.all.b,
    (v) => v.list.shift(),
    (v) => v.map.clear(),
    (v) => v.set.add('y'),
    (v) => v.date.setTime(6),
    (v) => v.bytes.fill(1),
  ];
  expect(new Set(writes.map((write) => digestOf(write))).size).toBe(writes.length);
  for (const write of writes) expect(digestOf((v) => [write(v), expect.unreachable()], write)).toBe(digestOf(write));
});

test('a getter that creates objects without end is refused in the value, in a result and in an answer', () => {
  const money = (amount: number): object => ({
    amount,
    get negated() {
      return money(-amount);
    },
  });
  const { machine, run, value } = machineOf<{ price: unknown }>({ price: 0 });
  const refused = expect.objectContaining({ code: 'NOT_PLAIN_DATA' });
  expect(() => run((v) => void (v.price = money(5)))).toThrow(refused);
  expect(() => run((v) => money((v.price = 5)))).toThrow(refused);
  expect(() => machine.query(() => money(5))).toThrow(refused);
  expect(value()).toEqual({ price: 0 });
});
