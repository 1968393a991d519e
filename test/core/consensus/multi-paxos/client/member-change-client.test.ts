import { type MemberChanges, RefusedError } from '@synod/core';
import { expect, test } from 'vitest';
import { MemberChangeClient } from '../../../../../packages/core/src/consensus/multi-paxos/client/member-change-client.js';

const outcomeOf = (calls: MemberChangeClient, changes: unknown): unknown => {
  let error: unknown;
  calls.change$(changes as MemberChanges).subscribe({ error: (thrown) => (error = thrown) });
  return error;
};

test.each([
  [{}, 'names no node'],
  [undefined, 'names no node'],
  [{ add: 'dd' }, '"add" is "dd", but must be an array'],
  [{ remove: ['a b'] }, '"remove" names "a b"'],
  [{ replace: [7] }, '"replace" names 7'],
  [{ add: ['d'], remove: ['d'] }, 'd is named twice'],
  [{ roles: ['d'] }, '"roles" is ["d"], but must map node names to roles'],
  [{ roles: { d: ['voter'] } }, '"roles" gives d ["voter"]; expected at least one of proposer, leader, acceptor, learner, *'],
  [{ roles: { d: [] } }, 'expected at least one of'],
  [{ remove: ['d'], roles: { d: ['learner'] } }, 'd is listed in both "remove" and "roles"'],
])('a change such as %j is refused, and nothing is sent', (changes, message) => {
  const sent: unknown[] = [];
  const error = outcomeOf(new MemberChangeClient({ now: () => 0, send: (message) => sent.push(message) }), changes);
  expect(error).toBeInstanceOf(RefusedError);
  expect(error).toMatchObject({ code: 'BAD_CHANGE', message: expect.stringContaining(message) });
  expect(sent).toEqual([]);
});

test('a second change at one node is refused as busy until the first completes', () => {
  const calls = new MemberChangeClient({ now: () => 0, send: () => {} });
  expect(outcomeOf(calls, { add: ['d'] })).toBeUndefined();
  expect(outcomeOf(calls, { add: ['e'] })).toMatchObject({ code: 'BUSY' });
  calls.onResponse({ kind: 'synod:memberChangeUpdate', call: 1, status: 'done', reason: '' });
  expect(outcomeOf(calls, { add: ['e'] })).toBeUndefined();
});

test('the result of an abandoned change does not complete the next one', () => {
  const calls = new MemberChangeClient({ now: () => 0, send: () => {} });
  const completed: string[] = [];
  const add = (node: string) => calls.change$({ add: [node] }).subscribe({ complete: () => completed.push(node) });
  add('d').unsubscribe();
  add('e');
  calls.onResponse({ kind: 'synod:memberChangeUpdate', call: 1, status: 'done', reason: '' });
  expect(completed).toEqual([]);
  calls.onResponse({ kind: 'synod:memberChangeUpdate', call: 2, status: 'done', reason: '' });
  expect(completed).toEqual(['e']);
});
