import type { SynodClient } from '@synod/core';
import type { Model, Workload } from '@synod/core/simulation';

/** The timeout of a query in ms. It is short because most queries precede the decision, and a waiting client proposes nothing. */
const QUERY_TIMEOUT_MS = 150;

/**
 * Clients of a single decree, each of which may propose its own value. Most operations are queries, so that faults occur before the first
 * proposal, and restarted nodes are asked for the decision repeatedly.
 */
export const decreeWorkload: Workload<SynodClient<string>> = {
  next: (random, id) => {
    if (random.chance(80)) return { op: 'propose', arg: id };
    if (random.chance(30)) return { op: 'learn or propose', arg: id };
    return random.chance(200) ? { op: 'learn' } : { op: 'ask' };
  },
  ask: (client, { op, arg }, deadline) => {
    const value = arg as string;
    if (op === 'propose') return client.propose$(value, { deadline });
    if (op === 'learn or propose') return client.learn$({ deadline, lastResort: { propose: value } });
    return client.learn$({ deadline: Math.min(deadline, QUERY_TIMEOUT_MS), lastResort: op === 'learn' ? 'finish' : 'nothing' });
  },
  probe: (id) => ({ op: 'propose', arg: id }),
};

/** The first proposed value wins. */
export const oneDecree: Model<string | null> = {
  initial: null,
  step: (decided, { op, arg }) => {
    const state = op === 'learn' || op === 'ask' ? decided : (decided ?? (arg as string));
    return { state, result: state };
  },
  readOnly: ({ op }) => op === 'learn' || op === 'ask',
};
