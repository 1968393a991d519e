import type { CallSignal } from '../../replication/client-types-and-errors.js';
import { checkSignal, onAbort } from './abort-signal.js';
import type { Settle } from './call-completion.js';

/** Settles a call that has a signal. After an abort, the signal's reason is the `cause` of the call's error. */
export class AbortableSettle implements Settle {
  #stopListening: (() => void) | undefined;

  constructor(
    private readonly settle: Settle,
    readonly signal: CallSignal,
  ) {}

  /** Calls `abort` if the signal is aborted before the call is settled. */
  listen(abort: () => void): void {
    this.release();
    this.#stopListening = onAbort(this.signal, () => abort());
  }

  release(): void {
    this.#stopListening?.();
  }

  resolve(value: unknown): void {
    this.release();
    this.settle.resolve(value);
  }

  reject(error: Error): void {
    this.release();
    if (this.signal.aborted) error.cause ??= this.signal.reason;
    this.settle.reject(error);
  }
}

/** Returns `settle` for a call without a signal. Throws like `checkSignal`. */
export const withSignal = (settle: Settle, signal: CallSignal | undefined): Settle => {
  if (signal === undefined) return settle;
  checkSignal(signal);
  return new AbortableSettle(settle, signal);
};
