import { group, localReplica, multiPaxos, stateMachine, type Topology } from '@synod/core';
import { keyValueStore, multiPaxosInvariants, type Subject } from '@synod/core/simulation';
import { multiPaxosPhrases } from '@synod/core/tracing';
import { KeyValueMachine } from '@synod/redis-store';
import { logStorage } from '@synod/storage-file/log';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import { multiPaxosCoverage } from '../../../../packages/core/dist/simulation/invariants/multi-paxos/coverage.js';
import { onOneKey, type StoreClient, storeWorkload } from '../store-workload.js';

import { OUTSIDE, SMALL_LOG, small, tornTail } from './common.js';

/** The Redis store, checked against a model that shares no code with it. */
export const storeOn = (placed: Topology): Subject<StoreClient> => ({
  topology: placed,
  group: () =>
    group(
      'store',
      multiPaxos(small(placed)),
      stateMachine(() => new KeyValueMachine()),
      localReplica(false),
    ),
  storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
  workload: storeWorkload(onOneKey),
  model: keyValueStore(),
  phrasebook: multiPaxosPhrases,
  invariants: [boundedQueues(), ...multiPaxosInvariants({ topology: placed, settings: small(placed) })],
  coverage: [...multiPaxosCoverage({ isRead: ({ op }) => op === 'GET' }), tornTail],
  clientNodes: OUTSIDE,
});
