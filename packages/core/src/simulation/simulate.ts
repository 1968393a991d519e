import type { ContainerModule } from 'inversify';
import type { TracedEvent } from '../actor/tracer.js';
import type { Coverage, Invariant, Operation } from '../consensus/invariants/observer.js';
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
import { Scene } from './scene.js';
import { SeededRandom } from './seeded-random.js';
import type { Flight } from './trace.js';
import type { Workload } from './workload.js';
import type { World } from './world.js';

/** What is simulated, and the invariants that it must keep: the same for every seed. */
export interface Subject<Client> {
  readonly topology: Topology;
  /** The group as one life of a node runs it. */
  readonly group: (life: NodeParts) => Group<Client>;
  /** Further groups on the same nodes. Clients use them only by `operate`, and no state machine of theirs is compared. */
  readonly besides?: (life: NodeParts) => readonly ContainerModule[];
  /** Into how many threads each node divides its groups; by default it has one for all. */
  readonly threads?: number;
  /** The storage of one life of a node. It must use `life.disk` to survive a crash. */
  readonly storage: (life: NodeParts) => ContainerModule;
  readonly workload: Workload<Client>;
  /** The words for the protocol's messages in transcripts. */
  readonly phrasebook?: Phrasebook;
  readonly invariants: readonly Invariant[];
  /** By how many of 1000 ticks clocks go wrong at most: for what relies on them. By default some go five times too fast or too slow. */
  readonly mostDrift?: number;
  /** Whether each command has the time of the node that led it, and none that all have in common. */
  readonly ownTimes?: boolean;
  /**
   * Whether the cluster can continue if these nodes lose their disks. By default it can if every role keeps a node, and the remaining
   * acceptors are a majority and satisfy the group's quorums.
   */
  readonly mayLose?: (lost: ReadonlySet<string>) => boolean;
  /** Whether whoever runs the cluster starts a node again after this error, which is not of its disk. By default such an error violates NoFailure. */
  readonly mayFail?: (error: Error) => boolean;
  readonly coverage?: readonly Coverage[];
  /** Whether nodes also reach all others at once, through a broker that hands on frames in one order. */
  readonly broker?: boolean;
  /** The rule of the quorums, where members change; by default majorities. */
  readonly quorums?: Quorums;
  /** Nodes outside the topology that may become members. */
  readonly newcomers?: readonly string[];
  /** Whether there are no machines for them before somebody adds these to the world. */
  readonly newcomersCome?: boolean;
  /** Which program each node runs, where some are to run the next one beside the old. */
  readonly programs?: ChangingPrograms;
  /** Nodes outside the topology that clients use too. Two are added if no node accepts requests. */
  readonly clientNodes?: readonly string[];
  /** The model for checking at the end whether the history of all operations is linearizable. */
  readonly model?: Model<unknown>;
  /**
   * What is done with the nodes besides faults, as by whoever runs the cluster: called once they have booted, with `of`, which gives what
   * the node that lives on a machine offers. It draws from a generator that it splits off `world.random`. What it returns ends it
   * together with the faults.
   */
  operate?(world: World, of: (host: Host) => Client): (() => void) | undefined;
}

/** The defaults of a history. */
export const HISTORY_DEFAULTS = { duration: 10_000, clients: 4, recovery: 20_000 } satisfies Partial<History>;

/** One history: a seed, and what happens in it. */
export interface History {
  /** A non-negative integer below 2^53. */
  readonly seed: number;
  /** ms of load and faults; by default 10,000. */
  readonly duration?: number;
  /** How many clients; by default 4. */
  readonly clients?: number;
  /** The faults that may happen; by default none. */
  readonly faults?: readonly Fault[];
  /** The faults that do happen; by default drawn from the seed. It may only name faults in `faults`. */
  readonly plan?: readonly PlannedFault[];
  /** The state of the network while faults happen; by default `calm`. */
  readonly network?: NetworkConditions;
  readonly disk?: DiskLatency;
  /** How long a failed node is down, ms; by default 20 to 1,000. */
  readonly restart?: Delay;
  /** The pause of a client between an answer and its next operation; by default 0 to 50 ms. */
  readonly think?: Delay;
  /** How soon after the faults all nodes must agree and answer, ms; by default 20,000. */
  readonly recovery?: number;
  /** How long the history may be searched for a legal order, if there is a `model`. */
  readonly linearizability?: CheckOptions;
}

