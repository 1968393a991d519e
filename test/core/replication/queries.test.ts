import { expect, test } from 'vitest';
import { QueryRunner } from '../../../packages/core/src/replication/legacy/query-runner.js';

/** Asks once, and tells how often the whole state was copied for that. */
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

test('a query that looks for what is not there fails at once, and nothing is copied for it', () => {
  const { run, copies } = asked(({ users }) => (users.bob as { name: string }).name);
  expect(run).toThrow(/undefined/);
  expect(copies()).toBe(0);
});

test('a query that calls a method of Map by itself, which no view allows, is given a copy', () => {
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
