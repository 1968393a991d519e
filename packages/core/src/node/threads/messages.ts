import type { RecoveredRole, RoleGauges } from '../../actor/actor.js';
import type { Logger } from '../../actor/logger.js';
import type { Tracing } from '../../actor/tracer.js';
import type { TransportCapabilities } from '../../transport/transport.js';
import type { PackedBuffers } from './packed.js';

// Messages between a node's main thread (sockets, disk, callers) and its worker threads (groups). All of them are structured-cloneable.

/** An address in cloneable form: node, group, role. */
export type PlainAddress = readonly [node: string, group: string, role: string];

/** A message that never leaves its node, and so has no codec. */
export interface LocalMessage {
  readonly from: PlainAddress;
  readonly to: PlainAddress;
  readonly message: unknown;
}

/** `NodeIdentity` in cloneable form. */
export interface PlainIdentity {
  readonly self: string;
  readonly cluster: string;
  readonly nodes: readonly { readonly node: string; readonly roles: readonly string[] }[];
  readonly joins: boolean;
  readonly quorumsAtFirst?: ReadonlyMap<string, string> | undefined;
  readonly changed?: readonly string[] | undefined;
}

/** A service identifier that is a string or a registered symbol. */
export interface PlainToken {
  readonly key: string;
  readonly isSymbol: boolean;
}

/** Everything that a worker needs to create its actors. */
export interface WorkerInit {
  readonly identity: PlainIdentity;
  /** The groups whose actors the worker runs, each with its `signatureOf` in the main thread. */
  readonly groups: ReadonlyMap<string, string>;
  /** True if the node has more than one group, across all threads. */
  readonly hasSeveralGroups: boolean;
  /** The names of the exports to load. If undefined, all exports that contain groups are loaded. */
  readonly exports: readonly string[] | undefined;
  /** Tokens that only the main thread has a binding for. */
  readonly withheld: readonly PlainToken[];
  /** True if a watchdog monitors the worker. */
  readonly isMonitored: boolean;
  readonly generation: string;
  /** The position of the next record in the node's log. */
  readonly position: number;
  /** The recovered checkpoint and records of each role. */
  readonly roles: ReadonlyMap<string, RecoveredRole>;
  readonly tracing: Tracing;
  readonly capabilities: TransportCapabilities;
  readonly broadcasts: boolean;
  readonly stateDirectory?: string | undefined;
}

/**
 * The main thread's view of other nodes and of its own health, from the failure detector and the transport. Times are on the node's clock.
 */
export interface LivenessView {
  /** Each node's last heartbeat: its incarnation (`life`), its arrival time, and its extra validity in ms. */
  readonly pulses: ReadonlyMap<string, readonly [life: number, at: number, stands: number]>;
  /** Time since which some node has been busy; undefined if all are idle. */
  readonly busySince: number | undefined;
  readonly lostAt: ReadonlyMap<string, number | undefined>;
  readonly lag: number;
  readonly freeBytes: number;
}

/** An admin call to the groups of a worker. */
export interface AdminRequest {
  readonly id: number;
  readonly what: 'handOver' | 'believeClocks' | 'skip' | 'leave';
  readonly options: object;
  /** Expiry time on the node's clock. After it, the caller has already received an error. */
  readonly expiresAt?: number | undefined;
}

/** One batch of messages from the main thread to a worker. */
export interface ToThread {
  /**
   * True if the node is stopping: the worker must unsubscribe from the actors, close the containers, and reply with `isClosed`. Sent only
   * after `needsClose`.
   */
  readonly close?: boolean;
  readonly begin?: WorkerInit;
  /** True once all parts of the node are ready, so the worker may start its actors. */
  readonly run?: boolean;
  readonly frames?: PackedBuffers;
  readonly local?: readonly LocalMessage[];
  /** Number of the worker's appends that have become durable since the last batch. */
  readonly durable?: number;
  /** The roles whose checkpoints have become durable. */
  readonly saved?: readonly string[];
  readonly surroundings?: LivenessView;
  readonly questions?: readonly AdminRequest[];
  /** Actors whose function gauges are requested. */
  readonly compute?: readonly PlainAddress[];
  /** Offset in ms of the node's wall clock ahead of `Date.now()`. Absent if it is 0. */
  readonly clockOffset?: number;
}

