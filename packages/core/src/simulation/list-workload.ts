import type { ReplicatedClient } from '../replication/client-types-and-errors.js';
import type { Append } from './recording-machine.js';
import type { Workload } from './workload-interface.js';

/** The client of a replicated list. */
export type ListClient = ReplicatedClient<Append, number, 'count', number>;

/**
 * The workload for an append-only list. `append` adds the operation's own id and returns its zero-based position; `length` returns the
 * list's length. `reads` is the number of `length` operations per 1000; the default is 300.
 */
export const listWorkload = (reads = 300): Workload<ListClient> => ({
  next: (random, id) => (random.chance(reads) ? { op: 'length' } : { op: 'append', arg: id }),
  ask: (client, { op, arg }, deadline) =>
    op === 'length' ? client.query$('count', { deadline }) : client.submit$({ op: arg as string }, { deadline }),
  probe: (id) => ({ op: 'append', arg: id }),
});
