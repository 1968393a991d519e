import { Coordinator, type Held, LockClient, lockTable, type QueueCommand, type QueueResult } from '@synod/coordination';
import { group, type MultiPaxosSettings, type ReplicatedClient, silentLogger, type Topology, topology } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import { type ListClient, listWorkload, type Model, type NodeParts, type Subject } from '@synod/core/simulation';
import { type ActorClass, DurableActor, type DurableActorsClient, durableActors } from '@synod/durable-actors';
import { logStorage } from '@synod/storage-file/log';
import { ContainerModule } from 'inversify';
import { map, Observable, timer } from 'rxjs';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import type { ActorStore } from '../../../../packages/durable-actors/dist/store/actor-store.js';
import { DEFAULT_POLICY } from '../fixed-limit-fast-paxos.js';
import { nodesOf } from '../protocols.js';
import { fastListOn } from '../subjects/fast-lists.js';
import { listOn } from '../subjects/lists.js';
import { FAST_PAXOS, type LogKit, MULTI_PAXOS } from '../subjects/log-kits.js';
import { ClaimRecorder } from './claim-recorder.js';
import type { Deployment } from './deployment.js';

const CLIENT_NODES = ['web1', 'web2'];
/** Calls take their keys in rotation from this many, so that they seldom queue behind each other. */
const KEYS = 64;
/** The rate of each caller whose calls occupy a key for several round trips. A higher one would exceed the capacity of the keys. */
const EXCLUSIVE_CALLS_PER_SECOND = 2;
/** The default of durable actors. */
const ACTOR_LEASE_MS = 4000;
const LOCK_LEASE_MS = 4000;
const ASYNC_TURN_MS = 5;

interface Cluster {
  readonly placed: Topology;
  readonly kit: LogKit;
  readonly settings: MultiPaxosSettings;
}

const keyOf = (id: string): string => `k${Number(/\d+/.exec(id)) % KEYS}`;

const list = ({ placed, kit, settings }: Cluster): Subject<ListClient> => {
  const workload = listWorkload(500);
  return {
    ...(kit === FAST_PAXOS ? fastListOn : listOn)(placed, settings),
    workload: {
      ...workload,
      // The key of a large command is its size.
      ask: (client, invocation, deadline) => {
        if (invocation.key === undefined) return workload.ask(client, invocation, deadline);
        const command = { op: invocation.arg as string, padding: new Uint8Array(Number(invocation.key)).fill(7) };
        return client.submit$(command, { deadline });
      },
    },
    liveness: { largeCommand: (id, bytes) => ({ op: 'append', arg: id, key: String(bytes) }) },
  };
};

interface Counter extends DurableActor {
  add(): number;
  addLater(): Observable<number>;
  total(): number;
}

const counterClassOn = ({ scheduler }: NodeParts): ActorClass<Counter> =>
  class extends DurableActor {
    state = { total: 0 };

    add(): number {
      return ++this.state.total;
    }

    /** An asynchronous method claims its actor under the lease of its host. */
    addLater(): Observable<number> {
      return timer(ASYNC_TURN_MS, scheduler).pipe(map(() => this.add()));
    }

    total(): number {
      return this.state.total;
    }
  };

const counters: Model<number> = {
  initial: 0,
  step: (total, { op }) => (op === 'total' ? { state: total, result: total } : { state: total + 1, result: total + 1 }),
  readOnly: ({ op }) => op === 'total',
  effect: ({ op }) => (op === 'total' ? 'none' : 'add'),
  partition: ({ key }) => key,
};

