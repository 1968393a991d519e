/** Calls `say` with the elapsed seconds every `period` ms until the promise settles. Settles as the promise does. */
export const withProgress = async <T>(promise: Promise<T>, period: number, say: (seconds: number) => void): Promise<T> => {
  const since = performance.now();
  const timer = setInterval(() => say(Math.round((performance.now() - since) / 1000)), period);
  try {
    return await promise;
  } finally {
    clearInterval(timer);
  }
};
