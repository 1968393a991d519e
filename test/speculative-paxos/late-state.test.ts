import type { Effect } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { recoverState } from '../../packages/speculative-paxos/src/acceptor/acceptor-log.js';
import { SnapshotRollback } from '../../packages/speculative-paxos/src/acceptor/snapshot-rollback.js';
import type { Log } from '../../packages/speculative-paxos/src/acceptor/speculative-log.js';
import { UndoRollback } from '../../packages/speculative-paxos/src/acceptor/undo-rollback.js';
import { logOf, stateAfter } from './acceptors.js';

const placeOf = ({ history, chosen, isInstalling }: Log): unknown => [history.length, chosen, isInstalling];

describe('a state that comes from another acceptor', () => {
  test('of what the log begins with only tells that this is chosen: later votes are kept', () => {
    const log = logOf('xyz');
    log.installIfAhead(stateAfter('xy'));
    expect(placeOf(log)).toEqual([3, 2, false]);
  });

  test('of another log replaces what was executed', () => {
    const log = logOf('xyz');
    log.installIfAhead(stateAfter('yx'));
    expect(placeOf(log)).toEqual([2, 2, true]);
  });

  test('of less than is known to be chosen changes nothing, though the commands are forgotten', () => {
    const log = logOf('');
    log.installIfAhead(stateAfter('xy'));
    log.checkpointed();
    log.installIfAhead(stateAfter('x'));
    expect(placeOf(log)).toEqual([2, 2, false]);
  });

  test('waits until the checkpoint is durable that is being written', () => {
    const log = logOf('x', { logBytes: 1 });
    log.learn(1);
    log.installIfAhead(stateAfter('xyz'));
    expect(placeOf(log)).toEqual([1, 1, false]);
    log.checkpointed();
    log.installIfAhead(stateAfter('xyz'));
    expect(placeOf(log)).toEqual([3, 3, true]);
  });
});

test('an acceptor writes one checkpoint at a time, of a state as it was when the log had grown enough', () => {
  const effects: Effect['effect'][] = [];
  const log = logOf('xyz', { logBytes: 1 }, ({ effect }) => void effects.push(effect));
  const written = (): number => effects.filter((effect) => effect === 'checkpoint').length;
  const after = [0, 1, 3].map((length) => {
    log.learn(length);
    return written();
  });
  log.checkpointed();
  expect([...after, written()]).toEqual([0, 1, 1, 2]);
});

test('an acceptor never knows less to be chosen than before', () => {
  const log = logOf('xy');
  log.learn(2);
  log.learn(1);
  expect(log.chosen).toBe(2);
});

test('an acceptor does not begin on what none has written', () => {
  const bytes = Uint8Array.of(99, 0, 0, 0, 0);
  const execution = { restore: () => ({ length: 0, hash: 0 }) };
  expect(() => recoverState({ checkpoint: [bytes], records: [] }, execution)).toThrow('does not start with its header record');
  expect(() => recoverState({ records: [bytes] }, execution)).toThrow('99');
});

test.each([SnapshotRollback, UndoRollback])('a state machine goes back behind nothing that is chosen: the node stops (%o)', (Way) => {
  const way = new Way({ length: 2 } as never);
  expect(() => way.rollBack(1, logOf('xy').history)).toThrow('cannot be rolled back to slot 1');
});
