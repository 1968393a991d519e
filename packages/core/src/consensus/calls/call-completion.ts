import { Observable, type Subscriber, type TeardownLogic } from 'rxjs';
import { captureContext, type RunInContext } from '../../actor/async-context.js';
import { errorFrom, OverloadedError, RefusedError } from '../../errors.js';
import { QueryError, ResultWithheldError } from '../../replication/client-types-and-errors.js';
import type { Codec } from '../../replication/codec.js';
import { rewordOutcome } from '../../replication/outcome-wording.js';
import type { ClientPort } from '../../wiring/protocol.js';
import { withUnavailableReason } from '../stop-errors.js';

// Helpers for starting and settling calls, shared by the clients of all protocols.

/** Settles a call with its result or an error. */
export interface Settle<Value = unknown> {
  resolve(value: Value): void;
  reject(error: Error): void;
}

/**
 * Creates an observable for a call that starts on subscription. `begin` returns the teardown to run when the caller stops waiting. `run`
 * replaces the subscriber's async context.
 */
export const outcome$ = <Value>(begin: (settle: Settle<Value>) => TeardownLogic, run?: RunInContext): Observable<Value> =>
  new Observable((subscriber) => begin(settleOf(subscriber, run)));

/** Adapts an RxJS subscriber to `Settle`. The subscriber is called through `run`, by default in the current async context. */
export const settleOf = <Value>(subscriber: Subscriber<Value>, run = captureContext()): Settle<Value> => ({
  resolve: (value) =>
    run(() => {
      subscriber.next(value);
      subscriber.complete();
    }),
  reject: (error) => run(() => subscriber.error(error)),
});

/** Encodes a command or query. Throws `RefusedError` (`TOO_LARGE`) if it exceeds `maxBytes` bytes. */
export const encodeWithinLimit = (codec: Pick<Codec<unknown>, 'encode'>, value: unknown, maxBytes: number, what: string): Uint8Array => {
  const bytes = codec.encode(value, maxBytes);
  if (bytes.length <= maxBytes) return bytes;
  throw new RefusedError('TOO_LARGE', `a ${what} of ${bytes.length} bytes exceeds the limit of ${maxBytes}. Nothing was sent`);
};

export const resolveWith = <Value>(settle: Settle<Value>, codec: Codec<Value>, bytes: Uint8Array): void =>
  resolveAs(settle, () => codec.decode(bytes));

/** Settles a call with the result that `read` returns, or the error that it throws. */
export const resolveAs = <Value>(settle: Settle<Value>, read: () => Value): void => {
  let value: Value;
  try {
    value = read();
  } catch (error) {
    return settle.reject(errorFrom(error));
  }
  settle.resolve(value);
};

/**
 * Why a call has no result:
 * - `failed`: the state machine's `query` threw;
 * - `withheld`: the call was executed, but its result is too large to send;
 * - `unkept`: the command would have stored something that a snapshot cannot preserve, and has no effect;
 * - `invalid`: no replica accepts the command, or knows whether it did;
 * - `refused`, `overloaded`: the call had no effect.
 */
export type NoResult = 'failed' | 'withheld' | 'unkept' | 'invalid' | 'refused' | 'overloaded';

export const errorOf = (why: NoResult, storedReason: string, port: Pick<ClientPort, 'obstacle'>): Error => {
  const reason = rewordOutcome(storedReason);
  switch (why) {
    case 'failed':
      return new QueryError(reason);
    case 'withheld':
      return new ResultWithheldError(reason);
    case 'unkept':
      return new RefusedError('NOT_PLAIN_DATA', reason);
    case 'invalid':
      return new RefusedError('COMMAND_REFUSED', reason);
    case 'refused':
      return new RefusedError('UNAVAILABLE', `${withUnavailableReason(reason, port)}; nothing happened`);
    case 'overloaded':
      return new OverloadedError(reason);
  }
};
