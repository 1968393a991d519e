import { describe, expect, test } from 'vitest';
import {
  headRecord,
  membersRecord,
  promiseRecord,
  recoverAcceptor,
} from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { DeferredCheckpoint } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/deferred-checkpoint.js';
import { MIN_DEFERRED_VOTE_BYTES } from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/log-compactor.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import type { Membership } from '../../../../../packages/core/src/replication/log/membership.js';
import { AcceptorBench } from '../../acceptor-bench.js';
import { ballotOf, changingTo, entryOf } from '../../fixtures.js';

/** Two of these entries are enough to defer a checkpoint. */
const ENTRY = { ...entryOf('v'), payload: new Uint8Array(MIN_DEFERRED_VOTE_BYTES / 2) };
const OPTIONS = { ...DEFAULTS, snapshot: { slots: 1000, bytes: 3 * ENTRY.payload.length } };

const vote = (acceptor: AcceptorBench, ballot: string, slots: readonly number[]): void => {
  for (const first of slots)
    acceptor.receive({ kind: 'accept', ballot: ballotOf(ballot), first, entries: [ENTRY], commit: first, truncate: 0 });
};
const truncate = (acceptor: AcceptorBench, ballot: string, below: number) => acceptor.heartbeat(ballot, { commit: below, truncate: below });

/** Returns an acceptor that has voted in the slots below `end` and truncated those below `below`, so that a checkpoint is due. */
const acceptorWith = (below: number, end: number, freeBytes = Number.POSITIVE_INFINITY): AcceptorBench => {
  const acceptor = Object.assign(new AcceptorBench('a', ['a'], 'without a learner', OPTIONS), { freeBytes });
  vote(acceptor, '1.L', [...Array(end).keys()]);
  truncate(acceptor, '1.L', below);
  return acceptor;
};

const recovered = (checkpoint: Iterable<Uint8Array> = [], records: readonly Uint8Array[] = []) => {
  const { promised, log } = recoverAcceptor({ checkpoint: [...checkpoint], records });
  return { round: promised.round, below: log.truncatedBelow, slots: Array.from(log.votes, ({ slot }) => slot) };
};

describe('a checkpoint of an acceptor that retains many bytes of votes', () => {
  test('waits until they are truncated, and leaves later votes in their records', () => {
    const acceptor = acceptorWith(1, 3);
    vote(acceptor, '1.L', [3, 4]);
    truncate(acceptor, '1.L', 2);
    expect(acceptor.checkpoint).toBeUndefined();
    truncate(acceptor, '1.L', 3);
    expect(recovered(acceptor.checkpoint)).toEqual({ round: 1, below: 3, slots: [] });
    expect(recovered(acceptor.checkpoint, acceptor.records)).toEqual({ round: 1, below: 3, slots: [3, 4] });

    acceptor.receive({ kind: 'checkpointed' });
    vote(acceptor, '1.L', [5]);
    truncate(acceptor, '1.L', 5);
    expect(acceptor.records).toHaveLength(1);
    acceptor.restart();
    expect(acceptor.gauges).toMatchObject({ truncatedBelow: 5, votes: 1 });
  });

  test('holds the promise under which they were truncated, whichever later records survive a crash', () => {
    const acceptor = acceptorWith(1, 3);
    acceptor.accept('1.L', 3, ['x']);
    truncate(acceptor, '2.L', 3);
    const { checkpoint, records } = acceptor;
    for (let count = 0; count <= records.length; count++)
      expect(recovered(checkpoint, records.slice(0, count))).toEqual({ round: 2, below: 3, slots: count === 0 ? [] : [3] });
  });

  test('stops waiting when disk space is low, once it frees twice its size', () => {
    const acceptor = acceptorWith(1, 3);
    acceptor.freeBytes = 0;
    acceptor.heartbeat('1.L');
    expect(acceptor.checkpoint).toBeUndefined();
    truncate(acceptor, '1.L', 2);
    expect(recovered(acceptor.checkpoint)).toEqual({ round: 1, below: 2, slots: [2] });
  });

  test('does not wait if disk space is already low, or if it frees more than two snapshot intervals', () => {
    expect(recovered(acceptorWith(3, 5, 0).checkpoint).slots).toEqual([3, 4]);
    expect(recovered(acceptorWith(5, 7).checkpoint).slots).toEqual([5, 6]);
  });

  test('stops waiting when the membership changes, because it can then shrink no further', () => {
    const acceptor = acceptorWith(1, 3);
    acceptor.receive({ kind: 'members', membership: changingTo(['a', 'b'], ['a']) });
    acceptor.heartbeat('1.L');
    expect(recovered(acceptor.checkpoint).slots).toEqual([1, 2]);
  });

  test('ignores truncation after a change of membership', () => {
    const state = recoverAcceptor({ records: [] });
    state.promised = ballotOf('1.L');
    state.log.vote(state.promised, 0, entryOf('x'));
    const deferred = new DeferredCheckpoint(state, 0);
    state.membership = {} as Membership;
    state.promised = ballotOf('2.L');
    state.log.learnCommit(state.promised, 1);
    state.log.truncate(1);
    deferred.onTruncated();
    expect(deferred.followsTruncation).toBe(false);
    expect(recovered(deferred)).toEqual({ round: 1, below: 0, slots: [0] });
  });
});

test('an earlier head record does not lower the promise of a deferred checkpoint', () => {
  const state = recoverAcceptor({ records: [promiseRecord({ round: 1, node: 'a' })] });
  const checkpoint = new DeferredCheckpoint(state, 0);
  const head = headRecord(state);
  state.promised = { round: 2, node: 'b' };
  state.log.learnCommit(state.promised, 9);
  state.log.truncate(9);
  checkpoint.onTruncated();
  expect(recoverAcceptor({ checkpoint: [...checkpoint], records: [head] }).promised).toEqual({ round: 2, node: 'b' });
});

test('a deferred checkpoint follows truncation under the membership that it was created with', () => {
  const state = recoverAcceptor({ records: [membersRecord(changingTo(['a', 'b']))] });
  expect(new DeferredCheckpoint(state, 0).followsTruncation).toBe(true);
});
