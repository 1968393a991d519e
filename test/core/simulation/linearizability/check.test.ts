import { appendOnlyList, type KeyValueInvocation, type KeyValueResult, keyValueStore, type Model, register } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../packages/core/src/simulation/linearizability/check.js';
import type { HistoryOperation } from '../../../../packages/core/src/simulation/linearizability/history-format.js';
import { cas, type RegisterOperation, read, write } from './histories.js';

const check = (...history: readonly RegisterOperation[]) => checkLinearizability(history, register(0));
const outcome = (...history: readonly RegisterOperation[]) => check(...history).outcome;

describe('a register', () => {
  test('a history without operations is linearizable', () => {
    expect(check()).toEqual({ outcome: 'linearizable', steps: 0, linearizations: [] });
  });

  test('a read during a write may see the old value or the new', () => {
    expect(outcome(write(1, 0, 10), read(0, 5, 6))).toBe('linearizable');
    expect(outcome(write(1, 0, 10), read(1, 5, 6))).toBe('linearizable');
  });

  test('a read after a write must not return the older value', () => {
    expect(outcome(write(1, 0, 10), read(0, 11, 12))).toBe('not linearizable');
  });

  test('a read must not return an older value than an earlier read', () => {
    expect(outcome(write(1, 0, 100), read(1, 10, 20), read(0, 30, 40))).toBe('not linearizable');
    expect(outcome(write(1, 0, 100), read(0, 10, 20), read(1, 30, 40))).toBe('linearizable');
  });

  test('an acknowledged write must not be lost', () => {
    expect(outcome(write(1, 0, 10), write(2, 20, 30), read(1, 40, 50))).toBe('not linearizable');
  });

  test('a read must not return a value that was never written', () => {
    expect(outcome(write(1, 0, 10), read(7, 5, 15))).toBe('not linearizable');
  });

  test('operations that do not overlap keep their order, even across clients', () => {
    expect(outcome(write(1, 0, 1), write(2, 2, 3), read(2, 4, 5))).toBe('linearizable');
    expect(outcome(write(2, 2, 3), write(1, 0, 1), read(1, 4, 5))).toBe('not linearizable');
  });

  test('operations whose intervals share one millisecond are concurrent', () => {
    expect(outcome(write(1, 0, 10), read(0, 10, 12))).toBe('linearizable');
    expect(outcome(read(1, 0, 10), write(1, 10, 10))).toBe('linearizable');
    expect(outcome(read(1, 10, 10), write(1, 10, 10))).toBe('linearizable');
  });

  test('only one of two compare-and-set operations from the same value succeeds', () => {
    expect(outcome(cas(0, 1, true, 0, 10), cas(0, 2, false, 0, 10))).toBe('linearizable');
    expect(outcome(cas(0, 1, true, 0, 10), cas(0, 2, true, 0, 10))).toBe('not linearizable');
  });

  test('each register is checked separately', () => {
    const verdict = check({ ...write(1, 0, 10), key: 'x' }, { ...read(0, 20, 30), key: 'y' });
    expect(verdict).toMatchObject({ outcome: 'linearizable', linearizations: [{ key: 'x' }, { key: 'y' }] });
    expect(check({ ...write(1, 0, 10), key: 'x' }, { ...read(0, 20, 30), key: 'x' })).toMatchObject({ key: 'x' });
  });
});

