import { canonicalText } from '../canonical-text.js';
import type { Invocation } from '../history-format.js';
import { type Model, type Step, unknownInvocation } from '../model.js';

/** An operation on a register. `key` names the register; without it there is a single register. */
export type RegisterInvocation<Value> =
  | { readonly op: 'read'; readonly key?: string }
  | { readonly op: 'write'; readonly key?: string; readonly arg: Value }
  /** Compare-and-set. `arg` holds the expected value and the new value. */
  | { readonly op: 'cas'; readonly key?: string; readonly arg: readonly [Value, Value] };

/** The result of a register operation: the value for a read, null for a write, and for a cas whether the expected value matched. */
export type RegisterResult<Value> = Value | boolean | null;

/** Model of registers that all start with `initial`. Values must be plain data. */
export const register = <Value>(initial: Value): Model<Value, RegisterInvocation<Value>, RegisterResult<Value>> => ({
  initial,
  step: (value, invocation): Step<Value, RegisterResult<Value>> => {
    switch (invocation.op) {
      case 'read':
        return { state: value, result: value };
      case 'write':
        return { state: invocation.arg, result: null };
      case 'cas': {
        const [from, to] = invocation.arg;
        const same = canonicalText(value) === canonicalText(from);
        return { state: same ? to : value, result: same };
      }
      default:
        throw unknownInvocation('a register', invocation as Invocation, ['read', 'write', 'cas']);
    }
  },
  readOnly: ({ op }) => op === 'read',
  partition: ({ key = '' }) => key,
});
