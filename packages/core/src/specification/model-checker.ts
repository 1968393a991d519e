import { FingerprintSet } from './fingerprint-set.js';
import { missing, type Specification, type StepOf } from './specification.js';
import { copyOf, fingerprint } from './state-helpers.js';
import { WorkingCopy } from './working-copy.js';

/** A bounded model for a specification: the finite set of steps to try. */
export interface BoundedModel<State, Steps extends object> {
  /**
   * For each action, generates the steps that the model checker should try in a state. The checker skips those that the specification
   * forbids, and never takes a step that is not generated here.
   */
  readonly tries: { readonly [Kind in keyof Steps]?: (state: State) => Iterable<Steps[Kind]> };
  /**
   * Actions whose steps are taken as soon as they are enabled, before any other, because no interleaving could change the outcome. This
   * partial-order reduction eliminates most states.
   */
  readonly atOnce?: readonly (keyof Steps & string)[];
  /**
   * Symmetry reduction: maps all states that differ only in names to one representative. If it also changes which steps are enabled, the
   * steps reported for a violation may be incomplete; search again without it to get them all.
   */
  readonly representative?: (state: State) => State;
}

/**
 * A state that violates an invariant, or that the specification lists in `dangers` as close to a violation, with the steps that lead to it.
 */
export interface Found<Steps extends object> {
  /** The name of the violated invariant, or of the near-violation in the specification's `dangers` that was reached. */
  readonly what: string;
  readonly steps: readonly StepOf<Steps>[];
}

/** The result of `explore`. */
export interface Explored<Steps extends object> {
  /** The number of states reached. */
  readonly states: number;
  /** True if the whole state space was searched, so that every behaviour the specification allows satisfies its invariants. */
  readonly exhaustive: boolean;
  readonly violation?: Found<Steps>;
  /** A shortest path to each of the specification's `dangers` (states close to a violation) that the search reached. */
  readonly dangers: readonly Found<Steps>[];
}

/** Limits on the search of `explore`. */
export interface Bounds {
  /** Max number of states that the model checker visits before it stops. */
  readonly states?: number;
  /** Max real time in ms for which the model checker searches. */
  readonly time?: number;
  /** The clock that measures `time`. Default: `performance.now`. */
  readonly now?: () => number;
}

/** The fingerprint of a state, linked to that of its predecessor on a shortest path from the initial state. */
interface Path {
  readonly hash: number;
  readonly before?: Path;
}

/** A state whose successors are not explored yet. Only these states are kept in memory. */
interface SearchNode<State> {
  readonly state: State;
  readonly path: Path;
}

/** The number of states between two checks of the clock. */
const STATES_PER_CLOCK_CHECK = 1000;
/** Bounds the memory of a cache in `explore`. */
const MAX_REDUCED_FINGERPRINTS = 2 ** 20;

/**
 * Model checker: tries every interleaving of the steps that a specification allows. The search is breadth-first, so it finds a shortest
 * path to a violation. A specification need not model messages explicitly: once sent, a message stays sent, and may be received at any
 * time, twice, or never.
 */
export const explore = <State, Steps extends object>(
  specification: Specification<State, Steps>,
  boundedModel: BoundedModel<State, Steps>,
  { states: maxStates = 1_000_000, time = Number.POSITIVE_INFINITY, now = () => performance.now() }: Bounds = {},
): Explored<Steps> => {
  const { begin, actions, invariants } = specification;
  const { representative = (state: State) => state } = boundedModel;
  const steps = stepsOf(specification, boundedModel);
  const unreachedDangers = new Map(Object.entries(specification.dangers ?? {}));
  const dangers: Found<Steps>[] = [];
  const first = representative(begin());
  const seen = new FingerprintSet();
  seen.add(fingerprint(first));
  /** Fingerprints of successors that `representative` has changed. It is costly, and most successors are reached more than once. */
  let reduced = new FingerprintSet();
  const until = now() + time;
  let level: SearchNode<State>[] = [{ state: first, path: { hash: fingerprint(first) } }];
  while (level.length > 0) {
    const next: SearchNode<State>[] = [];
    for (const [i, before] of level.entries()) {
      for (const [what, isReached] of unreachedDangers)
        if (isReached(before.state)) {
          unreachedDangers.delete(what);
          dangers.push({ what, steps: stepsTo(before.path, specification, steps, representative) });
        }
      const copy = new WorkingCopy(before.state);
      for (const { action, step } of steps(before.state)) {
        actions[action].does(copy.state, step);
        const reachedHash = copy.fingerprint();
        if (seen.has(reachedHash) || reduced.has(reachedHash)) {
          copy.undo();
          continue;
        }
        const state = representative(copy.state);
        const hash = boundedModel.representative === undefined ? reachedHash : fingerprint(state);
        copy.renew();
        if (hash !== reachedHash) reduced.add(reachedHash);
        if (seen.has(hash)) continue;
        seen.add(hash);
        const path = { hash, before: before.path };
        const broken = missing(invariants, state);
        if (broken !== undefined)
          return {
            states: seen.size,
            exhaustive: false,
            violation: { what: broken, steps: stepsTo(path, specification, steps, representative) },
            dangers,
          };
        next.push({ state, path });
      }
      if (reduced.size > MAX_REDUCED_FINGERPRINTS) reduced = new FingerprintSet();
      if (seen.size > maxStates || (i % STATES_PER_CLOCK_CHECK === 0 && now() > until))
        return { states: seen.size, exhaustive: false, dangers };
    }
    level = next;
  }
  return { states: seen.size, exhaustive: true, dangers };
};

