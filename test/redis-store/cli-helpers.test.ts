import { Writable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { logLine, numberFrom, onlyOptions, readOptions, UsageError, wholeNumberFrom } from '../../packages/redis-store/src/cli-helpers.js';

const OPTIONS = {
  seconds: { type: 'string', short: 's', default: '2' },
  verbose: { type: 'boolean', default: false },
} as const;

describe('options', () => {
  test('are parsed up to the first positional argument', () => {
    expect(readOptions(OPTIONS, ['-s', '3', 'SET', '-s', '--help'])).toEqual({
      values: { seconds: '3', verbose: false },
      words: ['SET', '-s', '--help'],
    });
    expect(readOptions(OPTIONS, ['--verbose', '--', '-s'])).toEqual({ values: { seconds: '2', verbose: true }, words: ['-s'] });
    expect(readOptions(OPTIONS, ['--seconds=4', '-s5']).values).toEqual({ seconds: '5', verbose: false });
    expect(onlyOptions(OPTIONS, ['-s', '-1']).seconds).toBe('-1');
  });

  test.each<[args: readonly string[], message: string]>([
    [['--nonsense'], '--nonsense: no such option. The options are --seconds, --verbose'],
    [['-x', 'word'], '-x: no such option. The options are --seconds, --verbose'],
    [['--seconds'], '--seconds: needs a value; see --help'],
    [['--seconds='], '--seconds: needs a value; see --help'],
    [['-s', '--verbose'], '-s: needs a value; see --help'],
    [['--verbose=yes'], '--verbose: takes no value, but found "yes"'],
    [['word', '--verbose'], 'unexpected argument "word". The options are --seconds, --verbose'],
  ])('%j are refused in one line that names the problem', (args, message) => {
    expect(() => onlyOptions(OPTIONS, args)).toThrow(new UsageError(message));
  });

  test.each([
    ['abc', 'a number from 0.5 to 9', 'a whole number from 1 to 9'],
    [' ', 'a number from 0.5 to 9', 'a whole number from 1 to 9'],
    ['10', 'a number from 0.5 to 9', 'a whole number from 1 to 9'],
  ])('with the invalid number %j are refused with the allowed range', (text, number, whole) => {
    expect(() => numberFrom('n', text, 0.5, 9)).toThrow(new UsageError(`--n: found ${JSON.stringify(text)}; expected ${number}`));
    expect(() => wholeNumberFrom('n', text, 1, 9)).toThrow(new UsageError(`--n: found ${JSON.stringify(text)}; expected ${whole}`));
  });

  test('that should be whole numbers are not rounded', () => {
    expect(numberFrom('n', '1.5', 1, 9)).toBe(1.5);
    expect(() => wholeNumberFrom('n', '1.5', 1, 9)).toThrow('expected a whole number from 1 to 9');
  });
});

test('log lines are dropped while their reader is stalled', () => {
  const stalled = new Writable({ write: () => {} });
  for (let i = 0; i < 5_000; i++) logLine('x'.repeat(1023), stalled);
  expect(stalled.writableLength).toBe(1 << 20);
});
