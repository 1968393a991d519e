/** Preconditions by name. Each returns true if a state allows a step. */
export type Rules<State, Step> = Readonly<Record<string, (state: State, step: Step) => boolean>>;

/** State predicates by name. */
export type Properties<State> = Readonly<Record<string, (state: State) => boolean>>;

/** One kind of step that a protocol takes. */
export interface Action<State, Step> {
  /** The preconditions. The step is allowed if all of them hold. */
  readonly when: Rules<State, Step>;
  /** Applies the step to the state, in place. */
  readonly does: (state: State, step: Step) => void;
}

/**
 * A protocol as the papers state it: a state, its possible transitions, and its invariants. `explore` checks every behaviour that it allows
 * in a small model, and `TraceValidator` validates real roles against it. It is also meant to be read.
 *
 * States are plain data: objects, arrays, numbers, strings, booleans and `undefined`. Frozen objects in them never change, and are shared.
 * An array inside a frozen object is shared too, and is best left unfrozen: V8 searches frozen arrays several times more slowly.
 */
export interface Specification<State, Steps extends object> {
  readonly name: string;
  readonly begin: () => State;
  readonly actions: { readonly [Kind in keyof Steps]: Action<State, Steps[Kind]> };
  readonly invariants: Properties<State>;
  /** Named predicates for states that are close to violating an invariant. Searches for bugs start from such states. */
  readonly dangers?: Properties<State>;
}

/** A step with the name of its action. */
export type StepOf<Steps extends object> = {
  [Kind in keyof Steps & string]: { readonly action: Kind; readonly step: Steps[Kind] };
}[keyof Steps & string];

/** Returns the name of the first rule that a step breaks, or undefined if the step is allowed. */
export const brokenRule = <State, Step>({ when }: Pick<Action<State, Step>, 'when'>, state: State, step: Step): string | undefined => {
  for (const rule in when) if (!when[rule]?.(state, step)) return rule;
  return undefined;
};

/** Returns the name of the first property that does not hold in `state`, or undefined if all hold. */
export const missing = <State>(properties: Properties<State>, state: State): string | undefined => {
  for (const name in properties) if (!properties[name]?.(state)) return name;
  return undefined;
};

/** Lists every rule of a specification, with its action. */
export const rulesOf = <State, Steps extends object>({
  actions,
}: Specification<State, Steps>): readonly (readonly [action: keyof Steps & string, rule: string])[] =>
  (Object.keys(actions) as (keyof Steps & string)[]).flatMap((action) =>
    Object.keys(actions[action].when).map((rule) => [action, rule] as const),
  );

/**
 * Returns a copy of the specification without one precondition. If model checking the copy finds no violation, that precondition is
 * unnecessary in the model.
 */
export const without = <State, Steps extends object>(
  specification: Specification<State, Steps>,
  action: keyof Steps & string,
  rule: string,
): Specification<State, Steps> => {
  const { actions, name } = specification;
  const { [rule]: removed, ...when } = actions[action].when;
  if (removed === undefined) throw new RangeError(`${name}: ${action} has no rule ${JSON.stringify(rule)}`);
  return { ...specification, actions: { ...actions, [action]: { ...actions[action], when } } };
};
