/** The callbacks registered for one signal, and the single listener that calls them. */
interface AbortListeners {
  readonly calls: Set<() => void>;
  readonly listener: () => void;
}

const ABORT_LISTENERS = new WeakMap<AbortSignal, AbortListeners>();

/**
 * Calls `callback` when the signal aborts, or immediately if it already has. Returns a function that unregisters it. All callbacks of a signal
 * share one listener, which is removed with the last of them. So Node does not warn of a leak when many locks share a signal, and nothing
 * leaks when a signal outlives its locks.
 */
export const whenAborted = (signal: AbortSignal | undefined, callback: () => void): (() => void) => {
  if (signal?.aborted) callback();
  if (signal === undefined || signal.aborted) return () => {};
  const listeners = ABORT_LISTENERS.get(signal) ?? listenTo(signal);
  const wrapper = (): void => callback();
  listeners.calls.add(wrapper);
  return () => {
    if (!listeners.calls.delete(wrapper) || listeners.calls.size > 0) return;
    signal.removeEventListener('abort', listeners.listener);
    ABORT_LISTENERS.delete(signal);
  };
};

const listenTo = (signal: AbortSignal): AbortListeners => {
  const callbacks = new Set<() => void>();
  const listener = (): void => {
    for (const callback of [...callbacks]) callback();
  };
  const listeners = { calls: callbacks, listener };
  ABORT_LISTENERS.set(signal, listeners);
  signal.addEventListener('abort', listener, { once: true });
  return listeners;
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
  let free = (): void => {};
  const aborted = new Promise<never>((_, reject) => {
    free = whenAborted(signal, () => reject(signal?.reason));
  });
  try {
    return await Promise.race([promise, aborted]);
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
