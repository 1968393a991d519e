import { msgpack } from '@synod/core';
import { expect, test } from 'vitest';
import { decodeData, encodeData } from '../../../../packages/core/src/replication/values/compatible-data-encoding.js';
import { plainCopy } from '../../../../packages/core/src/replication/values/plain-copy.js';

const kept = <Data>(data: Data): Data => decodeData(encodeData(data)) as Data;

test('an object in two places is one object afterwards, also if it contains itself', () => {
  const user: { name: string; friends: unknown[] } = { name: 'ada', friends: [] };
  user.friends.push(user);
  const state = kept({
    all: new Map<unknown, unknown>([['ada', user]]),
    last: user,
    seen: new Set([user]),
    named: Object.assign(['x'], { index: 0, user }),
  });
  expect(state.last.friends[0]).toBe(state.last);
  expect(state.all.get('ada')).toBe(state.last);
  expect([...state.seen]).toEqual([state.last]);
  expect(state.named.user).toBe(state.last);
});

test('earlier versions still read their lossy encoding', () => {
  const [first, ...more] = encodeData({ all: new Map([['ada', { visits: 1 }]]), none: -0 });
  expect(more).toHaveLength(1);
  expect(msgpack().decode(first)).toEqual({ all: { ada: { visits: 1 } }, none: 0 });
  const plain = { all: { ada: { at: new Date(5), tags: ['a', null, undefined] } } };
  expect(encodeData(plain)).toEqual([msgpack().encode(plain)]);
});

test('shared references are encoded once', () => {
  let value: unknown = { end: true };
  for (let i = 0; i < 60; i++) value = [value, value];
  const [every, exact] = encodeData(value);
  expect(every).toHaveLength(0);
  expect(exact?.length).toBeLessThan(2000);
  expect(encodeData(kept(value))[1]).toEqual(exact);
});

class Order {
  constructor(readonly items: string[]) {}
  count(): number {
    return this.items.length;
  }
}

test('below log format 12, an instance of a class is stored as its data, or as the result of its toJSON', () => {
  const order = new Order(['x']);
  const { copy, instance, lost } = plainCopy<{ order: object; at: unknown }>(
    { order, at: new URL('http://127.0.0.1/') },
    { legacy: 'state' },
  );
  expect(lost).toBeUndefined();
  expect(instance).toBe(order);
  expect(Object.getPrototypeOf(copy.order)).toBe(Object.prototype);
  expect(copy).toEqual({ order: { items: ['x'] }, at: 'http://127.0.0.1/' });
});

test('a getter is stored as its value, and the copy of a frozen object is mutable', () => {
  const cart = Object.freeze({
    items: Object.freeze(['x']),
    get count() {
      return this.items.length;
    },
  });
  const { copy } = plainCopy({ cart });
  (copy.cart.items as string[]).push('y');
  expect(copy).toEqual({ cart: { items: ['x', 'y'], count: 1 } });
  expect(kept({ cart })).toEqual({ cart: { items: ['x'], count: 1 } });
});

test.each([
  [{ users: [{ greet: () => 1 }] }, '.users[0].greet is a function'],
  [{ 'odd name': new Map([['a', Symbol('x')]]) }, '["odd name"].get("a") is a symbol'],
  [{ done: Promise.resolve() }, '.done is a Promise that was not awaited'],
  [{ why: new Error('x') }, '.why is an Error'],
  [{ like: /x/ }, '.like is a RegExp'],
])('a value that is not plain data is named: $1', (value, found) => {
  expect(plainCopy(value).lost).toMatchObject({ code: 'NOT_PLAIN_DATA', found });
});
