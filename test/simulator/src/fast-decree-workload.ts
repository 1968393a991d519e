import type { SynodClient } from '@synod/core';
import type { Workload } from '@synod/core/simulation';

/** The timeout in ms of the first query. By then the cluster has bootstrapped, a ballot is open, and faults have started. */
export const LEARN_TIMEOUT_MS = 1000;

/**
 * Clients of a single decree. Most start with a query and time out together, because votes collide only if proposals are concurrent, and a
 * history has only one decree. Restarted nodes are asked for the decision repeatedly.
 */
export const fastDecreeWorkload: Workload<SynodClient<string>> = {
  next: (random, id) => {
    const begins = id.endsWith(':0');
    if (random.chance(begins ? 100 : 50)) return { op: 'propose', arg: id };
    if (random.chance(begins ? 800 : 30)) return { op: 'learn or propose', arg: id };
    return random.chance(200) ? { op: 'learn' } : { op: 'ask' };
  },
  ask: (client, { op, arg }, deadline) => {
    const value = arg as string;
    if (op === 'propose') return client.propose$(value, { deadline });
    if (op === 'learn or propose') return client.learn$({ deadline, lastResort: { propose: value } });
    if (op === 'learn') return client.learn$({ deadline: Math.min(deadline, 2 * LEARN_TIMEOUT_MS) });
    return client.learn$({ deadline: Math.min(deadline, LEARN_TIMEOUT_MS / 2), lastResort: 'nothing' });
  },
  probe: (id) => ({ op: 'propose', arg: id }),
};
