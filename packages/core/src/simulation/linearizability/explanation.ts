import { canonicalText } from './canonical-text.js';
import type { HistoryOperation, Invocation } from './history-format.js';
import type { Model } from './model.js';
import { invocationOf } from './unknown-operations.js';

/** Max number of operations shown from the end of the history's longest linearizable prefix. */
const MAX_SHOWN_OPERATIONS = 5;
const MAX_VALUE_CHARACTERS = 120;

/** Explains a violation: where the longest valid order ends, and why no operation can follow it. */
export const explainBlocked = <State, I extends Invocation, Result>(
  key: string | undefined,
  operations: readonly HistoryOperation<I, Result>[],
  { prefix, candidates }: { prefix: readonly HistoryOperation<I, Result>[]; candidates: readonly HistoryOperation<I, Result>[] },
  model: Model<State, I, Result>,
): string => {
  const state = prefix.reduce((before, operation) => model.step(before, invocationOf(operation)).state, model.initial);
  const blocked = candidates.map((operation) => ({ operation, expected: model.step(state, invocationOf(operation)).result }));
  const known = operations.filter(({ ret }) => ret !== null).length;
  const done = prefix.filter(({ ret }) => ret !== null).length;
  const unknown = operations.length - known;
  const shown = prefix.slice(-MAX_SHOWN_OPERATIONS).map((operation) => `  ${describe(operation)}`);
  return [
    `not linearizable${ofKey(key)}: ${done} of ${known} operations can be ordered, and no operation can follow them`,
    prefix.length > MAX_SHOWN_OPERATIONS ? `the order ends with` : prefix.length > 0 ? `the order is` : `at the beginning`,
    ...shown,
    'the next operation would have to be one of',
    ...blocked.map(({ operation, expected }) => `  ${describe(operation)}, but the model expects ${shortText(expected)}`),
    ...(unknown > 0 ? [`none of the ${unknown} operations with unknown outcome helps`] : []),
  ].join('\n');
};

export const explainUndecided = (key: string | undefined, operations: readonly HistoryOperation[], steps: number): string => {
  const unknown = operations.filter(({ ret }) => ret === null).length;
  return `undecided${ofKey(key)}: no valid order was found for ${operations.length} operations (${unknown} with unknown outcome) within ${steps} steps, and the search is incomplete. Allow more steps, or check a shorter history`;
};

const ofKey = (key: string | undefined): string => (key === undefined ? '' : ` (key ${JSON.stringify(key)})`);

/** Formats an operation, such as `client-1 SET "x" 5, from 10 to 12 ms, answered "OK"`. */
const describe = ({ client, op, key, arg, result, call, ret }: HistoryOperation): string => {
  const words = [client, op, ...(key === undefined ? [] : [JSON.stringify(key)]), ...(arg === undefined ? [] : [shortText(arg)])].join(' ');
  return ret === null ? `${words}, from ${call} ms, outcome unknown` : `${words}, from ${call} to ${ret} ms, answered ${shortText(result)}`;
};

const shortText = (value: unknown): string => {
  const text = canonicalText(value);
  return text.length <= MAX_VALUE_CHARACTERS ? text : `${text.slice(0, MAX_VALUE_CHARACTERS - 3)}...`;
};
