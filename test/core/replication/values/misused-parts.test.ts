import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Adopter } from '../../../../packages/core/src/replication/values/adopter.js';
import { TrackedValue } from '../../../../packages/core/src/replication/values/tracked-value.js';
import { anyBuiltInCalls, everyKindOfPart } from '../../../support/random-built-in-calls.js';
import { byTier, FIRST_SEED } from '../../../support/tier.js';
import { DraftedState } from './drafted-state.js';

type State = ReturnType<typeof everyKindOfPart>;

const RULES = { isStrict: true, followsFormat12: true, replacesGlobals: false, hasDefaultResults: true };

const createValue = () => new TrackedValue(new Adopter().adopt(everyKindOfPart()), { locate: () => '' }, 0, RULES);

const bytesOf = (value: TrackedValue): string =>
  Buffer.concat(Array.from(value.snapshot(undefined, false), (chunk) => Buffer.from(chunk))).toString('hex');

/** Returns false if the command threw. */
const run = (value: TrackedValue, command: (state: State) => unknown): boolean => {
  value.savepoint();
  try {
    value.run((root) => command(root as State));
    return true;
  } catch {
    value.rollbackToSavepoint();
    return false;
  }
};

test.each<[string, (state: State) => unknown]>([
  ['transfer', ({ bytes }) => bytes.buffer.transfer(8)],
  ['transferToFixedLength', ({ buffer }) => buffer.transferToFixedLength()],
  ['structuredClone', ({ view }) => structuredClone(0, { transfer: [view.buffer] })],
])('a command that detaches a stored buffer with %s fails, and its slot commits', (_, detach) => {
  const value = createValue();
  value.begin(1);
  expect(run(value, detach)).toBe(false);
  value.commit();
  expect(bytesOf(value)).toBe(bytesOf(createValue()));
});

test('whatever a command does with built-in methods, the next one runs, and the slot commits or rolls back', async () => {
  const initial = bytesOf(createValue());
  const property = fc.property(fc.array(anyBuiltInCalls, { minLength: 1, maxLength: 3 }), fc.boolean(), (commands, commits) => {
    const value = createValue();
    value.begin(1);
    const succeeded = commands.filter((command) => run(value, command));
    const isServing = run(value, () => {});
    value[commits ? 'commit' : 'rollback']();
    expect(isServing).toBe(true);
    if (!commits || succeeded.length === 0) expect(bytesOf(value)).toBe(initial);
    else expect(() => bytesOf(value)).not.toThrow();
  });
  await fc.assert(property, { seed: FIRST_SEED, numRuns: byTier(600, 20_000) });
});

test('whatever a command of a draft does with built-in methods, the next one runs, and the writes fit another replica', async () => {
  const initial = new DraftedState(everyKindOfPart()).bytes;
  const property = fc.property(fc.array(anyBuiltInCalls, { minLength: 1, maxLength: 3 }), (commands) => {
    const [drafter, other] = [new DraftedState(everyKindOfPart()), new DraftedState(everyKindOfPart())];
    const { writes, outcomes } = drafter.draft(...commands, () => 'served');
    expect([outcomes.at(-1), drafter.bytes]).toEqual(['served', initial]);
    for (const replica of [drafter, other]) replica.apply(writes);
    expect(other.bytes).toBe(outcomes.includes(undefined) ? drafter.bytes : initial);
  });
  await fc.assert(property, { seed: FIRST_SEED, numRuns: byTier(300, 20_000) });
});
