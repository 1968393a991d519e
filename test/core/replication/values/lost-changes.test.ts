import { replicated } from '@synod/core';
import { testValue } from '@synod/core/testing';
import { describe, expect, test } from 'vitest';

const logger = { info() {}, warn() {}, error() {}, debug() {} };

// biome-ignore lint/suspicious/noExplicitAny: the commands below are those of untyped programs.
type Untyped = any;
type Case = [name: string, initial: object, command: (value: Untyped, argument: Untyped) => unknown];

const open = (initial: object, run: Case[2]) =>
  testValue(replicated({ initial, commands: { run }, reads: { all: (value) => value } }), { logger });

describe('a command that writes nothing', () => {
  const cart = { owner: 'ada', items: ['pen'] };
  const reducer = (value: Untyped, item: string) => ({ ...value, items: [...value.items, item] });
  const handlers: Untyped = { lamp: ({ items }: Untyped) => ({ items: items.includes('lamp') ? items.splice(0) : [] }) };

  test.each<Case>([
    ['a spread', cart, reducer],
    ['the result of a reducer', cart, (value, item) => reducer(value, item)],
    ['a changed clone', cart, (value, item) => Object.assign(structuredClone(value), { owner: item })],
    ['a literal with all fields', { count: 0 }, ({ count }) => ({ count: Math.min(count + 1, 9) })],
    ['a dictionary with a new key', {}, (value, key) => ({ ...value, [key]: 1 })],
    ['a dictionary without a key', { lamp: 1, pen: 1 }, (value, key) => (({ [key]: _, ...rest }) => rest)(value)],
    ['a longer array', [], (value, item) => [...value, item]],
    ['a clone under the same name', cart, (value) => (value = structuredClone(value)) && value.items.pop() && value],
    ['the result of one branch', cart, (value, item) => (item === 'pen' ? value.items.push(item) : { ...value, owner: item })],
    ['a count in one branch', { count: 0 }, (value, item) => (item === 'pen' ? value.count-- : { ...value, count: value.count + 1 })],
    ['a count beside a field of another type', { count: 0, at: new Date(0) }, (value) => ({ ...value, count: 1, at: Number('1') })],
    ['an array in place of a Set', { tags: new Set() }, (value, item) => ({ ...value, tags: [...value.tags, item] })],
    ['a changed rest', cart, ({ ...next }) => (next.owner = 'bob') && next],
    ['a later date', { due: new Temporal.PlainDate(2027, 3, 1) }, (value) => ({ ...value, due: value.due.add({ days: 1 }) })],
  ])('is refused if it returns the next state as %s', (_, initial, command) => {
    expect(() => open(initial, command).run('lamp')).toThrow('it returned the next state and changed nothing');
  });

  test.each<Case>([
    ['the value', cart, (value) => value],
    ['an equal copy', cart, (value) => structuredClone(value)],
    ['some fields', cart, (value) => ({ items: value.items.length })],
    ['the value with a verdict', cart, (value) => ({ ...value, ok: false })],
    ['what it has removed', { items: ['pen'] }, (value, item) => ({ items: value.items.includes(item) ? value.items.splice(0) : [] })],
    ['what a handler has removed', { items: ['pen'] }, (value, item) => handlers[item](value)],
    ['what it has taken', { count: 5 }, (value) => ({ count: value.count > 9 ? value.count-- : 0 })],
    ['an amount for each key', { a: 1, b: 2 }, (value) => Object.fromEntries(Object.keys(value).map((key) => [key, 0]))],
    ['the entry of a key', {}, (value, key) => ({ [key]: value[key] ?? 0 })],
    ['some items', ['pen'], (value, item) => value.filter((each: string) => each === item)],
  ])('may return %s', (_, initial, command) => {
    const value = open(initial, command);
    expect(value.run('lamp')).toEqual(command(structuredClone(initial), 'lamp'));
  });
});

describe('a command that finds nothing to change may return a view of the value', () => {
  const release = (booking: Untyped) => Object.assign(booking, { isReleased: true });
  const hold = (value: Untyped, item: string) => value.items.includes(item) || value.items.push(item);

  test.each<Case>([
    [
      'without a secret, within another object',
      { name: 'lamp', secret: 'a' },
      (value, name) => {
        if (value.name !== name) value.name = name;
        return { view: { ...value, secret: '***' } };
      },
    ],
    [
      'with a set as a text',
      { tags: new Set(['lamp']) },
      (value, tag) => {
        if (!value.tags.has(tag)) value.tags.add(tag);
        return { ...value, tags: [...value.tags].join() };
      },
    ],
    [
      'as JSON',
      { holds: new Map(), at: new Date(0) },
      (value, item) => {
        value.holds.delete(item);
        return JSON.parse(JSON.stringify(value));
      },
    ],
    ['with a count', { items: ['lamp'] }, (value, item) => hold(value, item) && { ...value, items: value.items.length }],
    [
      'that a callback maps',
      { items: [{ id: 'pen' }] },
      ({ items }, id) => ({ items: items.filter((each: Untyped) => each.id === id).map(release) }),
    ],
  ])('%s', (_, initial, command) => {
    expect(open(initial, command).run('lamp')).toEqual(command(structuredClone(initial), 'lamp'));
  });
});

test.each<Case>([
  ['a number', { count: 0 }, (value) => ({ ...value, count: value.count++ })],
  ['a date', { at: new Date(0), count: 0 }, (value) => ({ ...value, count: value.at.setTime(value.at.getTime() + 1) })],
  ['a field to what it was', { count: 0 }, (value) => ({ ...value, count: (value.count = 0) + 1 })],
])('a command that has set %s may return a changed copy', (_, initial, command) => {
  expect(open(initial, command).run()).toEqual(command(structuredClone(initial), undefined));
});

describe('a command that calls an async helper', () => {
  test.each<[string, () => unknown]>([
    ['await', async () => await 1],
    ['then', () => Promise.resolve().then(() => {})],
  ])('is refused and rolled back if that continues after %s', (_, helper) => {
    const value = open([], (items) => void [items.push(1), helper()]);
    expect(() => value.run()).toThrow('it started asynchronous work');
    expect(value.all()).toEqual([]);
  });

  test('succeeds if that has finished', () => {
    const add = async (items: number[]) => items.push(1);
    const value = open([], (items) => void add(items));
    value.run();
    expect(value.all()).toEqual([1]);
  });
});
