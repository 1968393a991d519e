import { brokenRule, missing, type Specification, type StepOf } from './specification.js';
import { copyOf, fingerprint } from './state-copy-and-hash.js';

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
  /** Symmetry reduction: maps all states that differ only in names to one representative. */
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

/** A state, linked to its predecessor on a shortest path from the initial state. */
interface SearchNode<State> {
  readonly state: State;
  readonly before?: SearchNode<State>;
}

/** The number of states between two checks of the clock. */
const STATES_PER_CLOCK_CHECK = 1000;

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
  const { begin, invariants } = specification;
  const { representative = (state: State) => state } = boundedModel;
  const steps = stepsOf(specification, boundedModel);
  const unreachedDangers = new Map(Object.entries(specification.dangers ?? {}));
  const dangers: Found<Steps>[] = [];
  const first = representative(begin());
  const seen = new Set([fingerprint(first)]);
  const until = now() + time;
  let level: SearchNode<State>[] = [{ state: first }];
  while (level.length > 0) {
    const next: SearchNode<State>[] = [];
    for (const [i, before] of level.entries()) {
      for (const [what, isReached] of unreachedDangers)
        if (isReached(before.state)) {
          unreachedDangers.delete(what);
          dangers.push({ what, steps: stepsTo(before, begin(), steps, representative) });
        }
      for (const { state: reached } of steps(before.state)) {
        const state = representative(reached);
        const hash = fingerprint(state);
        if (seen.has(hash)) continue;
        seen.add(hash);
        const one = { state, before };
        const broken = missing(invariants, state);
        if (broken !== undefined)
          return {
            states: seen.size,
            exhaustive: false,
            violation: { what: broken, steps: stepsTo(one, begin(), steps, representative) },
            dangers,
          };
        next.push(one);
      }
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
      const transitions = [...steps(at)];
      if (transitions.length === 0) break;
      // Pick the action first, or actions with many possible steps would dominate.
      const actions = [...new Set(transitions.map(({ by }) => by.action))];
      const action = actions[below(actions.length)];
      const candidates = transitions.filter(({ by }) => by.action === action);
      const { state, by } = candidates[below(candidates.length)] as (typeof candidates)[number];
      at = state;
      taken.push(by);
      states++;
      const broken = missing(specification.invariants, state);
      if (broken !== undefined) return { states, exhaustive: false, violation: { what: broken, steps: taken }, dangers: [] };
    }
  }
  return { states, exhaustive: false, dangers: [] };
};

interface Transition<State, Steps extends object> {
  readonly by: StepOf<Steps>;
  readonly state: State;
}

/**
 * Returns a function that yields the successors of a state. If the model marks an enabled step to be taken before all others (`atOnce`),
 * only the first such step is yielded.
 */
const stepsOf = <State, Steps extends object>(
  { actions }: Specification<State, Steps>,
  { tries, atOnce = [] }: BoundedModel<State, Steps>,
) => {
  const names = (Object.keys(actions) as (keyof Steps & string)[]).filter((name) => tries[name] !== undefined);
  const ordered = [...atOnce, ...names.filter((name) => !atOnce.includes(name))];
  return function* (state: State): Iterable<Transition<State, Steps>> {
    for (const name of ordered)
      for (const step of tries[name]?.(state) ?? []) {
        if (brokenRule(actions[name], state, step) !== undefined) continue;
        const next = copyOf(state);
        actions[name].does(next, step);
        yield { by: { action: name, step } as unknown as StepOf<Steps>, state: next };
        if (atOnce.includes(name)) return;
      }
  };
};

/**
 * Reconstructs the steps that lead to a state by replaying the search. The stored steps cannot be used directly, because symmetry reduction
 * renames the nodes in each stored state, so they need not form one consistent history.
 */
const stepsTo = <State, Steps extends object>(
  last: SearchNode<State>,
  first: State,
  next: (state: State) => Iterable<Transition<State, Steps>>,
  representative: (state: State) => State,
): readonly StepOf<Steps>[] => {
  const hashes: number[] = [];
  for (let at = last; at.before !== undefined; at = at.before) hashes.unshift(fingerprint(at.state));
  const steps: StepOf<Steps>[] = [];
  let state = first;
  for (const hash of hashes)
    for (const transition of next(state)) {
      if (fingerprint(representative(transition.state)) !== hash) continue;
      steps.push(transition.by);
      state = transition.state;
      break;
    }
  return steps;
};
