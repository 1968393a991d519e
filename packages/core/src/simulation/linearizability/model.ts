import { SynodError } from '../../errors.js';
import type { Invocation } from './history-format.js';

/** The next state and the result of an operation that runs in isolation. */
export interface Step<State, Result> {
  readonly state: State;
  readonly result: Result;
}

/**
 * A sequential specification: the behaviour of each operation in the absence of concurrency. Histories are checked against it, so derive it
 * from the guarantees made to users, not from the code under test.
 *
 * ```ts
 * const counter: Model<number, { op: 'add'; arg: number } | { op: 'get' }, number> = {
 *   initial: 0,
 *   step: (total, asked) => (asked.op === 'add' ? { state: total + asked.arg, result: total + asked.arg } : { state: total, result: total }),
 *   readOnly: ({ op }) => op === 'get',
 * };
 * ```
 */
export interface Model<State, I extends Invocation = Invocation, Result = unknown> {
  readonly initial: State;
  /**
   * Applies one invocation. It must be a pure function that does not mutate `state` (states made of plain objects and arrays are frozen).
   * It must return a result for every invocation in every state; a rejection is also a result. Throwing aborts the check, for example with
   * the error from `unknownInvocation`. Results are compared as plain data, and not at all for an operation with an unknown outcome.
   */
  step(state: State, invocation: I): Step<State, Result>;
  /**
   * Returns a key that two states share if and only if no sequence of operations can distinguish them. The default is a string of the whole
   * state; override it if states are large or are not plain data. Never use a hash, because states with the same key are treated as equal.
   */
  key?(state: State): string | number;
  /**
   * Returns true if the invocation changes nothing in any state, like a read. It is not enough that it changes nothing in some states. This
   * is an optimization; the default is false.
   */
  readOnly?(invocation: I): boolean;
  /**
   * Returns a string that identifies the invocation's effect. Two invocations may share it only if they lead to the same next state from
   * every state. The default is the invocation's own string. It speeds up the search if outcomes are unknown and invocations differ in ways
   * that do not affect the state.
   */
  effect?(invocation: I): string;
  /**
   * Returns the key that an operation touches, or undefined if it touches several or all keys. If every operation of a history touches one
   * key, the keys are checked separately, which is much cheaper: a history is linearizable if and only if each object's history is (Herlihy
   * and Wing, 1990, theorem 1: locality). The result and effect of an operation must therefore depend only on operations on the same key.
   * If every operation has a key, the state may model a single key.
   */
  partition?(invocation: I): string | undefined;
}

/** Builds the `UNKNOWN_INVOCATION` error that a model throws for an unsupported operation. */
export const unknownInvocation = (model: string, { op }: Invocation, known: readonly string[]): SynodError =>
  new SynodError('UNKNOWN_INVOCATION', `the model of ${model} knows ${known.join(', ')}; found ${JSON.stringify(op)} in the history`);
