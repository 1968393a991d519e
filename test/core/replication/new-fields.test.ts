import { expect, test } from 'vitest';
import { fieldPathsOf, newFieldPaths } from '../../../packages/core/src/replication/new-fields.js';

type Fields = Record<string, unknown>;

const isRecord = (value: unknown): value is Fields => value?.constructor === Object;

/** Returns the fields of `initial` that a state gets, after a program with the initial state `before`. */
const added = (before: Fields, state: Fields, initial: Fields): string[] =>
  newFieldPaths(initial, state, fieldPathsOf(before, isRecord), isRecord).map((path) => path.join('.'));

test('only the outermost missing fields are new, and only within records', () => {
  const before = { stats: { orders: 0 }, list: [], user: null };
  const initial = { stats: { orders: 0, refunds: { count: 0 } }, list: [{ a: 1 }], user: { name: '' }, toString: 1 };
  expect(added(before, before, initial)).toEqual(['stats.refunds', 'toString']);
});

test('a deleted field is not new', () => {
  const initial = { stock: { apples: 1 }, note: '' };
  expect(added(initial, { stock: {} }, { ...initial, stock: { apples: 1, pears: 1 } })).toEqual(['stock.pears']);
});

test.each([
  ['3b241101-e2bb-4255-8caf-4136c566a962', 'f47ac10b-58cc-4372-a567-0e02b2c3d479'],
  ['a3f9c2', 'be07d1'],
  ['VqStGXRwZjdHiBmyTxKpQ', 'UakgbJmgJDMbcJqLnWeRt'],
  ['1767225600000', '1767225600001'],
])('the key %s is not added again as %s, even after its deletion', (first, second) => {
  const before = { users: { [first]: 1 } };
  for (const state of [before, { users: {} }]) expect(added(before, state, { users: { [second]: 1, guest: 1 } })).toEqual(['users.guest']);
});

test('a key that is not a name is added if it replaces none, and a name even if it does', () => {
  const before = { 'eu-west': 1, bucket: '' };
  expect(added(before, before, { 'eu-west': 1, 'us-east': 1, s3Bucket: '' })).toEqual(['us-east', 's3Bucket']);
  expect(added(before, before, { maxTTL: 1, MAX_AGE: 1, created_at: 1, größe: 1 })).toHaveLength(4);
});
