import { ConfigurationError, RefusedError } from '../../errors.js';
import type { CallSignal } from '../../replication/client-types-and-errors.js';

export const ABORTED = 'the call was aborted';

export const abortedError = ({ reason }: CallSignal): RefusedError =>
  new RefusedError('UNAVAILABLE', `${ABORTED}; nothing happened`, { cause: reason });

/** Throws `RefusedError` (`UNAVAILABLE`) if the option `signal` is aborted, and `ConfigurationError` (`BAD_OPTION`) if it is no signal. */
export const checkSignal = (signal: CallSignal | undefined): void => {
  if (signal === undefined) return;
  if (typeof signal?.aborted !== 'boolean' || typeof signal.addEventListener !== 'function')
    throw new ConfigurationError('BAD_OPTION', 'signal is not an AbortSignal. Pass the signal of an AbortController, or undefined');
  if (signal.aborted) throw abortedError(signal);
};

/** Calls share one listener for each signal, because Node.js warns of a leak from the eleventh listener on. */
const LISTENERS = new WeakMap<CallSignal, { readonly actions: Set<() => void>; readonly listener: () => void }>();

/** Calls `action` when `signal` is aborted. Returns the function that cancels this. */
export const onAbort = (signal: CallSignal, action: () => void): (() => void) => {
  let entry = LISTENERS.get(signal);
  if (entry === undefined) {
    const actions = new Set<() => void>();
    const listener = (): void => {
      for (const each of actions) each();
    };
    LISTENERS.set(signal, (entry = { actions, listener }));
  }
  const { actions, listener } = entry;
  if (actions.size === 0) signal.addEventListener('abort', listener);
  actions.add(action);
  return () => {
    if (actions.delete(action) && actions.size === 0) signal.removeEventListener('abort', listener);
  };
};
