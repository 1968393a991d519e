import { silentLogger } from '@synod/core';
import { expect, test } from 'vitest';
import { reportCommandFailures, rollBackAfterThrow } from '../../../packages/core/src/replication/apply-errors.js';

test('commands of one batch that throw the same error are logged in one line', () => {
  const lines: string[] = [];
  const notices: unknown[] = [];
  const threw = [3, 4, 7, 9].map((command) => ({ command, cause: new Error(command === 7 ? 'no money' : 'no such tenant') }));
  reportCommandFailures(
    { logger: { ...silentLogger, warn: (message) => void lines.push(message) } },
    { notify: (notice: unknown) => void notices.push(notice) } as never,
    12,
    threw,
    'Return a result',
  );
  expect(lines).toEqual([
    expect.stringMatching(
      /^the state machine threw at slot 12, command 3 of its batch, and at 2 more of that batch: Error: no such tenant\. /,
    ),
    expect.stringMatching(/^the state machine threw at slot 12, command 7 of its batch: Error: no money\. /),
  ]);
  expect(notices).toHaveLength(2);
});

test('the log names a bug without its message, which may quote data', () => {
  const lines: string[] = [];
  const logger = { ...silentLogger, warn: (message: string) => void lines.push(message) };
  reportCommandFailures(
    { logger },
    { notify: () => {} } as never,
    12,
    [{ command: 0, cause: new SyntaxError('"secret" is not JSON') }],
    '',
  );
  expect(lines).toEqual([expect.stringContaining('of its batch: SyntaxError. The command has no effect')]);
});

test('a failed rollback reports its cause and the remedy', () => {
  const history = {
    rollback: () => {
      throw new Error('no such file');
    },
  };
  expect(() => rollBackAfterThrow(history, () => 'slot 3 ("x")', new Error('cannot'))).toThrow(
    expect.objectContaining({
      code: 'NOT_REPEATABLE',
      message: expect.stringMatching(/slot 3 \("x"\).*no such file\. .*Keep all data in the state/),
    }),
  );
});
