import { colocated } from '@synod/core';
import { type ActorContext, Effects } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { RequestForwarder } from '../../../../../packages/core/src/consensus/multi-paxos/leader/request-forwarder.js';
import type { ReadIndexRequest, Request } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { MembershipView } from '../../../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import { placementOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { addressOf } from '../../fixtures.js';
import { clusterOf } from '../../membership-helpers.js';

const request = (seq: number, hops = 0): Request => ({
  kind: 'request',
  origin: 'p',
  session: 1,
  seq,
  floor: 1,
  hops,
  learner: 'p',
  payload: new Uint8Array(1),
});
const read = (id: number): ReadIndexRequest => ({ kind: 'synod:readIndexRequest', origin: 'p', id, hops: 0, queries: [] });

/** Returns a forwarder on a node that considers `watch.freshLeader` the leader. */
const forwarding = () => {
  const sent: unknown[] = [];
  const watch: { freshLeader: string | undefined; leaderClock: undefined } = { freshLeader: undefined, leaderClock: undefined };
  const effects = new Effects((effect) => {
    if (effect.effect === 'send') sent.push([`${effect.to.role} of ${effect.to.node}`, effect.message]);
  });
  const context = { self: addressOf('a', 'leader'), address: (role: string, node = 'a') => addressOf(node, role) } as ActorContext;
  return {
    sent,
    watch,
    waits: new RequestForwarder(context, effects, watch, MembershipView.of(placementOf(colocated(['a', 'b', 'c'])))),
  };
};

describe('a request to a node that is not the leader', () => {
  test('is forwarded to the known leader, and the proposer receives a hint', () => {
    const { sent, watch, waits } = forwarding();
    watch.freshLeader = 'b';
    waits.onRequest(request(7));
    waits.onReadIndexRequest(read(3));
    const leaderIs = ['proposer of p', { kind: 'leaderIs', node: 'b' }];
    expect(sent).toEqual([['leader of b', { ...request(7), hops: 1 }], leaderIs, ['leader of b', { ...read(3), hops: 1 }], leaderIs]);
    expect(waits.waiting).toBe(0);
  });

  test('is forwarded at most twice', () => {
    const { sent, watch, waits } = forwarding();
    watch.freshLeader = 'b';
    waits.onRequest(request(7, 1));
    expect(sent).toMatchObject([
      ['leader of b', { hops: 2 }],
      ['proposer of p', {}],
    ]);
    waits.onRequest(request(7, 2));
    expect(sent.length).toBe(2);
    expect(waits.waiting).toBe(0);
  });

  test('waits while no leader is known, and is then forwarded in order', () => {
    const { sent, watch, waits } = forwarding();
    waits.onReadIndexRequest(read(1));
    for (const seq of [7, 8, 7]) waits.onRequest(request(seq));
    waits.drainToLeader();
    expect([sent, waits.waiting]).toEqual([[], 2]);
    watch.freshLeader = 'c';
    waits.drainToLeader();
    expect(
      sent.map((one) => (one as [string, Request & ReadIndexRequest])[1]).filter(({ kind }) => String(kind) !== 'leaderIs'),
    ).toMatchObject([{ seq: 7 }, { seq: 8 }, { id: 1 }]);
    expect(waits.waiting).toBe(0);
  });

  test('is handled locally once this node becomes the leader', () => {
    const { sent, waits } = forwarding();
    const taken: (Request | ReadIndexRequest)[] = [];
    const take = (asked: Request | ReadIndexRequest): unknown => taken.push(asked);
    for (const seq of [7, 8]) waits.onRequest(request(seq));
    waits.onReadIndexRequest(read(1));
    waits.drainToLeader({ onRequest: take, onReadIndexRequest: take });
    waits.drainToLeader({ onRequest: take, onReadIndexRequest: take });
    expect([taken, sent]).toEqual([[request(7), request(8), read(1)], []]);
  });
});

test('a removed leader does not bounce requests between nodes during the next election', () => {
  const t = clusterOf('ABC', '');
  // The Prepare messages of the next candidate are lost at first.
  t.mute('B,C→*', 'prepare').changeMembers('B', { remove: ['A'] });
  for (let ms = 0; t.traced.findLast(({ event }) => event === 'stand')?.node === 'A' && ms < 10_000; ms += 5) t.runFor(5);
  t.submit('A', 'x');
  for (let i = 0; i < 20; i++) t.release(t.hold('*→*'));
  expect(t.onWire()).toEqual([]);
  t.heal().runFor(1000);
  expect(t.applied('B')).toEqual(['begun', 'x']);
});

test('of the held requests that the new leader will refuse, only one per proposer is forwarded', () => {
  const { sent, watch, waits } = forwarding();
  for (const [seq, origin, ballot] of [
    [1, 'p', '2.c'],
    [2, 'p', '2.c'],
    [3, 'q', '2.c'],
    [4, 'p', '3.b'],
    [5, 'p', undefined],
  ] as const)
    waits.onRequest({ ...request(seq), origin, ballot });
  watch.freshLeader = 'b';
  waits.drainToLeader();
  const forwarded = (sent as [string, Request][]).filter(([to]) => to === 'leader of b');
  expect(forwarded.map(([, { seq }]) => seq)).toEqual([1, 3, 4, 5]);
});
