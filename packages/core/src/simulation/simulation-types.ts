import type { ContainerModule } from 'inversify';
import type { CompositePart } from '../api/composite-part.js';
import type { Quorums } from '../consensus/quorum.js';
import type { Coverage, Invariant, Operation } from '../consensus/simulation-observer-types.js';
import type { ActorWithClient } from '../node/user-actors/actor-part.js';
import type { Replicated } from '../replicated/replicated.js';
import type { Phrasebook } from '../tracing/message-templates.js';
import type { Group } from '../wiring/group.js';
import type { GroupLike } from '../wiring/group-like.js';
import type { Topology } from '../wiring/topology.js';
import type { Delay } from './delay-distributions.js';
import type { DiskLatency } from './disk-operation-types.js';
import type { Fault } from './faults/fault.js';
import type { Host, NodeParts } from './host.js';
import type { CheckOptions } from './linearizability/check.js';
import type { Model } from './linearizability/model.js';
import type { Liveness, LivenessReport } from './liveness/liveness-types.js';
import type { PlannedFault } from './nemesis.js';
import type { NetworkConditions } from './network-link-types.js';
import type { Overload } from './overload.js';
import type { RollingUpgradeOperator } from './rolling-upgrade-operator.js';
import type { SeededRandom } from './seeded-random.js';
import type { Workload } from './workload-interface.js';
import type { World } from './world.js';

/** The options and results of a simulation run. */

/** The system under test, and the invariants that it must satisfy. It is the same for every seed. */
export interface Subject<Client> {
  readonly topology: Topology;
  /** Creates the group for one incarnation of a node. */
  readonly group: (parts: NodeParts) => Group<Client>;
  /**
   * Creates further groups to run on each node besides the one under test. Only the simulated operator (`operate`) uses them, not the
   * clients, and their state machines are not compared across replicas.
   */
  readonly besides?: (parts: NodeParts) => readonly ContainerModule[];
  /** The number of worker threads across which each node divides its groups. By default, all run on one thread. */
  readonly threads?: number;
  /** Creates the storage for one incarnation of a node. It must use `parts.disk` to survive a crash. */
  readonly storage: (parts: NodeParts) => ContainerModule;
  readonly workload: Workload<Client>;
  /**
   * Limits CPU time and bandwidth, and replaces the `clients` with calls at a fixed rate. After the faults, these calls must succeed again
   * within `recovery` ms while they continue. A function, such as `randomOverload()`, draws the numbers from the seed. Default: none.
   */
  readonly overload?: Overload | ((random: SeededRandom) => Overload);
  /**
   * Replaces the temporary faults with one that never ends, and the `clients` with calls at a low fixed rate. Each caller that can reach a
   * quorum must be served while the fault lasts. `{}` suits a protocol with the default timeouts. Default: off.
   */
  readonly liveness?: Liveness;
  /** Human-readable descriptions of the protocol's messages, for transcripts. */
  readonly phrasebook?: Phrasebook;
  readonly invariants: readonly Invariant[];
  /** Max clock drift in ticks per 1000, for protocols that rely on clocks. By default, some clocks run five times too fast or too slow. */
  readonly maxDrift?: number;
  /** True if the protocol has no common log clock, because each command is timestamped by the node that coordinated it. */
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
  /** The rule that builds the quorums of each new configuration, if the membership changes during the simulation. Default: majorities. */
  readonly quorums?: Quorums;
  /** Nodes outside the topology that may become members. */
  readonly newcomers?: readonly string[];
  /** True if the nodes in `newcomers` have no simulated machine until `World.add` creates one. */
  readonly newcomersCome?: boolean;
  /** Selects each node's program during a rolling upgrade, in which the old and the new program run side by side. */
  readonly programs?: RollingUpgradeOperator;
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

/** Like `SimulationOptions`, but `group` may also return `replicated({ … })`, `durableActors({ … })` or a user actor instead of a group. */
export type PartSimulationOptions<Client> = Omit<SimulationOptions<Client>, 'group'> & {
  readonly group: (parts: NodeParts) => GroupLike<Client> | Replicated<Client> | ActorWithClient<Client> | CompositePart<Client>;
};

/**
 * Whether the invariants held in a simulated history. The verdict is `undecided` if the linearizability search took too long, or if an
 * actor started a real timer, which does not fire in virtual time.
 */
export type Verdict =
  | { readonly verdict: 'passed' }
  /** `what` is a human-readable description of the violation, and `at` is its time in ms. */
  | { readonly verdict: 'violated'; readonly invariant: string; readonly what: string; readonly at: number }
  /**
   * The run proved nothing, for the reason `why`. If it ran to its end and only one invariant could not be decided, `invariant` names that
   * one.
   */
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
  /** The scenario and the outcome of a history with the option `liveness`. */
  readonly liveness?: LivenessReport;
}
