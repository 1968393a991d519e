import type { Meter } from '../actor/meter.js';
import { RefusedError } from '../errors.js';
import { UnknownOutcomeError } from '../replication/client-types-and-errors.js';
import type { Settle } from './calls/call-completion.js';

export type CallKind = 'command' | 'read';

/**
 * How a call ended:
 * - `done`: it has a result;
 * - `refused`: it had no effect;
 * - `unknown`: its outcome is unknown;
 * - `failed`: it was executed, and its result is an error.
 */
export type CallEnd = 'done' | 'refused' | 'unknown' | 'failed';

/** Counter names by kind of call and outcome, precomputed because every call needs one. */
const COUNTER_NAMES: Readonly<Record<CallKind, Readonly<Record<CallEnd, string>>>> = {
  command: { done: 'commands.done', refused: 'commands.refused', unknown: 'commands.unknown', failed: 'commands.failed' },
  read: { done: 'reads.done', refused: 'reads.refused', unknown: 'reads.unknown', failed: 'reads.failed' },
};

export const countCalls = (meter: Meter | undefined, callKind: CallKind, end: CallEnd, calls = 1): void =>
  meter?.count(COUNTER_NAMES[callKind][end], calls);

/** Wraps `settle` so that the call's outcome is counted and its latency is recorded. */
export const withCallMetrics = <Value>(
  settle: Settle<Value>,
  { meter, now }: { readonly meter?: Meter | undefined; now(): number },
  callKind: CallKind,
): Settle<Value> => {
  if (meter === undefined) return settle;
  const startedAt = now();
  const record = (end: CallEnd): void => {
    countCalls(meter, callKind, end);
    meter.duration(callKind, now() - startedAt);
  };
  return {
    resolve(value) {
      record('done');
      settle.resolve(value);
    },
    reject(error) {
      record(endOf(error));
      settle.reject(error);
    },
  };
};

const endOf = (error: Error): CallEnd =>
  error instanceof UnknownOutcomeError ? 'unknown' : error instanceof RefusedError ? 'refused' : 'failed';
