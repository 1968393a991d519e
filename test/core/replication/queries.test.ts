import { expect, test } from 'vitest';
import { Queries } from '../../../packages/core/src/replication/legacy/queries.js';

/** Asks once, and tells how often the whole state was copied for that. */
const asked = <Answer>(query: (state: { users: Record<string, { name: string }>; seen: Map<string, number> }) => Answer) => {
  const state = { users: { ada: { name: 'Ada' } }, seen: new Map([['ada', 1]]) };
  let copies = 0;
  const copy = () => {
    copies++;
    return structuredClone(state);
  };
  const run = () => new Queries(() => {}).ask(query, () => 'find', { shown: (view) => view.of(state), copy });
  return { run, copies: () => copies };
};

test('a query that looks for what is not there fails at once, and nothing is copied for it', () => {
  const { run, copies } = asked(({ users }) => (users.bob as { name: string }).name);
  expect(run).toThrow(/undefined/);
  expect(copies()).toBe(0);
});

test.each([
  ['clones a part', (state: { users: object }) => structuredClone(state.users), { ada: { name: 'Ada' } }],
  ['calls a method of Map by itself', (state: { seen: Map<string, number> }) => Map.prototype.get.call(state.seen, 'ada'), 1],
])('a query that %s, which no view allows, is given a copy', (_, query, answer) => {
  const { run, copies } = asked(query as never);
  expect(run()).toEqual(answer);
  expect(copies()).toBe(1);
});