describe('a write with unknown outcome', () => {
  test('may become visible at any later time', () => {
    expect(outcome(write(1, 0, null), read(0, 10, 20), write(2, 30, 40), read(1, 1000, 1010))).toBe('linearizable');
  });

  test('may never become visible', () => {
    expect(outcome(write(1, 0, null), read(0, 10, 20), read(0, 1000, 1010))).toBe('linearizable');
  });

  test('is not visible before its call', () => {
    expect(outcome(read(1, 0, 10), write(1, 20, null))).toBe('not linearizable');
    expect(outcome(read(1, 0, 10), write(1, 10, null))).toBe('linearizable');
  });

  test('stays visible once it has been read', () => {
    expect(outcome(write(1, 0, null), read(1, 10, 20), read(0, 30, 40))).toBe('not linearizable');
  });

  test('takes effect at most once', () => {
    expect(outcome(write(1, 0, null), read(1, 10, 20), write(2, 30, 40), read(1, 50, 60))).toBe('not linearizable');
    expect(outcome(write(1, 0, null), write(1, 0, null), read(1, 10, 20), write(2, 30, 40), read(1, 50, 60))).toBe('linearizable');
  });

  test('has its recorded result ignored', () => {
    expect(outcome(cas(0, 1, false, 0, null), read(1, 10, 20))).toBe('linearizable');
  });
});

const kv = (...history: readonly HistoryOperation<KeyValueInvocation, KeyValueResult>[]) => checkLinearizability(history, keyValueStore());

describe('a store', () => {
  test('a retry that is applied twice is detected', () => {
    const incr = { client: 'a', op: 'INCR', key: 'x' } as const;
    expect(kv({ ...incr, result: 1, call: 0, ret: 10 }, { ...incr, result: 3, call: 20, ret: 30 })).toMatchObject({
      outcome: 'not linearizable',
      key: 'x',
      explanation: expect.stringMatching(/one of\n.*, but the model expects 2$/),
    });
  });

  test('a partially applied transaction is detected', () => {
    const both = {
      client: 'a',
      op: 'MSET',
      arg: [
        ['x', '1'],
        ['y', '1'],
      ],
      result: 'OK',
      call: 0,
      ret: 100,
    } as const;
    const seeing = (result: readonly (string | null)[]) =>
      ({ client: 'b', op: 'MGET', arg: ['x', 'y'], result, call: 10, ret: 20 }) as const;
    expect(kv(both, seeing(['1', '1'])).outcome).toBe('linearizable');
    expect(kv(both, seeing([null, null])).outcome).toBe('linearizable');
    expect(kv(both, seeing(['1', null])).outcome).toBe('not linearizable');
  });

  test('a history can be linearizable for each key, but not for both keys together', () => {
    const set = { client: 'a', op: 'SET', key: 'x', arg: '1', result: 'OK', call: 0, ret: 100 } as const;
    const sees = { client: 'b', op: 'GET', key: 'x', result: '1', call: 10, ret: 20 } as const;
    const misses = { client: 'b', op: 'MGET', arg: ['x', 'y'], result: [null, null], call: 30, ret: 40 } as const;
    expect(kv(set, sees).outcome).toBe('linearizable');
    expect(kv(set, sees, misses).outcome).toBe('not linearizable');
  });

  test('multi-key reads with unknown outcomes do not prevent partitioning by key', () => {
    const set = (key: string) => ({ client: 'a', op: 'SET', key, arg: '1', result: 'OK', call: 0, ret: 100 }) as const;
    const unknown = { client: 'b', op: 'MGET', arg: ['x', 'y'], call: 30, ret: null } as const;
    expect(kv(set('x'), set('y'), unknown)).toMatchObject({ linearizations: [{ key: 'x' }, { key: 'y' }] });
    expect(kv(set('x'), set('y'), { ...unknown, result: ['1', null], ret: 40 })).toMatchObject({ linearizations: [{ key: undefined }] });
  });
});

test('two appends must not return the same position', () => {
  const append = (result: number, call: number) => ({ client: 'a', op: 'append', arg: 'x', result, call, ret: call + 10 }) as const;
  expect(checkLinearizability([append(1, 0), append(0, 5)], appendOnlyList()).outcome).toBe('linearizable');
  expect(checkLinearizability([append(0, 0), append(0, 5)], appendOnlyList()).outcome).toBe('not linearizable');
});

