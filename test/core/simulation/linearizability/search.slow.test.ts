import {
  appendOnlyList,
  type KeyValueInvocation,
  type KeyValueResult,
  keyValueStore,
  register,
  SeededRandom,
} from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../packages/core/src/simulation/linearizability/check.js';
import type { HistoryOperation } from '../../../../packages/core/src/simulation/linearizability/history-format.js';
import { seeds } from '../../../support/tier.js';
import { read, seen, write } from './histories.js';

type StoreOperation = HistoryOperation<KeyValueInvocation, KeyValueResult>;

interface Load {
  readonly operations: number;
  readonly clients: number;
  readonly keys: number;
  /** The share of operations with an unknown outcome, per mille. */
  readonly unknown: number;
}

/** Returns the client history of a store that executes commands sequentially. Each client has one operation in flight. */
const storeHistory = (seed: number, { operations, clients, keys, unknown }: Load): StoreOperation[] => {
  const random = new SeededRandom(seed);
  const script = Array.from({ length: operations }, (_, index) => {
    const key = `key-${random.below(keys)}`;
    const arg = `${index}`;
    const invocation = random.pick<KeyValueInvocation>([
      { op: 'GET', key },
      { op: 'SET', key, arg },
      { op: 'INCR', key },
      { op: 'APPEND', key, arg },
    ]);
    const fate = random.chance(unknown) ? random.pick(['unknown, happened', 'unknown, did not happen'] as const) : 'known';
    // An operation takes effect every 10 ms, and the clients take turns, which determines the length of their intervals.
    return { invocation, before: random.below(5 * clients), after: random.below(5 * clients), fate } as const;
  });
  return seen(keyValueStore(), script);
};

const LOAD = { operations: 10_000, clients: 10, keys: 20, unknown: 0 };

describe('10,000 operations by 10 clients on 20 keys', () => {
  test('are decided in less than three steps each', () => {
    const verdict = checkLinearizability(storeHistory(1, LOAD), keyValueStore(), { steps: 30_000 });
    expect(verdict.outcome).toBe('linearizable');
  });

  test('are decided in less than ten steps each if 2% of the outcomes are unknown', () => {
    const verdict = checkLinearizability(storeHistory(2, { ...LOAD, unknown: 20 }), keyValueStore(), { steps: 100_000 });
    expect(verdict.outcome).toBe('linearizable');
  });
});

/** Several seeds make it likely that the bound on steps is also tested on a hard history. */
const manySeeds = (check: (seed: number) => void): void => {
  for (const seed of seeds(10)) check(seed);
};

test('wrong answers among many operations are found', () => {
  manySeeds((seed) => {
    const history = storeHistory(seed, { operations: 2000, clients: 10, keys: 20, unknown: 20 });
    const lying = history.findIndex(({ op, ret }, index) => index > 1000 && op === 'GET' && ret !== null);
    const verdict = checkLinearizability(
      history.map((operation, index) => (index === lying ? { ...operation, result: 'never written' } : operation)),
      keyValueStore(),
    );
    expect(verdict).toMatchObject({ outcome: 'not linearizable', key: history[lying]!.op === 'GET' && history[lying]!.key });
  });
});

describe('unknown operations', () => {
  const writes = (count: number) => Array.from({ length: count }, (_, i) => write(i + 10, 0, null));

  test('that are never observed cost nothing', () => {
    const verdict = checkLinearizability([...writes(1000), write(1, 0, 10), read(1, 20, 30)], register(0), { steps: 5 });
    expect(verdict.outcome).toBe('linearizable');
  });

  test('that only read are ignored', () => {
    const reads = Array.from({ length: 1000 }, () => read(7, 0, null));
    expect(checkLinearizability([...reads, read(1, 20, 30)], register(0), { steps: 5 }).outcome).toBe('not linearizable');
  });

  test('that overwrite each other are tried one by one, not in every order', () => {
    const verdict = checkLinearizability([...writes(30), write(1, 0, 10), read(1, 20, 30), read(2, 40, 50)], register(0), {
      steps: 10_000,
    });
    expect(verdict.outcome).toBe('not linearizable');
  });

  test('that are identical are counted instead of enumerated', () => {
    const incr = (result: number | null, call: number, ret: number | null): StoreOperation => ({
      client: 'a',
      op: 'INCR',
      key: 'x',
      result,
      call,
      ret,
    });
    const unknown = Array.from({ length: 40 }, (_, i) => incr(null, i, null));
    const check = (result: number) => checkLinearizability([...unknown, incr(result, 100, 110)], keyValueStore(), { steps: 1000 }).outcome;
    expect(check(30)).toBe('linearizable');
    expect(check(41)).toBe('linearizable');
    expect(check(42)).toBe('not linearizable');
  });

  test('that the model declares equivalent are counted too, regardless of their arguments', () => {
    const unknown = Array.from({ length: 40 }, (_, i) => ({ client: 'a', op: 'append', arg: i, call: i, ret: null }) as const);
    const check = (result: number) =>
      checkLinearizability([...unknown, { client: 'b', op: 'length', result, call: 100, ret: 110 }], appendOnlyList(), { steps: 1000 })
        .outcome;
    expect(check(40)).toBe('linearizable');
    expect(check(41)).toBe('not linearizable');
  });
});

describe('a step budget', () => {
  const appends = (count: number): StoreOperation[] =>
    Array.from({ length: count }, (_, i) => ({ client: `client-${i}`, op: 'APPEND', key: 'x', arg: `${i % 10}`, call: 0, ret: null }));
  const impossible: StoreOperation = { client: 'b', op: 'GET', key: 'x', result: 'never', call: 10, ret: 20 };

  test('that is exhausted leaves the history undecided, with an explanation', () => {
    const verdict = checkLinearizability([...appends(10), impossible], keyValueStore(), { steps: 1000 });
    expect(verdict).toEqual({
      outcome: 'undecided',
      steps: 1000,
      key: 'x',
      explanation: expect.stringMatching(
        /^undecided \(key "x"\): .* 11 operations \(10 with unknown outcome\).* within 1000 steps, .* Allow more/,
      ),
    });
  });

  test('that is exactly sufficient decides the history, and one step less does not', () => {
    const history = [...appends(4), impossible];
    const { outcome, steps } = checkLinearizability(history, keyValueStore());
    expect(outcome).toBe('not linearizable');
    expect(checkLinearizability(history, keyValueStore(), { steps }).outcome).toBe('not linearizable');
    expect(checkLinearizability(history, keyValueStore(), { steps: steps - 1 }).outcome).toBe('undecided');
  });

  test('that one key uses up does not hide a violation at a key with fewer operations', () => {
    const wrong: StoreOperation = { client: 'c', op: 'GET', key: 'y', result: 'never', call: 0, ret: 1 };
    const verdict = checkLinearizability([...appends(10), impossible, wrong], keyValueStore(), { steps: 1000 });
    expect(verdict).toMatchObject({ outcome: 'not linearizable', key: 'y' });
  });
});
