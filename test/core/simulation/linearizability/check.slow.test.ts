import {
  type Invocation,
  type KeyValueCommand,
  type KeyValueInvocation,
  keyValueStore,
  type Model,
  type RegisterInvocation,
  register,
} from '@synod/core/simulation';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkLinearizability } from '../../../../packages/core/src/simulation/linearizability/check.js';
import { type HistoryOperation, historyLines } from '../../../../packages/core/src/simulation/linearizability/history-format.js';
import { byTier } from '../../../support/tier.js';
import { bruteForce, scripted, seen } from './histories.js';

const value = fc.nat(2);

const onRegister: fc.Arbitrary<RegisterInvocation<number>> = fc.oneof(
  fc.constant({ op: 'read' } as const),
  fc.record({ op: fc.constant('write' as const), arg: value }),
  fc.record({ op: fc.constant('cas' as const), arg: fc.tuple(value, value) }),
);

const key = fc.constantFrom('x', 'y');
const text = fc.constantFrom('', '1', 'a');

const command: fc.Arbitrary<KeyValueCommand> = fc.oneof(
  fc.record({ op: fc.constantFrom('GET' as const, 'INCR' as const), key }),
  fc.record({ op: fc.constantFrom('SET' as const, 'APPEND' as const), key, arg: text }),
  fc.record({ op: fc.constantFrom('DEL' as const, 'MGET' as const), arg: fc.array(key, { minLength: 1, maxLength: 2 }) }),
  fc.record({ op: fc.constant('MSET' as const), arg: fc.array(fc.tuple(key, text), { minLength: 1, maxLength: 2 }) }),
  fc.constant({ op: 'FLUSHALL' } as const),
);

const onStore: fc.Arbitrary<KeyValueInvocation> = fc.oneof(
  { weight: 7, arbitrary: command },
  { weight: 1, arbitrary: fc.record({ op: fc.constant('MULTI' as const), arg: fc.array(command, { maxLength: 3 }) }) },
);

const single = command.filter((asked) => 'key' in asked);

const models = [
  ['a register', register(0), onRegister],
  ['a store', keyValueStore(), onStore],
  ['a store by key', keyValueStore(), single],
] as unknown as [string, Model<unknown>, fc.Arbitrary<Invocation>][];

describe.each(models)('%s', (_, model, invocation) => {
  test('the client history of a real execution is linearizable', async () => {
    await fc.assert(
      fc.property(fc.array(scripted(invocation, 35), { maxLength: 40 }), (script) => {
        const history = seen(model, script);
        const verdict = checkLinearizability(history, model);
        expect(verdict.outcome).toBe('linearizable');
        if (verdict.outcome !== 'linearizable') return;
        for (const { order } of verdict.linearizations) requireOrder(model, order);
        const listed = verdict.linearizations.flatMap(({ order }) => order);
        expect(history.every((operation) => operation.ret === null || listed.includes(operation))).toBe(true);
      }),
      { numRuns: byTier(300, 1200) },
    );
  });

  test('the search agrees with brute force on both verdicts', async () => {
    const found = { linearizable: 0, 'not linearizable': 0, undecided: 0 };
    // Takes the results of a real execution, moves some to other operations, and makes unknown operations expire earlier.
    const history = fc
      .tuple(
        fc.array(scripted(invocation, 45, 3), { minLength: 2, maxLength: 6 }),
        fc.array(fc.tuple(fc.nat(5), fc.nat(5)), { maxLength: 1 }),
        fc.constantFrom(0, 20, 40),
      )
      .map(([script, exchanges, earlier]) => {
        const operations = seen(model, script);
        const results = operations.map(({ result }) => result);
        for (const [i, j] of exchanges) if (i < results.length && j < results.length) [results[i], results[j]] = [results[j], results[i]];
        return operations.map(
          ({ settledAt, ...operation }, i): HistoryOperation => ({
            ...operation,
            result: results[i],
            ...(settledAt !== undefined && { settledAt: Math.max(operation.call, settledAt - earlier) }),
          }),
        );
      });
    await fc.assert(
      fc.property(history, (operations) => {
        const { outcome } = checkLinearizability(operations, model);
        found[outcome]++;
        expect(outcome).toBe(bruteForce(model, operations) ? 'linearizable' : 'not linearizable');
      }),
      { numRuns: byTier(3000, 12000) },
    );
    // Each verdict makes up about ten percent or more, far above these bounds.
    expect(found.linearizable).toBeGreaterThan(byTier(150, 600));
    expect(found['not linearizable']).toBeGreaterThan(byTier(150, 600));
  });

  test('a history survives serialization and parsing', async () => {
    await fc.assert(
      fc.property(fc.array(scripted(invocation, 35), { maxLength: 20 }), (script) => {
        const history = seen(model, script);
        const lines = historyLines(history).split('\n').slice(0, -1);
        expect(lines.map((line) => JSON.parse(line))).toEqual(history);
      }),
    );
  });
});

/** Checks that an order is legal for the model, and preserves the real-time order of operations that do not overlap. */
const requireOrder = (model: Model<unknown>, order: readonly HistoryOperation[]): void => {
  let state = model.initial;
  let called = Number.NEGATIVE_INFINITY;
  let read = Number.NEGATIVE_INFINITY;
  for (const { client, call, ret, result, settledAt, ...invocation } of order) {
    if (ret === null && settledAt !== undefined) expect(settledAt).toBeGreaterThanOrEqual(read);
    const step = model.step(state, invocation);
    state = step.state;
    if (ret !== null) expect(result).toEqual(step.result);
    called = Math.max(called, call);
    if (model.readOnly?.(invocation) === true) read = Math.max(read, call);
    expect(ret ?? Number.POSITIVE_INFINITY).toBeGreaterThanOrEqual(called);
  }
};
