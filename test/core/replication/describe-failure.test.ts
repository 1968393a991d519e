import { expect, test } from 'vitest';
import { actorFailed } from '../../../packages/core/src/actor/actor-error.js';
import {
  describeFailure,
  rollBackAfterThrow,
  stateNotKeptError,
  threwAloneError,
} from '../../../packages/core/src/replication/apply-errors.js';

const SECRET = 'tulip-harbour-42';

const failedRollback = (): unknown => {
  const rollback = (): never => {
    throw new RangeError(`second ${SECRET}`);
  };
  try {
    return rollBackAfterThrow({ rollback }, () => 'slot 3', new Error(`first ${SECRET}`));
  } catch (error) {
    return error;
  }
};

test.each([
  ['an error', threwAloneError('slot 3', new TypeError(`bad\n${SECRET}`)), 'at slot 3: TypeError. Other replicas'],
  ['a string', threwAloneError('slot 3', SECRET), 'at slot 3: an error. Other replicas'],
  ['two errors', failedRollback(), 'at slot 3. It also threw while replaying earlier commands for the rollback: RangeError. This'],
  ["an actor's error", actorFailed({ node: 'a', group: 'g', role: 'r' }, new Error(SECRET)), 'role r of group g failed: Error'],
])('status and events omit the message of %s that the program threw, and the log keeps it', (_, failure, expected) => {
  expect(String(failure)).toContain(SECRET);
  expect(describeFailure(failure)).toContain(expected);
  expect(describeFailure(failure)).not.toContain(SECRET);
});

test('status and events keep the error of a system call', () => {
  expect(describeFailure(stateNotKeptError(3, new Error('EIO: i/o error, write')))).toContain('EIO: i/o error, write');
});
