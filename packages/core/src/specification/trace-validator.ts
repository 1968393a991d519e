import { formatBallot } from '../consensus/ballot.js';
import { brokenRule, type Specification } from './specification.js';

/**
 * Checks the steps that a running protocol implementation traces against its executable specification, and reports the rule that a step
 * breaks.
 */
export class TraceValidator<State, Steps extends object> {
  readonly state: State;

  constructor(private readonly specification: Specification<State, Steps>) {
    this.state = specification.begin();
  }

  /** The names of the specification's `dangers` (predicates for states that are close to a violation) that hold in the current state. */
  get dangers(): readonly string[] {
    const { dangers = {} } = this.specification;
    return Object.keys(dangers).filter((name) => dangers[name]?.(this.state));
  }

  /**
   * Returns a description of the rule that a step would break in `state` (default: the current state), or undefined if the specification
   * allows the step.
   */
  violationOf<Kind extends keyof Steps & string>(action: Kind, step: Steps[Kind], state: State = this.state): string | undefined {
    const { name, actions } = this.specification;
    const rule = brokenRule(actions[action], state, step);
    return rule && `the rule "${rule}" of ${name} is broken: ${describeStep(action, step)}`;
  }

  /** Applies a step if the specification allows it. Otherwise returns a description of the broken rule. */
  take<Kind extends keyof Steps & string>(action: Kind, step: Steps[Kind]): string | undefined {
    const violation = this.violationOf(action, step);
    if (violation === undefined) this.specification.actions[action].does(this.state, step);
    return violation;
  }
}

/** Formats a step as one line, such as `vote at=a ballot=3.b slot=7 value=barrier`. */
export const describeStep = (action: string, step: unknown): string =>
  [action, ...Object.entries(step as object).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${describe(value)}`))].join(
    ' ',
  );

/** Matches a generation, the id of a node's data directory. A short prefix is enough to compare generations. */
const GENERATION_PATTERN = /^[\da-f]{32}$/;

const describe = (value: unknown): string => {
  if (typeof value === 'string') return GENERATION_PATTERN.test(value) ? `${value.slice(0, 4)}…` : value;
  if (typeof value !== 'object' || value === null) return String(value);
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (Array.isArray(value)) return value.map(describe).join(',');
  const { round, node, id } = value as { readonly round?: number; readonly node?: string; readonly id?: string };
  if (id !== undefined) return describe(id);
  if (round !== undefined && node !== undefined) return formatBallot({ ...value, round, node });
  return `{${Object.entries(value)
    .map(([name, each]) => `${name}=${describe(each)}`)
    .join(' ')}}`;
};
