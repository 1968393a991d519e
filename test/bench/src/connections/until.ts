import { setTimeout as sleep } from 'node:timers/promises';

/** The timeout for a leader election, in ms. */
const ELECTION_TIMEOUT_MS = 60_000;
const PAUSE = 100;

/** Polls until there is a result. On timeout, rejects with `what` and the last error. */
export const until = async <T>(what: string, ask: () => Promise<T | undefined>): Promise<T> => {
  const end = performance.now() + ELECTION_TIMEOUT_MS;
  let why: unknown;
  while (performance.now() < end) {
    const answer = await ask().catch((error: unknown) => {
      why = error;
      return undefined;
    });
    if (answer !== undefined) return answer;
    await sleep(PAUSE);
  }
  const reason = why instanceof Error ? `: ${why.message}` : '';
  throw new Error(`${what} after ${ELECTION_TIMEOUT_MS / 1000} s${reason}`, { cause: why });
};
