import type { ContainerModule } from 'inversify';
import type { TracedEvent } from '../actor/tracer.js';
import type { Coverage, Invariant, Operation } from '../consensus/observer.js';
import type { Quorums } from '../consensus/quorum.js';
import type { ActorWithClient } from '../node/user-actors/actor-part.js';
import type { Phrasebook } from '../tracing/phrases.js';
import type { Group } from '../wiring/group.js';
import type { GroupLike } from '../wiring/group-like.js';
import type { Topology } from '../wiring/topology.js';
import type { ChangingPrograms } from './changing-programs.js';
import { between, type Delay } from './delay.js';
import type { DiskLatency } from './disk-medium.js';
import type { Fault } from './faults/fault.js';
import type { Host, NodeParts } from './host.js';
import type { CheckOptions } from './linearizability/check.js';
import type { Model } from './linearizability/model.js';
import { Nemesis, type PlannedFault, planFaults } from './nemesis.js';
import type { NetworkConditions } from './network.js';
import { SeededRandom } from './seeded-random.js';
import { SimulatedCluster } from './simulated-cluster.js';
import type { Flight } from './trace.js';
import type { Workload } from './workload.js';
import type { World } from './world.js';

/** The system under test, and the invariants that it must satisfy. It is the same for every seed. */
export interface Subject<Client> {
  readonly topology: Topology;
  /** Creates the group for one incarnation of a node. */
  readonly group: (life: NodeParts) => Group<Client>;
  /** Additional groups on the same nodes. They are used only through `operate`, and their state machines are not compared. */
  readonly besides?: (life: NodeParts) => readonly ContainerModule[];
  /** The number of worker threads across which each node divides its groups. By default, all run on one thread. */
  readonly threads?: number;
  /** Creates the storage for one incarnation of a node. It must use `life.disk` to survive a crash. */
  readonly storage: (life: NodeParts) => ContainerModule;
  readonly workload: Workload<Client>;
  /** Human-readable descriptions of the protocol's messages, for transcripts. */
  readonly phrasebook?: Phrasebook;
  readonly invariants: readonly Invariant[];
  /** Max clock drift in ticks per 1000, for protocols that rely on clocks. By default, some clocks run five times too fast or too slow. */
  readonly mostDrift?: number;
  /** True if each command carries the time of the node that led it, so that there is no common log time. */
  readonly ownTimes?: boolean;
  /**
   * Returns true if the cluster can continue after these nodes lose their disks. By default it can if every role keeps a node, and the
   * remaining acceptors are a majority and satisfy the group's quorums.
   */
  readonly mayLose?: (lost: ReadonlySet<string>) => boolean;
  /**
   * Returns true if the operator restarts a node after this error, which is not a disk fault. By default, such an error violates NoFailure.
   */
  readonly mayFail?: (error: Error) => boolean;
  readonly coverage?: readonly Coverage[];
  /** True if nodes can also broadcast, through a broker that forwards frames in one total order. */
  readonly broker?: boolean;
  /** The quorum rule to use if the membership changes. Default: majorities. */
  readonly quorums?: Quorums;
  /** Nodes outside the topology that may become members. */
  readonly newcomers?: readonly string[];
  /** True if the machines of `newcomers` do not exist until they are explicitly added to the world. */
  readonly newcomersCome?: boolean;
  /** Selects each node's program during a rolling upgrade, in which the old and the new program run side by side. */
  readonly programs?: ChangingPrograms;
  /** Nodes outside the topology that clients also use. Two are added if no node accepts requests. */
  readonly clientNodes?: readonly string[];
  /** The model against which the history of all operations is checked for linearizability at the end. */
  readonly model?: Model<unknown>;
  /**
   * Simulates an operator's actions on the nodes, in addition to the faults. Called once the nodes have booted; `of` returns the client
   * object of a host's node. It must draw randomness from a generator split off `world.random`. The returned function is called to stop it
   * when the faults end.
   */
  operate?(world: World, of: (host: Host) => Client): (() => void) | undefined;
}

/** Default options of a history. */
export const HISTORY_DEFAULTS = { duration: 10_000, clients: 4, recovery: 20_000 } satisfies Partial<History>;

