import { expect, test } from 'vitest';
import { QueryRunner } from '../../../../packages/core/src/replication/legacy/query-runner.js';

/** Prepares one query, and counts the copies of the whole state that it causes. */
const asked = <Answer>(query: (state: { users: Record<string, { name: string }>; seen: Map<string, number> }) => Answer) => {
  const state = { users: { ada: { name: 'Ada' } }, seen: new Map([['ada', 1]]) };
  let copies = 0;
  const copy = () => {
    copies++;
    return structuredClone(state);
  };
  const run = () => new QueryRunner(() => {}).run(query, () => 'find', { readonlyView: (view) => view.of(state), copy });
  return { run, copies: () => copies };
};

test('a query that throws on a missing key fails without copying the state', () => {
  const { run, copies } = asked(({ users }) => (users.bob as { name: string }).name);
  expect(run).toThrow(/undefined/);
  expect(copies()).toBe(0);
});

test('a query that calls Map.prototype.get directly, which no view supports, runs on a copy', () => {
  const { run, copies } = asked(({ seen }) => Map.prototype.get.call(seen, 'ada'));
  expect([run(), copies()]).toEqual([1, 1]);
});

test('structuredClone copies only its argument, and the query may change the clone', () => {
  const native = structuredClone;
  const { run, copies } = asked(({ users, seen }) => {
    const clones = [structuredClone(users), structuredClone({ all: Object.values(users), seen })] as const;
    clones[1].seen.set('bob', 2);
    return [...clones, seen.size];
  });
  const seen = new Map(Object.entries({ ada: 1, bob: 2 }));
  expect(run()).toEqual([{ ada: { name: 'Ada' } }, { all: [{ name: 'Ada' }], seen }, 1]);
  expect([copies(), structuredClone]).toEqual([0, native]);
});

test('structuredClone still refuses a function', () => {
  const native = structuredClone;
  expect(asked(({ users }) => structuredClone([users, () => 1])).run).toThrow(/could not be cloned/);
  expect(structuredClone).toBe(native);
});
