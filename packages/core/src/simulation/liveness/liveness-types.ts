import type { Invocation } from '../linearizability/history-format.js';

/** The options of a liveness history, in which a fault never ends and callers must be served while it lasts. */
export interface Liveness {
  /** The `election.min` of the protocol under test, from which the bounds follow. Default: 400. */
  readonly electionMs?: number;
  /** The lease for which a call may wait after its holder is lost. Default: 0. */
  readonly leaseMs?: number;
  /** The leases that the workload appends as it observes them, instead of `leaseMs`. Each extends only the bounds of calls for its key. */
  readonly leases?: readonly ObservedLease[];
  /** True if a call may run on any member, as that of a durable actor does, and not only on the leader. */
  readonly hosted?: boolean;
  /** Returns a command of about `bytes` bytes. Without it, a lagging node misses only the workload's ordinary commands. */
  readonly largeCommand?: (id: string, bytes: number) => Invocation;
  /** Replaces values that the seed would draw. */
  readonly scenario?: Partial<LivenessScenario>;
}

/** A time for which a node held a key under a lease of `leaseMs`. */
export interface ObservedLease {
  readonly key: string;
  readonly holder: string;
  readonly leaseMs: number;
  readonly startMs: number;
  /** Infinity while the key is held. */
  readonly endMs: number;
}

/** The faults and the load of one liveness history. */
export interface LivenessScenario {
  /** The fault that never ends. */
  readonly condition: ConditionName;
  /** The node that the condition affects, if it affects single nodes. */
  readonly victim: 'leader' | 'follower';
  /** True if the condition also affects another follower, in a cluster that tolerates two faults. */
  readonly hasSecondVictim: boolean;
  /** The period of a recurring condition, the sync time of a slow disk, or the added round trip of a slow link, which is at most 700. */
  readonly conditionMs: number;
  /** A second fault that starts with the condition. */
  readonly background: BackgroundName;
  /** The event that follows. If it would leave no quorum, the leader restarts instead. */
  readonly event: EventName;
  /** True if a follower is isolated for some seconds before the condition starts. */
  readonly hasEarlierOutage: boolean;
  /** True if the transport reports crashed processes and reset connections. */
  readonly reportsDisconnects: boolean;
  readonly roundTripMs: number;
  /** True if `roundTripMs` is only the maximum, and each link has its own round trip. */
  readonly hasUnevenLinks: boolean;
  /** The sync time of a healthy disk. */
  readonly syncMs: number;
  /** The sync time of all disks with the background `slow disks`. */
  readonly slowSyncMs: number;
  /** The share of lost frames with the background `frame loss`. */
  readonly lossPerMille: number;
  /** The data that a lagging node has missed, and the bandwidth of its links. */
  readonly lag: { readonly bytes: number; readonly mbitPerSecond: number };
  /** The mean rate of each caller. */
  readonly callsPerSecond: number;
}

export type ConditionName =
  | 'none'
  | 'dead'
  | 'frozen'
  | 'deaf'
  | 'mute'
  | 'deaf to members'
  | 'mute to members'
  | 'cut from members'
  | 'deaf to one'
  | 'mute to one'
  | 'chain'
  | 'quorum loss'
  | 'constrained'
  | 'lagging candidate'
  | 'clients cut'
  | 'clients unheard'
  | 'clients unanswered'
  | 'clients reach one'
  | 'flapping'
  | 'stuttering'
  | 'crash loop'
  | 'slow link'
  | 'slow disk'
  | 'hung disk';

export type BackgroundName = 'none' | 'member resets' | 'client resets' | 'random resets' | 'frame loss' | 'slow disks';

export type EventName =
  'crash leader' | 'stop leader' | 'isolate leader' | 'restart leader' | 'crash follower' | 'restart follower' | 'transfer';

/** A condition under which the bounds are not guaranteed. A `distant quorum` is further from the leader than the timeouts allow. */
export type Exclusion = 'frame loss' | 'slow disks' | 'unstable leader' | 'one-way cut to a host' | 'distant quorum';

/** The outcome of a liveness history. */
export interface LivenessReport {
  readonly scenario: LivenessScenario;
  /** The changes and the elections, with their times in ms. */
  readonly timeline: readonly string[];
  /** The number of calls that were compared with a bound. */
  readonly checkedCalls: number;
  /** The excluded condition that occurred, if any. */
  readonly exclusion?: Exclusion;
  /** Describes the calls that broke a bound under the excluded condition. They do not fail the history. */
  readonly excusedBreach?: string;
}