describe('a verdict', () => {
  test('of linearizable includes an order, with the unknown operations that the order needs', () => {
    const seen = write(2, 0, null);
    const [first, second, third] = [write(1, 0, 10), read(1, 5, 15), read(2, 20, 30)];
    const verdict = check(third, seen, write(3, 0, null), second, first);
    expect(verdict).toMatchObject({ linearizations: [{ order: [first, second, seen, third] }] });
  });

  test('of not linearizable reports the longest valid order, and the operations that cannot follow it', () => {
    const wrote = { ...write(1, 0, 10), client: 'alice', key: 'x' };
    const stale = { ...read(0, 11, 12), client: 'bob', key: 'x' };
    const wrong = { ...cas(0, 5, true, 11, 13), client: 'carol', key: 'x' };
    const verdict = check(wrote, stale, wrong, { ...write(9, 13, null), key: 'x' });
    expect(verdict).toEqual({
      outcome: 'not linearizable',
      steps: expect.any(Number),
      key: 'x',
      explanation: [
        'not linearizable (key "x"): 1 of 3 operations can be ordered, and no operation can follow them',
        'the order is',
        '  alice write "x" 1, from 0 to 10 ms, answered null',
        'the next operation would have to be one of',
        '  bob read "x", from 11 to 12 ms, answered 0, but the model expects 1',
        '  carol cas "x" [0,5], from 11 to 13 ms, answered true, but the model expects false',
        'none of the 1 operations with unknown outcome helps',
      ].join('\n'),
    });
  });
});

describe('a custom model', () => {
  type Asked = { readonly op: 'add'; readonly arg: number } | { readonly op: 'get' };
  const counter: Model<{ readonly total: number }, Asked, number> = {
    initial: { total: 0 },
    step: ({ total }, asked) =>
      asked.op === 'add' ? { state: { total: total + asked.arg }, result: total + asked.arg } : { state: { total }, result: total },
  };
  const history = [
    { client: 'a', op: 'add', arg: 2, result: 5, call: 0, ret: 10 },
    { client: 'b', op: 'add', arg: 3, result: 3, call: 0, ret: 10 },
    { client: 'a', op: 'get', result: 5, call: 11, ret: 12 },
  ] as const;

  test('needs only an initial state and a step function', () => {
    expect(checkLinearizability(history, counter).outcome).toBe('linearizable');
    expect(checkLinearizability([...history, { client: 'a', op: 'get', result: 3, call: 20, ret: 21 }], counter).outcome).toBe(
      'not linearizable',
    );
  });

  test('that mutates its input state causes an error', () => {
    const mutating: typeof counter = {
      ...counter,
      step: (state, asked) => {
        if (asked.op === 'add') (state as { total: number }).total += asked.arg;
        return { state, result: state.total };
      },
    };
    expect(() => checkLinearizability(history, mutating)).toThrow(TypeError);
  });

  test('receives no client, times or result of an operation', () => {
    const shown: unknown[] = [];
    const step: typeof counter.step = (state, asked) => {
      shown.push(asked);
      return counter.step(state, asked);
    };
    checkLinearizability([history[1]], { ...counter, step });
    expect(shown).toEqual([{ op: 'add', arg: 3 }]);
  });

  test('that declares a write as read-only causes an error', () => {
    expect(() => checkLinearizability(history, { ...counter, readOnly: () => true })).toThrow('readOnly, but its step changed the state');
  });

  test('whose states are not plain data must define a key function', () => {
    class Total {
      constructor(readonly value: number) {}
    }
    const initial = new Total(0);
    const step = ({ value }: Total) => ({ state: new Total(value), result: value });
    const asked = [{ client: 'a', op: 'get', result: 0, call: 0, ret: 1 }];
    expect(() => checkLinearizability(asked, { initial, step })).toThrow('an instance of Total');
    expect(checkLinearizability(asked, { initial, step, key: ({ value }) => value }).outcome).toBe('linearizable');
  });
});