const actors = (cluster: Cluster, claims: boolean): Omit<Subject<DurableActorsClient<{ Counter: ActorClass<Counter> }>>, 'storage'> => {
  const recorder = new ClaimRecorder();
  const partOn = (incarnation: NodeParts) => {
    const observer = new ContainerModule(({ onActivation }) =>
      onActivation(STATE_MACHINE, (_context, machine) => {
        recorder.observeReplica(machine as ActorStore);
        return machine;
      }),
    );
    return durableActors({ actors: { Counter: counterClassOn(incarnation) }, protocol: cluster.kit.protocol(cluster.settings) }, observer);
  };
  return {
    ...common(cluster),
    // `simulate` accepts the whole part, although `Subject` declares only groups.
    group: (incarnation) => partOn(incarnation) as never,
    workload: {
      next: (random, id) => ({ op: claims ? 'addLater' : random.pick(['add', 'add', 'total']), key: keyOf(id) }),
      ask: (client, { op, key = '' }, deadline) => client.Counter.call$(key, op as 'add', [], { deadline }),
      probe: (id) => ({ op: 'add', key: id }),
    },
    operate: (world) => void (recorder.world = world),
    model: counters as Model<unknown>,
    liveness: claims
      ? { hosted: true, leaseMs: ACTOR_LEASE_MS, scenario: { callsPerSecond: EXCLUSIVE_CALLS_PER_SECOND } }
      : { hosted: true, leases: recorder.leases },
  };
};

type LockGroupClient = ReplicatedClient<QueueCommand, QueueResult, string, Held | null>;

/** A call succeeds when its work starts under the lock. Unless the locks are shared, each call takes a new one. */
const locks = (cluster: Cluster, areShared: boolean): Omit<Subject<LockGroupClient>, 'storage'> => {
  const coordinators = new Map<LockGroupClient, Coordinator>();
  const coordinatorOf = (client: LockGroupClient): Coordinator => {
    return coordinators.getOrInsertComputed(
      client,
      () => new Coordinator(new LockClient(client, `holder/${coordinators.size}`), silentLogger),
    );
  };
  return {
    ...common(cluster),
    group: () => group('locks', cluster.kit.protocol(cluster.settings), lockTable()) as never,
    workload: {
      next: (_random, id) => ({ op: 'lock', key: areShared ? keyOf(id) : id }),
      ask: (client, { key = '' }, timeout) =>
        new Observable((caller) => {
          coordinatorOf(client)
            .lock(key, ({ token }) => caller.next(token), { timeout, ...(areShared && { lease: LOCK_LEASE_MS }) })
            .catch((error) => caller.error(error));
        }),
      probe: (id) => ({ op: 'lock', key: id }),
    },
    liveness: areShared ? { leaseMs: LOCK_LEASE_MS, scenario: { callsPerSecond: EXCLUSIVE_CALLS_PER_SECOND } } : {},
  };
};

const common = ({ placed, kit, settings }: Cluster) => ({
  topology: placed,
  phrasebook: kit.phrasebook,
  invariants: [boundedQueues(), ...kit.invariants(placed, settings)],
});

const SUBJECTS = {
  list,
  actors: (cluster: Cluster) => actors(cluster, false),
  'claimed actors': (cluster: Cluster) => actors(cluster, true),
  locks: (cluster: Cluster) => locks(cluster, false),
  'shared locks': (cluster: Cluster) => locks(cluster, true),
};

/** Returns the system under test, with the default settings of production. */
export const livenessSubjectOf = ({ protocol, nodes, witnesses, workload }: Deployment): Subject<unknown> => {
  const placed = topology(Object.fromEntries(nodesOf(nodes).map((node, i) => [node, i < nodes - witnesses ? ['*'] : ['acceptor']])));
  const cluster =
    protocol === 'fast' || protocol === 'default fast'
      ? { kit: FAST_PAXOS, settings: protocol === 'fast' ? {} : DEFAULT_POLICY }
      : { kit: MULTI_PAXOS, settings: { reads: protocol } };
  return {
    ...(SUBJECTS[workload]({ placed, ...cluster }) as Subject<unknown>),
    storage: ({ disk }) => logStorage({ disk, segmentBytes: 1 << 20 }),
    clientNodes: CLIENT_NODES,
    coverage: [],
  };
};
