import type { Invariant } from '@synod/core/simulation';

/** The fraction of a lease on which its holder relies. */
const CERTAIN = 0.8;

interface Hold {
  readonly by: string;
  readonly token: number | undefined;
  readonly until: number;
}

/**
 * LeaseKept: mutual exclusion of locks, in real time. A caller holds a lock from the reply that grants or renews it until `CERTAIN` of the
 * lease has passed since the request. No two holds with different tokens overlap, regardless of wall clocks and log time.
 */
export const leaseKept: Invariant = {
  name: 'LeaseKept',
  watch: (report) => {
    const holds = new Map<string, Hold>();
    return {
      traces: [],
      answered: ({ id, key = '', arg, invokedAt, answeredAt = 0, outcome, result }) => {
        const answer = result as { readonly is?: string; readonly token?: number } | undefined;
        if (outcome !== 'done' || (answer?.is !== 'granted' && answer?.is !== 'renewed')) return;
        const { lease, token = answer.token } = arg as { readonly lease: number; readonly token?: number };
        const until = invokedAt + CERTAIN * lease;
        if (until <= answeredAt) return;
        const before = holds.get(key);
        const isRenewal = answer.is === 'renewed' && before?.token === token;
        if (before !== undefined && !isRenewal && answeredAt < before.until)
          report(`${id} was given ${key} at ${answeredAt} ms, which ${before.by} was given until ${before.until} ms`);
        if (until > (before?.until ?? 0)) holds.set(key, { by: id, token, until });
      },
    };
  },
};