/** The options of one simulation run: a seed, with the load and the faults. */
export interface History {
  /** The RNG seed, a non-negative integer below 2^53. */
  readonly seed: number;
  /** Duration in ms of load and faults. Default: 10,000. */
  readonly duration?: number;
  /** The number of clients. Default: 4. */
  readonly clients?: number;
  /** The faults that may occur. Default: none. */
  readonly faults?: readonly Fault[];
  /** The schedule of faults that do occur, which may only name faults in `faults`. By default it is drawn from the seed. */
  readonly plan?: readonly PlannedFault[];
  /** The network conditions during the fault phase. Default: `calm`. */
  readonly network?: NetworkConditions;
  readonly disk?: DiskLatency;
  /** Downtime of a failed node in ms. Default: 20 to 1,000. */
  readonly restart?: Delay;
  /** Think time between a response and the client's next operation. Default: 0 to 50 ms. */
  readonly think?: Delay;
  /** Time in ms after the faults within which all nodes must agree and respond. Default: 20,000. */
  readonly recovery?: number;
  /** The budget of the linearizability check, if there is a `model`. */
  readonly linearizability?: CheckOptions;
}

/** Options of `simulate`: the system under test, and the history to run. */
export type SimulationOptions<Client> = Subject<Client> & History;

/** `SimulationOptions` whose `group` may also return `replicated({ … })` or a user actor. */
export type PartSimulationOptions<Client> = Omit<SimulationOptions<Client>, 'group'> & {
  readonly group: (life: NodeParts) => GroupLike<Client> | ActorWithClient<Client>;
};

/** The verdict of the invariants on a history. It is `undecided` if the search took too long, or an actor started a platform timer. */
export type Verdict =
  | { readonly verdict: 'passed' }
  /** `what` is a human-readable description of the violation, and `at` is its time in ms. */
  | { readonly verdict: 'violated'; readonly invariant: string; readonly what: string; readonly at: number }
  /** `invariant` names the invariant that could not be decided, if the history ran to its end and all others hold. */
  | { readonly verdict: 'undecided'; readonly why: string; readonly invariant?: string };

/** The result of running a history. */
export interface HistoryResult {
  readonly seed: number;
  readonly verdict: Verdict;
  /** The trace hash, which is identical on every machine for the same seed and options. */
  readonly hash: string;
  /** Virtual time in ms at the end of the history. */
  readonly time: number;
  /** The number of messages that actors handled. */
  readonly delivered: number;
  /** The number of frames delivered to nodes. */
  readonly frames: number;
  /** The number of trace events. */
  readonly events: number;
  readonly operations: readonly Operation[];
  /** The number of times that nodes failed or refused to start because of a disk fault, by error code. */
  readonly refusals: Readonly<Record<string, number>>;
  /** The number of times that each `Coverage` condition occurred. */
  readonly coverage: Readonly<Record<string, number>>;
}

/** The result of a history with faults. */
export interface Run extends HistoryResult {
  readonly plan: readonly PlannedFault[];
  /** The number of times that each fault was started. */
  readonly faults: Readonly<Record<string, number>>;
}

/** Time in ms for which the load continues after the faults end, so that recovery must happen under load. */
const LOAD_AFTER_FAULTS_MS = 2500;

/**
 * Deterministic simulation: runs a cluster of real nodes through one history. `duration` ms of load and faults are followed by a fault-free
 * phase, in which all nodes must agree and respond within `recovery` ms. Invariants are checked throughout, and the seed determines
 * everything.
 *
 * `listen` is called with every event, down to single messages, and does not affect the history. If `listen` is given, `follow` is called
 * with every frame sent.
 */
export const simulate = <Client>(
  options: PartSimulationOptions<Client>,
  listen?: (event: TracedEvent) => void,
  follow?: (flight: Flight) => void,
): Run => {
  const { seed, duration, faults = [], plan = drawnPlan(seed, duration, faults) } = { ...HISTORY_DEFAULTS, ...options };
  const simulatedCluster = new SimulatedCluster(options, listen, follow);
  const { world, clients } = simulatedCluster;
  let nemesis: Nemesis | undefined;
  const outcome = simulatedCluster.play(() => {
    const endOperation = options.operate?.(world, simulatedCluster.of);
    nemesis = new Nemesis(world, faults, plan);
    world.runFor(duration);
    nemesis.stop();
    endOperation?.();
    world.heal();
    world.runFor(LOAD_AFTER_FAULTS_MS);
    clients.stop();
  });
  return { ...outcome, plan, faults: nemesis?.counts ?? {} };
};

const drawnPlan = (seed: number, duration: number, faults: readonly Fault[]): readonly PlannedFault[] =>
  planFaults(new SeededRandom(seed).split('plan'), { faults, duration, pause: between(20, 1000), lasts: between(20, 2500) });
