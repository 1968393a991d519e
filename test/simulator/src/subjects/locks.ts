import { lockTable, type QueueCommand, type QueueResult } from '@synod/coordination';
import { group, type ReplicatedClient, type Topology } from '@synod/core';
import type { Subject } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import { leaseKept } from '../explore/lease-kept.js';
import { OUTSIDE, SMALL_LOG, small } from './common.js';
import { type LogKit, MULTI_PAXOS } from './log-kits.js';

/** The locks, and the lease of each in ms. */
const LOCKS = [
  ['x', 1000],
  ['y', 10_000],
  ['z', 60_000],
] as const;
/** Renewals guess their token, so that the workload has no state. */
const MAX_GUESSED_TOKEN = 8;

/** Locks that callers acquire and renew, and never release. */
export const locksOn = (placed: Topology, kit: LogKit = MULTI_PAXOS): Subject<ReplicatedClient<QueueCommand, QueueResult>> => ({
  topology: placed,
  group: () => group('locks', kit.protocol(small(placed)), lockTable(), ...kit.parts()),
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
  phrasebook: kit.phrasebook,
  invariants: [leaseKept, boundedQueues(), ...kit.invariants(placed, small(placed))],
  // The only assumption of a lease.
  maxDrift: 50,
  clientNodes: OUTSIDE,
});
