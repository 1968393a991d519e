import type { Effect } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { recoverState } from '../../../packages/speculative-paxos/src/acceptor/acceptor-log.js';
import { SnapshotRollback } from '../../../packages/speculative-paxos/src/acceptor/snapshot-rollback.js';
import type { SpeculativeLog } from '../../../packages/speculative-paxos/src/acceptor/speculative-log.js';
import { UndoRollback } from '../../../packages/speculative-paxos/src/acceptor/undo-rollback.js';
import { logOf, stateAfter } from '../acceptors.js';

const positionOf = ({ history, chosen, isInstalling }: SpeculativeLog): unknown => [history.length, chosen, isInstalling];

describe('a snapshot from another acceptor', () => {
  test('that matches a prefix of the log only marks that prefix as chosen, and keeps later votes', () => {
    const log = logOf('xyz');
    log.installIfAhead(stateAfter('xy'));
    expect(positionOf(log)).toEqual([3, 2, false]);
  });

  test('that diverges from the log replaces it', () => {
    const log = logOf('xyz');
    log.installIfAhead(stateAfter('yx'));
    expect(positionOf(log)).toEqual([2, 2, true]);
  });

  test('that is behind the chosen prefix is ignored, even if the commands are truncated', () => {
    const log = logOf('');
    log.installIfAhead(stateAfter('xy'));
    log.checkpointed();
    log.installIfAhead(stateAfter('x'));
    expect(positionOf(log)).toEqual([2, 2, false]);
  });

  test('is not installed while a checkpoint is being written', () => {
    const log = logOf('x', { logBytes: 1 });
    log.markChosen(1);
    log.installIfAhead(stateAfter('xyz'));
    expect(positionOf(log)).toEqual([1, 1, false]);
    log.checkpointed();
    log.installIfAhead(stateAfter('xyz'));
    expect(positionOf(log)).toEqual([3, 3, true]);
  });
});

test('an acceptor writes one checkpoint at a time, each when its log has grown enough', () => {
  const effects: Effect['effect'][] = [];
  const log = logOf('xyz', { logBytes: 1 }, ({ effect }) => void effects.push(effect));
  const written = (): number => effects.filter((effect) => effect === 'checkpoint').length;
  const after = [0, 1, 3].map((length) => {
    log.markChosen(length);
    return written();
  });
  log.checkpointed();
  expect([...after, written()]).toEqual([0, 1, 1, 2]);
});

test('the chosen prefix never shrinks', () => {
  const log = logOf('xy');
  log.markChosen(2);
  log.markChosen(1);
  expect(log.chosen).toBe(2);
});

test('recovery fails on a checkpoint without a header, and on an unknown record type', () => {
  const bytes = Uint8Array.of(99, 0, 0, 0, 0);
  const execution = { restore: () => ({ length: 0, hash: 0 }) };
  expect(() => recoverState({ checkpoint: [bytes], records: [] }, execution)).toThrow('does not start with its header record');
  expect(() => recoverState({ records: [bytes] }, execution)).toThrow('99');
});

test.each([SnapshotRollback, UndoRollback])('rolling back a chosen command throws (%o)', (Strategy) => {
  const strategy = new Strategy({ length: 2 } as never);
  expect(() => strategy.rollBack(1, logOf('xy').history)).toThrow('cannot be rolled back to slot 1');
});
