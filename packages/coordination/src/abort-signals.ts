import { onAbort } from '@synod/core/internal';

/** Max timer delay in ms. A timer with a longer delay would fire immediately. */
export const MAX_TIMER_DELAY_MS = 2 ** 31 - 1;

/**
 * Calls `callback` when the signal aborts, or immediately if it already has. Returns a function that unregisters it. All callbacks of a signal
 * share one listener, which is removed with the last of them. So Node does not warn of a leak when many locks share a signal, and nothing
 * leaks when a signal outlives its locks.
 */
export const whenAborted = (signal: AbortSignal | undefined, callback: () => void): (() => void) => {
  if (signal?.aborted) callback();
  return signal === undefined || signal.aborted ? () => {} : onAbort(signal, () => callback());
};

/**
 * Returns a signal that aborts with the first of `signals`, and `free` to detach it. Signals from `AbortSignal.any` stay attached to their
 * sources forever.
 */
export const anySignal = (...signals: readonly (AbortSignal | undefined)[]): { readonly signal: AbortSignal; free(): void } => {
  const first = new AbortController();
  const disposers = signals.map((signal) => whenAborted(signal, () => first.abort(signal?.reason)));
  return {
    signal: first.signal,
    free: () => {
      for (const free of disposers) free();
    },
  };
};

/** Settles like `promise`, or rejects with the signal's reason if the signal aborts first. */
export const unlessAborted = async <T>(promise: Promise<T>, signal: AbortSignal | undefined): Promise<T> => {
  const aborted = Promise.withResolvers<never>();
  const free = whenAborted(signal, () => aborted.reject(signal?.reason));
  try {
    return await Promise.race([promise, aborted.promise]);
  } finally {
    free();
  }
};

/** Resolves after `ms`, or rejects with the signal's reason if the signal aborts first. */
export const pause = async (ms: number, signal?: AbortSignal): Promise<void> => {
  let timer: NodeJS.Timeout | undefined;
  try {
    await unlessAborted(new Promise<void>((resolve) => (timer = setTimeout(resolve, Math.max(0, ms)))), signal);
  } finally {
    clearTimeout(timer);
  }
};
