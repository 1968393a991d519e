import { lockTable, type QueueCommand, type QueueResult } from '@synod/coordination';
import { group, multiPaxos, type ReplicatedClient, type Topology } from '@synod/core';
import { boundedQueues, multiPaxosInvariants, type Subject } from '@synod/core/simulation';
import { multiPaxosPhrases } from '@synod/core/tracing';
import { logStorage } from '@synod/storage-file/log';
import { leaseKept } from '../explore/lease-kept.js';
import { OUTSIDE, SMALL_LOG, small } from './common.js';

/** The locks, and the lease of each in ms. */
const LOCKS = [
  ['x', 1000],
  ['y', 10_000],
  ['z', 60_000],
] as const;
/** Renewals guess their token, so that the workload has no state. */
const MAX_GUESSED_TOKEN = 8;

/** Locks that callers acquire and renew, and never release. */
export const locksOn = (placed: Topology): Subject<ReplicatedClient<QueueCommand, QueueResult>> => ({
  topology: placed,
  group: () => group('locks', multiPaxos(small(placed)), lockTable()),
  storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
  workload: {
    next: (random, holder) => {
      const [key, lease] = random.pick(LOCKS);
      return random.chance(750)
        ? { op: 'acquire', key, arg: { holder, lease } }
        : { op: 'renew', key, arg: { token: random.between(1, MAX_GUESSED_TOKEN), lease } };
    },
    ask: (client, { op, key, arg }, deadline) => client.submit$({ do: op, lock: key, ...(arg as object) } as QueueCommand, { deadline }),
    probe: (holder) => ({ op: 'acquire', key: 'y', arg: { holder, lease: 10_000 } }),
  },
  phrasebook: multiPaxosPhrases,
  invariants: [leaseKept, boundedQueues(), ...multiPaxosInvariants({ topology: placed, settings: small(placed) })],
  // The only assumption of a lease.
  mostDrift: 50,
  clientNodes: OUTSIDE,
});
