import { register } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../packages/core/src/simulation/linearizability/check.js';
import {
  HistoryError,
  type HistoryOperation,
  historyLines,
} from '../../../../packages/core/src/simulation/linearizability/history-format.js';

const GOOD: HistoryOperation = { client: 'a', key: 'x', op: 'write', arg: 1, result: null, call: 0, ret: 5.5 };

const caught = (act: () => unknown): HistoryError => {
  try {
    act();
  } catch (error) {
    if (error instanceof HistoryError) return error;
    throw error;
  }
  throw new Error('nothing was thrown');
};

describe('the lines of a history file', () => {
  test('hold one operation each, with the fields in a fixed order', () => {
    const unknown: HistoryOperation = { call: 1, op: 'read', ret: null, client: 'b' };
    expect(historyLines([GOOD, unknown])).toBe(
      '{"client":"a","key":"x","op":"write","arg":1,"result":null,"call":0,"ret":5.5}\n{"client":"b","op":"read","call":1,"ret":null}\n',
    );
  });

  test.each([
    ['7', 'found 7'],
    ['[]', 'found []'],
    ['null', 'found null'],
    [JSON.stringify({ ...GOOD, client: 1 }), 'found client 1'],
    [JSON.stringify({ ...GOOD, key: null }), 'found key null'],
    [JSON.stringify({ ...GOOD, op: undefined }), 'found op nothing'],
    [JSON.stringify({ ...GOOD, call: '0' }), 'found call "0"'],
    [JSON.stringify({ ...GOOD, ret: undefined }), 'found ret nothing'],
    [JSON.stringify({ ...GOOD, call: 6 }), 'found ret 5.5, before call 6'],
    [JSON.stringify({ ...GOOD, return: 5 }), 'found a field "return"'],
  ])('are rejected with the position and the expected form: %s', (line, found) => {
    const error = caught(() => historyLines([GOOD, JSON.parse(line)]));
    expect(error.code).toBe('BAD_OPERATION');
    expect(error.message).toContain('operation 1 ');
    expect(error.message).toContain(found);
    expect(error.message).toContain('"ret": ms not before call, or null if unknown');
  });

  test.each([10n, Number.NaN, new Map(), [Number.POSITIVE_INFINITY], { held: () => 0 }])(
    'cannot be written for a value that does not survive JSON: %s',
    (arg) => {
      expect(caught(() => historyLines([GOOD, { ...GOOD, arg }]))).toMatchObject({
        code: 'BAD_OPERATION',
        message: expect.stringContaining('operation 1 '),
      });
    },
  );
});

test('a history in which an operation returns before its call is rejected', () => {
  expect(caught(() => checkLinearizability([{ client: 'a', op: 'read', result: 0, call: 2, ret: 1 }], register(0))).code).toBe(
    'BAD_OPERATION',
  );
});

test('an operation that the model does not know is rejected with a list of the known ones', () => {
  const history = [{ client: 'a', op: 'swap', call: 0, ret: 1 }];
  expect(() => checkLinearizability(history, register<unknown>(0) as never)).toThrow(
    'the model of a register knows read, write, cas; found "swap" in the history',
  );
});
