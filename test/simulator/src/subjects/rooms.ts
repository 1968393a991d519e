import { Group, silentLogger, type Topology } from '@synod/core';
import { STATE_MACHINE } from '@synod/core/consensus';
import type { NodeParts, Subject } from '@synod/core/simulation';
import { type DurableActorsClient, durableActors } from '@synod/durable-actors';
import { logStorage } from '@synod/storage-file/log';
import { ContainerModule } from 'inversify';
import { catchError, defer, last, map, type Observable, repeat, takeWhile, throwError } from 'rxjs';
import { boundedQueues } from '../../../../packages/core/dist/simulation/invariants/bounded-queues.js';
import type { ActorStore } from '../../../../packages/durable-actors/dist/store/actor-store.js';
import { DISK_OPTIONS } from '../../../../packages/durable-actors/dist/store/create-store.js';
import { ActorOperator } from '../actors/actor-operator.js';
import { timingOutCommands } from '../actors/faults.js';
import { MemoryDirectory, type MemoryFiles } from '../actors/memory-directory.js';
import { contentsOf } from '../actors/snapshot-contents.js';
import { LogFollower } from '../rooms/log-follower.js';
import { Reporter, type RoomInvariant } from '../rooms/reporter.js';
import { AUDIT_ROUND_MS, HISTORY_NAMES, ROOM_KEYS, roomClassesOn } from '../rooms/room.js';
import { injectRoomFaults } from '../rooms/room-faults.js';
import { Subscriber } from '../rooms/subscriber.js';
import { SubscriberChecker } from '../rooms/subscriber-checker.js';
import { OUTSIDE, SMALL_LOG, small } from './common.js';
import { type LogKit, MULTI_PAXOS } from './log-kits.js';

type Client = DurableActorsClient<ReturnType<typeof roomClassesOn>>;

/** The relative frequency of each call. */
const METHODS = Object.entries({ post: 10, order: 6, plan: 4, ask: 6, stop: 3, trim: 2, close: 1 }).flatMap(([method, weight]) =>
  Array.from({ length: weight }, () => method),
);
const SUBSCRIBERS_PER_HISTORY = 2;
/** The shortest lease, which most faults outlast. */
const LEASE_MS = 1000;
/** Shorter than most tasks, so that a restart also aborts some. */
const DRAIN_TIMEOUT_MS = 200;
/** The time after the faults within which all requests must end, and all subscribers must catch up. */
const MAX_AUDIT_MS = 12_000;

const MAX_WRITE_MS = 40;
/** So small that commands wait for the file, and that snapshots move to it in steps. */
const MAX_RESIDENT_BYTES = 4000;
/** The chance in thousandths that a node restarts without `onDisk`. */
const MEMORY_CHANCE = 200;

