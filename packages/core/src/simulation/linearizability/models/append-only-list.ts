import type { Invocation } from '../history-format.js';
import { type Model, unknownInvocation } from '../model.js';

/** An operation on a list. `key` names the list; without it there is a single list. `arg` is the value to append. */
export type ListInvocation =
  { readonly op: 'append'; readonly key?: string; readonly arg?: unknown } | { readonly op: 'length'; readonly key?: string };

/**
 * Model of append-only lists, which start empty. An append returns its zero-based position. No result reveals the appended values, so the
 * length is the whole state.
 */
export const appendOnlyList = (): Model<number, ListInvocation, number> => ({
  initial: 0,
  step: (length, invocation) => {
    switch (invocation.op) {
      case 'append':
        return { state: length + 1, result: length };
      case 'length':
        return { state: length, result: length };
      default:
        throw unknownInvocation('an append-only list', invocation as Invocation, ['append', 'length']);
    }
  },
  readOnly: ({ op }) => op === 'length',
  effect: ({ op, key = '' }) => `${op} ${key}`,
  partition: ({ key = '' }) => key,
});