/** An error in cloneable form, whether a `SynodError` or any other. */
export interface PlainError {
  readonly name: string;
  readonly code?: string | undefined;
  readonly message: string;
  readonly stack?: string | undefined;
  readonly cause?: PlainError | undefined;
}

/** A worker's reply to an `AdminRequest`. */
export interface AdminResponse {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: PlainError;
}

/** The records of one append. */
export interface Records {
  readonly roles: readonly string[];
  /** For each record, the index of its role in `roles`. */
  readonly of: Uint32Array;
  readonly bytes: PackedBuffers;
}

/** Some chunks of a checkpoint. The checkpoint is written once all its chunks have arrived. */
export interface CheckpointChunks {
  readonly role: string;
  /** The id, from `places`, of the log position that the checkpoint covers. */
  readonly place: number;
  readonly bytes: PackedBuffers;
  readonly isLast: boolean;
}

/** A notice, trace event or log line that a worker relays to the main thread. */
export type RelayedEvent =
  | { readonly kind: 'notice'; readonly from: PlainAddress; readonly notice: { readonly event: string } }
  | { readonly kind: 'trace'; readonly event: object }
  | { readonly kind: 'log'; readonly level: keyof Logger; readonly message: string; readonly details: object | undefined };

/** The values recorded for one metric. `group` is undefined for a metric of the whole thread. */
export interface MetricSamples {
  readonly group: string | undefined;
  readonly kind: 'count' | 'duration' | 'size';
  readonly name: string;
  readonly values: readonly number[];
}

/** The gauges of one actor. */
export interface ActorGauges {
  readonly actor: PlainAddress;
  readonly gauges: RoleGauges;
  /** The names of the gauges that are functions without parameters. */
  readonly functions: readonly string[];
}

/** The results of an actor's function gauges. */
export interface ComputedGauges {
  readonly actor: PlainAddress;
  readonly results: Readonly<Record<string, unknown>>;
}

/** A worker's load statistics. */
export interface ThreadLoad {
  /** Number of messages that the worker has handled; see `ActorSystem.handled`. */
  readonly handled: number;
  readonly queued: number;
  /** True if the worker is short of memory. */
  readonly isShort: boolean;
}

/** One batch of messages from a worker to the main thread. */
export interface FromThread {
  /** True if the worker has actors to unsubscribe from or services to deactivate, so it must receive `close` before it is terminated. */
  readonly needsClose?: boolean;
  /** True once the worker has finished closing. `failure` is also set if a deactivation handler threw. */
  readonly isClosed?: boolean;
  /** The names of the groups that the worker could run. Sent once it has loaded the program. */
  readonly groups?: readonly string[];
  /** True once the worker's actors have recovered their data. */
  readonly isReady?: boolean;
  /** Acknowledgment: the number of batches received from the main thread since the worker's last batch. */
  readonly heard?: number;
  readonly frames?: { readonly to: readonly string[]; readonly bytes: PackedBuffers };
  readonly local?: readonly LocalMessage[];
  readonly records?: readonly Records[];
  /**
   * For each checkpoint, an id and the worker's position that it covers. The main thread stores the matching position in the shared log
   * under that id (`Journal.placeOf`).
   */
  readonly places?: readonly (readonly [place: number, covers: number])[];
  readonly pieces?: readonly CheckpointChunks[];
  readonly told?: readonly RelayedEvent[];
  readonly gauges?: readonly ActorGauges[];
  readonly computed?: readonly ComputedGauges[];
  /** True when a snapshot, restore or migration starts, and false when it ends. Sent in a message of its own. */
  readonly isInBulkWork?: boolean;
  readonly measured?: readonly MetricSamples[];
  /** The nodes whose heartbeats the worker subscribes to. */
  readonly watched?: readonly string[];
  /** True if the worker has work, so that node failures must be detected quickly (`ActorContext.watchNodes`). */
  readonly isBusy?: boolean;
  readonly load?: ThreadLoad;
  readonly answers?: readonly AdminResponse[];
  readonly failure?: PlainError;
}