/** Rooms with histories, subscribers on all nodes, messages with callbacks, and tasks. */
export const roomsOn = (placed: Topology, place: 'in memory' | 'on disk' = 'in memory', kit: LogKit = MULTI_PAXOS): Subject<Client> => {
  const operator = new ActorOperator();
  const reporter: Reporter = new Reporter(() => {
    [log, subscribers] = [new LogFollower(reporter), []];
    filesByNode.clear();
  });
  const filesByNode = new Map<string, MemoryFiles>();
  let log = new LogFollower(reporter);
  let subscribers: SubscriberChecker[] = [];
  // Every host writes, and one whose log session is evicted again and again cannot keep a lease.
  const settings = { ...small(placed), sessions: { sessions: placed.nodes.length + OUTSIDE.length, outstanding: 8 } };

  const diskOf = ({ id, scheduler, random }: NodeParts): ContainerModule => {
    const files: MemoryFiles = filesByNode.get(id) ?? new Map();
    filesByNode.set(id, files);
    const directory = new MemoryDirectory(files, (step) => scheduler.schedule(() => step(), random.between(0, MAX_WRITE_MS)));
    const options = { directory, keepsRows: !random.chance(MEMORY_CHANCE), logger: silentLogger, maxResidentBytes: MAX_RESIDENT_BYTES };
    return new ContainerModule(({ bind }) => void bind(DISK_OPTIONS).toConstantValue(options));
  };

  const partOf = (incarnation: NodeParts) => {
    const timing = { leaseTimeout: LEASE_MS, drainTimeout: DRAIN_TIMEOUT_MS, minBackoff: 20, maxBackoff: 100 };
    const part = durableActors({ actors: roomClassesOn(incarnation), protocol: kit.protocol(settings), maxAttempts: 1000, ...timing });
    const observer = new ContainerModule(({ onActivation }) =>
      onActivation(STATE_MACHINE, (_context, machine) => {
        log.observeReplica(machine as ActorStore);
        // The order of a snapshot depends on which rows are in the file. This replaces the machine that the simulation compares.
        if (place === 'on disk')
          incarnation.scheduler.schedule(
            () => void incarnation.watch({ snapshot: () => [Buffer.from(contentsOf(machine.snapshot()).join())] }),
          );
        return machine;
      }),
    );
    const { innerGroup, companions } = part;
    const parts = [...innerGroup.parts, ...kit.parts(), observer, timingOutCommands(incarnation, () => operator.isActive)];
    if (place === 'on disk') parts.push(diskOf(incarnation));
    return { innerGroup: new Group(innerGroup.name, parts), companions, on: part.on.bind(part) };
  };

  const listBacklog = (): (readonly [RoomInvariant, string])[] => [
    ...log.requests.backlog.map((problem) => ['ActorCallbackOnce', problem] as const),
    ...subscribers.flatMap(({ backlog }) => (backlog === undefined ? [] : [['ActorHistoryInOrder', backlog] as const])),
  ];

  /** Waits until the checkers expect nothing more, and otherwise reports the rest. */
  const audit$ = ({ Room }: Client, key: string, deadline: number): Observable<string> =>
    defer(() => Room.call$(key, 'pause', [], { deadline })).pipe(
      repeat(MAX_AUDIT_MS / AUDIT_ROUND_MS),
      map(listBacklog),
      takeWhile((backlog) => backlog.length > 0, true),
      last(),
      map((backlog) => {
        for (const [invariant, problem] of backlog) reporter.report(invariant, `${MAX_AUDIT_MS} ms after the faults, ${problem}`);
        return 'audited';
      }),
      // The simulated client would retry only the failed step of an audit.
      catchError((error: Error) => throwError(() => new Error(`the audit failed: ${error.message}`))),
    );

  return {
    topology: placed,
    // `simulate` accepts the whole part, although `Subject` declares only groups.
    group: partOf as never,
    storage: ({ disk }) => logStorage({ disk, ...SMALL_LOG }),
    workload: {
      next: (random) => ({ op: random.pick(METHODS), key: random.pick(ROOM_KEYS) }),
      ask: (client, { op, key = '' }, deadline) =>
        op === 'audit' ? audit$(client, key, deadline) : client.Room.call$(key, op as 'post', [], { deadline }),
      probe: (id) => ({ op: 'audit', key: id }),
    },
    operate: (world, of) => {
      const common = {
        world,
        reporter,
        roomsOn: (node: string) => of(world.host(node)).Room,
        isRoaming: () => operator.isActive,
      };
      for (const key of ROOM_KEYS)
        for (const name of HISTORY_NAMES)
          for (let i = 0; i < SUBSCRIBERS_PER_HISTORY; i++) {
            const checker = new SubscriberChecker(log.histories, reporter, `Room/${key}`, name);
            const random = world.random.split(`subscriber ${subscribers.push(checker)}`);
            new Subscriber({ ...common, random, checker, key, name }).connectSoon();
          }
      injectRoomFaults({ ...common, log, isActive: common.isRoaming });
      return operator.operate(world);
    },
    phrasebook: kit.phrasebook,
    invariants: [...reporter.invariants, boundedQueues(), ...kit.invariants(placed, settings)],
    coverage: reporter.coverage,
    clientNodes: OUTSIDE,
  };
};
