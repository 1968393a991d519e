import { expect, test } from 'vitest';
import {
  acceptorCheckpoint,
  leaseRecord,
  recoverAcceptor,
  timeOffsetRecord,
  votesRecord,
} from '../../../../../packages/core/src/consensus/multi-paxos/acceptor/acceptor-log.js';
import { barrierEntry, type Entry, EXACT_FORMAT } from '../../../../../packages/core/src/replication/log/entry.js';
import { ballotOf, entryOf } from '../../fixtures.js';

test('a vote for a barrier enables the records of the log time offset only in a format whose readers know them', () => {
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

test('a checkpoint keeps the longest lease, and the commit indexes that prove the votes of earlier leaders', () => {
  const votes = [votesRecord(ballotOf('1.A'), 0, [entryOf('x')], 1), votesRecord(ballotOf('2.B'), 1, [entryOf('y')], 2)];
  const checkpoint = [...acceptorCheckpoint(recoverAcceptor({ records: [leaseRecord(400), ...votes] }))];
  const { longestLease, log } = recoverAcceptor({ checkpoint, records: [] });
  expect([longestLease, log.decidedFrom(0).entries.length]).toEqual([400, 2]);
});
