import { describe, expect, test } from 'vitest';
import { type DataEpoch, type DataEpochs, lastEpochOf } from '../../../../../packages/core/src/consensus/enrolment/data-epochs.js';
import type { Enrol } from '../../../../../packages/core/src/consensus/enrolment/messages.js';
import {
  acceptorCheckpoint,
  recoverAcceptor,
  timeOffsetRecord,
  votesRecord,
} from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import { barrierEntry, type Entry, EXACT_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import { AcceptorBench } from '../../acceptor-bench.js';
import { addressOf, ballotOf, entryOf } from '../../fixtures.js';

describe('the persisted state of an acceptor', () => {
  const options = { ...DEFAULTS, snapshot: { slots: 1000, bytes: 400 } };

  test('keeps its epochs from the last one that every acceptor has recorded, also in a checkpoint', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2'], 'without a learner', options);
    const epochs = (): DataEpochs => (acceptor.start().find(({ kind }) => kind === 'enrol') as Enrol).epochs;
    const answer = (recorded: DataEpoch, ...nodes: string[]): void => {
      for (const node of nodes)
        acceptor.receive({ kind: 'enrolled', generation: 'first', recorded, formed: true, admitted: true }, addressOf(node, 'acceptor'));
    };
    const two = epochs();
    answer(lastEpochOf(two), 'a1');
    const three = epochs();
    expect(three).toEqual({ first: 1, nonces: [...two.nonces, expect.any(Number)] });
    answer(lastEpochOf(three), 'a1', 'a2');
    const four = epochs();
    expect(four).toEqual({ first: 3, nonces: [lastEpochOf(three).nonce, expect.any(Number)] });
    answer(lastEpochOf(four), 'a1', 'a2');
    for (let slot = 0; acceptor.checkpoint === undefined; slot++) acceptor.accept('1.A', slot, ['x'], { commit: slot, truncate: slot });
    const five = epochs();
    expect(five).toEqual({ first: 4, nonces: [lastEpochOf(four).nonce, expect.any(Number)] });
    expect(epochs()).toEqual({ first: 4, nonces: [...five.nonces, expect.any(Number)] });
  });

  test('is rejected as an old copy however often that copy was started', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3']);
    for (let starts = 0; starts < 1100; starts++) acceptor.start();
    const recorded = { epoch: 2, nonce: 2 ** 32 - 1 };
    const answer = { kind: 'enrolled', generation: 'first', recorded, formed: true, admitted: true } as const;
    expect(() => acceptor.receive(answer, addressOf('a2', 'acceptor'))).toThrow('is an old copy');
  });

  test('of a new acceptor starts at the truncation point of the others, also after a restart', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3'], 'without a learner', DEFAULTS, () => {}, 500);
    expect(acceptor.prepare('1.A')).toMatchObject([{ kind: 'promise', chosen: 500, truncated: 500, votes: [] }]);
    expect(acceptor.accept('1.A', 3, ['x'])).toMatchObject([{ kind: 'accepted', first: 3 }]);
    expect(acceptor.accept('1.A', 500, ['y'])).toMatchObject([{ kind: 'accepted', first: 500 }]);
    acceptor.restart();
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise', chosen: 500, truncated: 500, votes: [{ slot: 500 }] }]);
  });

  // Found by seed 210727 of multi-paxos-store on seven nodes: a late enrolment of a rejected copy reached a node that had lost its data.
  test('is not rejected on the evidence of an acceptor that is not formed', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3']);
    for (let starts = 0; starts < 3; starts++) acceptor.start();
    const recorded = { epoch: 2, nonce: 2 ** 32 - 1 };
    const answer = { kind: 'enrolled', generation: 'first', recorded, admitted: false } as const;
    acceptor.receive({ ...answer, formed: false }, addressOf('a2', 'acceptor'));
    expect(() => acceptor.receive({ ...answer, formed: true }, addressOf('a2', 'acceptor'))).toThrow('is an old copy');
  });

  // Found by seed 600758 of multi-paxos-flexible on three nodes: the record of an epoch was lost along with a rejected copy.
  test('counts as recorded everywhere only once every acceptor that recorded it is admitted itself', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3']);
    acceptor.start();
    const { epochs } = acceptor.start().find(({ kind }) => kind === 'enrol') as Enrol;
    const answer = { kind: 'enrolled', generation: 'first', recorded: lastEpochOf(epochs), formed: true } as const;
    const isRecordedAfter = (node: string, admitted: boolean): unknown => {
      acceptor.receive({ ...answer, admitted }, addressOf(node, 'acceptor'));
      return acceptor.gauges.onRecord;
    };
    expect(isRecordedAfter('a1', true)).toBe(false);
    expect(isRecordedAfter('a2', true)).toBe(false);
    expect(isRecordedAfter('a3', false)).toBe(false);
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise' }]);
    expect(isRecordedAfter('a3', true)).toBe(true);
  });

  test('stays in its last epoch once the list of epochs is full, and is still admitted', () => {
    const acceptor = new AcceptorBench('a1', ['a1', 'a2', 'a3']);
    for (let starts = 0; starts < 1100; starts++) acceptor.start();
    const { epochs } = acceptor.start().find(({ kind }) => kind === 'enrol') as Enrol;
    expect(epochs.nonces.length).toBe(1024);
    for (const node of ['a1', 'a2'])
      acceptor.receive(
        { kind: 'enrolled', generation: 'first', recorded: lastEpochOf(epochs), formed: true, admitted: true },
        addressOf(node, 'acceptor'),
      );
    expect(acceptor.prepare('2.B')).toMatchObject([{ kind: 'promise' }]);
  });

  test('is rejected if an acceptor did not write it', () => {
    expect(() => recoverAcceptor({ records: [Uint8Array.of(99)] })).toThrow(/a record of unknown kind 99.* written by a newer version/);
    expect(() => recoverAcceptor({ records: [Uint8Array.of(1, 0, 0)] })).toThrow('bytes expected');
  });
});

test('the log time offset may be persisted only after a vote for a barrier in a format whose readers know that record', () => {
  const offsetsAfter = (entry: Entry): unknown[] => {
    const state = recoverAcceptor({ records: [votesRecord(ballotOf('1.A'), 0, [entry], 0)] });
    return [
      state.ahead,
      recoverAcceptor({ checkpoint: [...acceptorCheckpoint({ ...state, ahead: undefined } as never)], records: [] }).ahead,
    ];
  };
  expect(offsetsAfter(barrierEntry(0, '1.A', EXACT_FORMAT - 1))).toEqual([undefined, undefined]);
  expect(offsetsAfter(barrierEntry(0, '1.A', EXACT_FORMAT))).toEqual([0, 0]);
  const barrier = votesRecord(ballotOf('2.B'), 1, [barrierEntry(0, '2.B', EXACT_FORMAT)], 0);
  expect(recoverAcceptor({ records: [timeOffsetRecord(-300), barrier] }).ahead).toBe(-300);
});

test('a checkpoint splits many votes into chunks, and recovery reports the log after the checkpoint and after each record', () => {
  const entries = Array.from({ length: 5 }, () => ({ ...entryOf('x'), payload: new Uint8Array(40_000) }));
  const checkpoint = [...acceptorCheckpoint(recoverAcceptor({ records: [votesRecord(ballotOf('1.A'), 0, entries, 0)] }))];
  const sizes: number[] = [];
  recoverAcceptor({ checkpoint, records: [votesRecord(ballotOf('1.A'), 5, [entryOf('y')], 0)] }, ({ size }) => sizes.push(size));
  expect([checkpoint.length, sizes]).toEqual([4, [5, 6]]);
});
