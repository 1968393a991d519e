/** Assertions for the tests that model-check a specification. */
import { SeededRandom } from '@synod/core/simulation';
import {
  type BoundedModel,
  type Explored,
  explore,
  missing,
  randomWalk,
  type Specification,
  TraceValidator,
} from '@synod/core/specification';
import { expect } from 'vitest';

const MAX_STATES = 5_000_000;

/**
 * Explores the whole model, and expects no violation in exactly `states` states. The count reveals a change that shrinks a model by
 * accident.
 */
export const expectSafe = <State, Steps extends object>(
  specification: Specification<State, Steps>,
  model: BoundedModel<State, Steps>,
  states: number,
): Explored<Steps> => {
  const explored = explore(specification, model, { states: MAX_STATES });
  expect(explored.violation).toBeUndefined();
  expect({ exhaustive: explored.exhaustive, states: explored.states }).toEqual({ exhaustive: true, states });
  return explored;
};

/**
 * Expects the search to find a violation, and returns the name of the invariant. The counterexample is replayed without the model, so it
 * cannot be an artifact of a state-space reduction.
 */
export const expectViolation = <State, Steps extends object>(
  specification: Specification<State, Steps>,
  model: BoundedModel<State, Steps>,
): string => {
  const { violation } = explore({ ...specification, dangers: {} }, model);
  if (violation === undefined) expect.unreachable('the model checker found no violation');
  const validator = new TraceValidator(specification);
  for (const { action, step } of violation.steps) expect(validator.take(action, step)).toBeUndefined();
  expect(missing(specification.invariants, validator.state)).toBe(violation.what);
  return violation.what;
};

/** Returns the model without its reduction of states to representatives. */
export const unreduced = <State, Steps extends object>({
  representative: _,
  ...model
}: BoundedModel<State, Steps>): BoundedModel<State, Steps> => model;

/** Takes `states` random steps in a model that is too large to explore, and returns the first violation. */
export const sampleViolation = <State, Steps extends object>(
  specification: Specification<State, Steps>,
  model: BoundedModel<State, Steps>,
  { seed, states }: { readonly seed: number; readonly states: number },
): Explored<Steps>['violation'] => {
  const random = new SeededRandom(seed);
  return randomWalk(specification, model, (bound) => random.below(bound), { states }).violation;
};

/**
 * Expects that a model's symmetry reduction keeps exactly one of each set of reachable states that differ only in the names of `nodes`.
 * The sets are counted without the reduction, by trying every permutation on every state.
 */
export const expectExactSymmetry = <State, Steps extends object>(
  specification: Specification<State, Steps>,
  model: BoundedModel<State, Steps>,
  nodes: readonly string[],
): void => {
  const serializers = permutationsOf(nodes).map((names) => serializerFor(new Map(names.map((name, i) => [name, nodes[i] as string]))));
  const classes = new Set<string | undefined>();
  const record = (state: State): boolean => {
    classes.add(serializers.map((serialize) => serialize(state)).sort()[0]);
    return true;
  };
  record(specification.begin());
  const all = explore({ ...specification, dangers: {}, invariants: { ...specification.invariants, record } }, unreduced(model));
  expect(all.exhaustive).toBe(true);
  expect(classes.size).toBeLessThan(all.states);
  expectSafe(specification, model, classes.size);
};

/** Expects that a faulty specification has an equally short counterexample with and without the model's symmetry reduction. */
export const expectSameVerdictWithoutSymmetry = <State, Steps extends object>(
  specification: Specification<State, Steps>,
  model: BoundedModel<State, Steps>,
): void => {
  const [reduced, full] = [model, unreduced(model)].map((one) => explore(specification, one).violation?.steps.length);
  expect(full).toBeGreaterThan(0);
  expect(reduced).toBe(full);
};

const permutationsOf = (names: readonly string[]): readonly (readonly string[])[] =>
  names.length === 0
    ? [[]]
    : names.flatMap((first) => permutationsOf(names.filter((name) => name !== first)).map((rest) => [first, ...rest]));

/** Returns a function that serializes a state with its nodes renamed. Fields and lists of nodes are sorted. */
const serializerFor = (renaming: ReadonlyMap<unknown, string>): ((data: unknown) => string) => {
  const ofFrozen = new Map<object, string>();
  const serialize = (data: unknown): string => {
    if (typeof data !== 'object' || data === null) return renaming.get(data) ?? String(data);
    let text = ofFrozen.get(data);
    if (text !== undefined) return text;
    text = Array.isArray(data) ? serializeArray(data) : serializeRecord(data as Record<string, unknown>);
    if (Object.isFrozen(data)) ofFrozen.set(data, text);
    return text;
  };
  const serializeArray = (data: readonly unknown[]): string => {
    const items = data.map(serialize);
    return `[${renaming.has(data[0]) ? items.sort() : items}]`;
  };
  const serializeRecord = (data: Record<string, unknown>): string => {
    const names = Object.keys(data).filter((name) => data[name] !== undefined);
    return `{${names.map((name) => `${renaming.get(name) ?? name}:${serialize(data[name])}`).sort()}}`;
  };
  return serialize;
};