/** What `simulate` takes: what is tested, and the history that it goes through. */
export type SimulationOptions<Client> = Subject<Client> & History;

/** `SimulationOptions` whose `group` may also return `replicated({ … })` or a user actor. */
export type PartSimulationOptions<Client> = Omit<SimulationOptions<Client>, 'group'> & {
  readonly group: (life: NodeParts) => GroupLike<Client> | ActorWithClient<Client>;
};

/** What the invariants say of a history. `undecided`: the search took too long, or an actor started a platform timer. */
export type Verdict =
  | { readonly verdict: 'passed' }
  /** `what`: in words. `at` in ms. */
  | { readonly verdict: 'violated'; readonly invariant: string; readonly what: string; readonly at: number }
  /** `invariant`: the one that could not be decided, if the history came to its end and all others hold. */
  | { readonly verdict: 'undecided'; readonly why: string; readonly invariant?: string };

/** What a history came to. */
export interface HistoryResult {
  readonly seed: number;
  readonly verdict: Verdict;
  /** The same for the same seed and options, on every machine. */
  readonly hash: string;
  /** Virtual time at its end, ms. */
  readonly time: number;
  /** Messages that actors took from their mailboxes. */
  readonly delivered: number;
  /** Frames that came to a node. */
  readonly frames: number;
  /** Events of the trace. */
  readonly events: number;
  readonly operations: readonly Operation[];
  /** How often nodes refused to go on because of their disks, by the code of the error. */
  readonly refusals: Readonly<Record<string, number>>;
  /** How often each `Coverage` was seen. */
  readonly coverage: Readonly<Record<string, number>>;
}

/** The result of a history with faults. */
export interface Run extends HistoryResult {
  readonly plan: readonly PlannedFault[];
  /** How often each fault began. */
  readonly faults: Readonly<Record<string, number>>;
}

/** Between the end of the faults and that of the load, ms: what comes back must come back under load. */
const LOAD_IN_PEACE = 2500;

/**
 * Runs a cluster of real nodes through one history: `duration` ms of load and faults, then a time without faults, in which all nodes must
 * agree and answer within `recovery` ms. Invariants are checked all the time. The seed decides everything. `listen` is called with every
 * event, down to single messages, and does not change the history; `follow`, if there is a `listen`, with every frame that leaves.
 */
export const simulate = <Client>(
  options: PartSimulationOptions<Client>,
  listen?: (event: TracedEvent) => void,
  follow?: (flight: Flight) => void,
): Run => {
  const { seed, duration, faults = [], plan = drawnPlan(seed, duration, faults) } = { ...HISTORY_DEFAULTS, ...options };
  const scene = new Scene(options, listen, follow);
  const { world, clients } = scene;
  let nemesis: Nemesis | undefined;
  const outcome = scene.play(() => {
    const endOperation = options.operate?.(world, scene.of);
    nemesis = new Nemesis(world, faults, plan);
    world.runFor(duration);
    nemesis.stop();
    endOperation?.();
    world.heal();
    world.runFor(LOAD_IN_PEACE);
    clients.stop();
  });
  return { ...outcome, plan, faults: nemesis?.counts ?? {} };
};

const drawnPlan = (seed: number, duration: number, faults: readonly Fault[]): readonly PlannedFault[] =>
  planFaults(new SeededRandom(seed).split('plan'), { faults, duration, pause: between(20, 1000), lasts: between(20, 2500) });
