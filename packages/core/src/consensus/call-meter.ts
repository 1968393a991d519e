import type { Meter } from '../actor/meter.js';
import { RefusedError } from '../errors.js';
import { UnknownOutcomeError } from '../replication/client.js';
import type { Settle } from './calls/settle.js';

/** The kind of a call, for metrics. */
export type Asked = 'command' | 'read';

/**
 * How a call ended:
 * - `done`: it has a result;
 * - `refused`: it had no effect;
 * - `unknown`: its outcome is unknown;
 * - `failed`: it was executed, and its result is an error.
 */
export type CallEnd = 'done' | 'refused' | 'unknown' | 'failed';

/** Counter names by kind of call and outcome, precomputed because every call needs one. */
const COUNTS: Readonly<Record<Asked, Readonly<Record<CallEnd, string>>>> = {
  command: { done: 'commands.done', refused: 'commands.refused', unknown: 'commands.unknown', failed: 'commands.failed' },
  read: { done: 'reads.done', refused: 'reads.refused', unknown: 'reads.unknown', failed: 'reads.failed' },
};

/** Adds `calls` to the counter for this kind of call and outcome. */
export const countCalls = (meter: Meter | undefined, asked: Asked, end: CallEnd, calls = 1): void =>
  meter?.count(COUNTS[asked][end], calls);

/** Wraps `settle` so that the call's outcome is counted and its latency is recorded. */
export const measured = <Value>(
  settle: Settle<Value>,
  { meter, now }: { readonly meter?: Meter | undefined; now(): number },
  asked: Asked,
): Settle<Value> => {
  if (meter === undefined) return settle;
  const begun = now();
  const ended = (end: CallEnd): void => {
    countCalls(meter, asked, end);
    meter.duration(asked, now() - begun);
  };
  return {
    resolve(value) {
      ended('done');
      settle.resolve(value);
    },
    reject(error) {
      ended(endOf(error));
      settle.reject(error);
    },
  };
};

const endOf = (error: Error): CallEnd =>
  error instanceof UnknownOutcomeError ? 'unknown' : error instanceof RefusedError ? 'refused' : 'failed';
