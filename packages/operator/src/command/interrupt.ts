const SIGNALS = ['SIGINT', 'SIGTERM'] as const;

/**
 * Runs work that Ctrl-C can interrupt. The work is notified through an abort signal, so that it can report the state in which it leaves
 * things.
 */
export const interruptible = async <T>(work: (interrupted: AbortSignal) => Promise<T>): Promise<T> => {
  const interrupted = new AbortController();
  const stop = (): void => interrupted.abort();
  for (const signal of SIGNALS) process.on(signal, stop);
  try {
    return await work(interrupted.signal);
  } finally {
    for (const signal of SIGNALS) process.off(signal, stop);
  }
};