/** Max number of steps in one random walk. */
const MAX_WALK_STEPS = 200;

/** Explores a specification by random walks, for models too large for `explore`. `below(n)` draws an integer in [0, n). */
export const randomWalk = <State, Steps extends object>(
  specification: Specification<State, Steps>,
  boundedModel: BoundedModel<State, Steps>,
  below: (bound: number) => number,
  { states: maxStates = 1_000_000, time = Number.POSITIVE_INFINITY, now = () => performance.now() }: Bounds = {},
): Explored<Steps> => {
  const steps = stepsOf(specification, boundedModel);
  const until = now() + time;
  let states = 0;
  while (states < maxStates && now() < until) {
    let at = specification.begin();
    const taken: StepOf<Steps>[] = [];
    for (let length = 0; length < MAX_WALK_STEPS; length++) {
      const enabled = steps(at);
      if (enabled.length === 0) break;
      // Pick the action first, or actions with many possible steps would dominate.
      const actions = [...new Set(enabled.map(({ action }) => action))];
      const action = actions[below(actions.length)];
      const candidates = enabled.filter((one) => one.action === action);
      const by = candidates[below(candidates.length)] as StepOf<Steps>;
      const state = successor(specification, at, by);
      at = state;
      taken.push(by);
      states++;
      const broken = missing(specification.invariants, state);
      if (broken !== undefined) return { states, exhaustive: false, violation: { what: broken, steps: taken }, dangers: [] };
    }
  }
  return { states, exhaustive: false, dangers: [] };
};

/**
 * Returns a function that lists the steps that are enabled in a state. If the model marks an enabled step to be taken before all others
 * (`atOnce`), only the first such step is listed.
 */
const stepsOf = <State, Steps extends object>(
  { actions }: Specification<State, Steps>,
  { tries, atOnce = [] }: BoundedModel<State, Steps>,
) => {
  const names = (Object.keys(actions) as (keyof Steps & string)[]).filter((name) => tries[name] !== undefined);
  const ordered = [...atOnce, ...names.filter((name) => !atOnce.includes(name))];
  const rules = ordered.map((action) => ({ action, when: Object.values(actions[action].when), isAtOnce: atOnce.includes(action) }));
  return (state: State): readonly StepOf<Steps>[] => {
    const enabled: StepOf<Steps>[] = [];
    for (const { action, when, isAtOnce } of rules)
      for (const step of tries[action]?.(state) ?? []) {
        if (!when.every((allows) => allows(state, step))) continue;
        enabled.push({ action, step } as unknown as StepOf<Steps>);
        if (isAtOnce) return enabled;
      }
    return enabled;
  };
};

/** Returns the state after a step, and leaves `state` unchanged. */
const successor = <State, Steps extends object>(
  { actions }: Specification<State, Steps>,
  state: State,
  { action, step }: StepOf<Steps>,
): State => {
  const next = copyOf(state);
  actions[action].does(next, step);
  return next;
};

/**
 * Reconstructs the steps that lead to a state by replaying the search. The stored steps cannot be used directly, because symmetry reduction
 * renames the nodes in each stored state, so they need not form one consistent history.
 */
const stepsTo = <State, Steps extends object>(
  last: Path,
  specification: Specification<State, Steps>,
  enabled: (state: State) => readonly StepOf<Steps>[],
  representative: (state: State) => State,
): readonly StepOf<Steps>[] => {
  const hashes: number[] = [];
  for (let at = last; at.before !== undefined; at = at.before) hashes.unshift(at.hash);
  const steps: StepOf<Steps>[] = [];
  let state = specification.begin();
  for (const hash of hashes)
    for (const step of enabled(state)) {
      const next = successor(specification, state, step);
      if (fingerprint(representative(next)) !== hash) continue;
      steps.push(step);
      state = next;
      break;
    }
  return steps;
};
