import { type ActorContext, type Ballot, type Effect, Effects } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { AddressBook } from '../../../../packages/core/src/actor/address.js';
import { AcceptorRules, type Triple } from '../../../../packages/core/src/consensus/synod/acceptor/acceptor-rules.js';
import type { Nack } from '../../../../packages/core/src/consensus/synod/messages.js';
import { Schedule } from './schedule.js';
import { utf8 } from './scripted-roles.js';

const NO_BALLOT: Ballot = { round: 0, node: '' };

test('an acceptor votes for one value per ballot, and persists a vote once', () => {
  const state: Triple = { promised: NO_BALLOT, voted: NO_BALLOT, value: new Uint8Array(0) };
  const done: Effect[] = [];
  const context = { tracing: false, gauges: {} } as Pick<ActorContext, 'tracing' | 'gauges'>;
  const rules = new AcceptorRules(context, new Effects((effect) => done.push(effect)), state);
  const proposer = new AddressBook(['A']).of('A', 'decree', 'proposer');
  const accept = (value: string): boolean =>
    rules.accept({ kind: 'accept', ballot: { round: 1, node: 'A' }, value: utf8.encode(value) }, proposer);
  expect([accept('x'), accept('x'), accept('y')]).toEqual([true, true, false]);
  expect(utf8.decode(state.value)).toBe('x');
  expect(done.filter(({ effect }) => effect === 'persist')).toHaveLength(1);
});

/** A has started its second ballot. The promise and the vote of a3 for the first ballot are still in flight. */
const asksAgain = () => {
  const s = new Schedule();
  const late = (kind: string) => s.take(({ from, message }) => from.node === 'a3' && message.kind === kind)[0]!;
  s.propose('A', 'x').deliver('prepare', 'A', 'a1,a2,a3');
  const promise = late('promise');
  s.answers('A');
  s.deliver('accept', 'A', 'a3');
  const vote = late('accepted');
  s.lose().propose('B', 'y').deliver('prepare', 'B', 'a1,a2');
  s.lose().fire('A', 'retry').deliver('accept', 'A', 'a1');
  s.answers('A');
  s.lose().fire('A', 'backOff');
  return { s, promise, vote };
};

/** Delivers a request from A to these acceptors, and their replies to A. */
const exchange = (s: Schedule, kind: string, node: string): void => {
  s.deliver(kind, 'A', node);
  s.answers('A');
};

test('a promise at an earlier ballot does not count', () => {
  const { s, promise } = asksAgain();
  const proposes = (): boolean => s.wire.some(({ message }) => message.kind === 'accept');
  exchange(s, 'prepare', 'a1');
  s.deliverEnvelope(promise);
  expect(proposes()).toBe(false);
  exchange(s, 'prepare', 'a2');
  expect(proposes()).toBe(true);
});

test('a promise counts only if both its ballot and its nonce match the current phase 1', () => {
  const s = new Schedule();
  s.propose('A', 'x').deliver('prepare', 'A', 'a1,a2');
  const promises = s.take(({ message }) => message.kind === 'promise');
  for (const { from, message } of promises)
    for (const other of [{ nonce: 0 }, { ballot: { round: 2, node: 'A' } }])
      s.sendBetween(from.node, 'A', 'proposer', { ...message, ...other });
  expect(s.gauges('A', 'proposer').phase).toBe('preparing');
  for (const promise of promises) s.deliverEnvelope(promise);
  expect(s.gauges('A', 'proposer').phase).toBe('proposing');
});

test('a proposer ignores a nack with an implausibly high ballot, which would make acceptors reject all its later ballots', () => {
  // With one proposer, no other can decide the value.
  const s = new Schedule({ proposers: ['A'] });
  s.propose('A', 'x').lose();
  const nack: Nack = { kind: 'nack', ballot: { round: 1, node: 'A' }, promised: { round: 2 ** 40, node: 'A' } };
  s.sendBetween('a1', 'A', 'proposer', nack).fire('A', 'backOff').deliverAll();
  expect(s.decided.get('A')).toBe('x');
});

test('a vote at an earlier ballot does not count', () => {
  const { s, vote } = asksAgain();
  exchange(s, 'prepare', 'a1,a2');
  exchange(s, 'accept', 'a1');
  s.deliverEnvelope(vote);
  expect(s.decided.get('A')).toBeUndefined();
  exchange(s, 'accept', 'a2');
  expect(s.decided.get('A')).toBe('x');
});
