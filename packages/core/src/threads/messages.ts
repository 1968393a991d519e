import type { RecoveredRole } from '../actor/actor.js';
import type { Logger } from '../actor/logger.js';
import type { Tracing } from '../actor/tracer.js';
import type { ThreadUsage } from '../memory/memory-budget.js';
import type { RoleGauges } from '../status/role-gauges.js';
import type { TransportCapabilities } from '../transport/transport.js';
import type { JoinPolicy } from '../wiring/join-policy.js';
import type { NodeTimeouts } from '../wiring/node-timeouts.js';
import type { PackedBuffers } from './packed-buffers.js';

// Messages between a node's main thread (sockets, disk, callers) and its worker threads (groups). All of them are structured-cloneable.

/** An address in cloneable form: node, group, role. */
export type PlainAddress = readonly [node: string, group: string, role: string];

/** A message between actors in different threads of one node. It has no wire codec, so it is passed by structured clone. */
export interface CrossThreadMessage {
  readonly from: PlainAddress;
  readonly to: PlainAddress;
  readonly message: unknown;
}

export interface CloneableNodeIdentity {
  readonly self: string;
  readonly cluster: string;
  readonly nodes: readonly { readonly node: string; readonly roles: readonly string[] }[];
  readonly joins: boolean;
  readonly quorumsAtFirst?: ReadonlyMap<string, string> | undefined;
  readonly changed?: readonly string[] | undefined;
  readonly lostGroups?: ReadonlySet<string> | undefined;
  readonly addedGroups?: ReadonlySet<string> | undefined;
  readonly timeouts?: NodeTimeouts | undefined;
}

/** A dependency-injection token in a form that can be sent to another thread: a string, or the key of a `Symbol.for` symbol. */
export interface CloneableInjectionToken {
  readonly key: string;
  readonly isSymbol: boolean;
}

/** Everything that a worker needs to create its actors. */
export interface WorkerInit {
  readonly identity: CloneableNodeIdentity;
  /**
   * The names of the groups that the worker must run, each with the main thread's summary of its configuration (`signatureOf`), which the
   * worker's must match.
   */
  readonly groups: ReadonlyMap<string, string>;
  /** Number of groups that the node has in total. A worker cannot determine this, since it may load only some of them. */
  readonly groupCount: number;
  readonly joinPolicy: JoinPolicy;
  /** The node's memory budget; undefined if the program bound a memory monitor of its own. */
  readonly budgetBytes: number | undefined;
  /**
   * The names of the exports that the worker must load from the application module given to `threads(…)`. If undefined, it loads all
   * exports that contain groups.
   */
  readonly exports: readonly string[] | undefined;
  /**
   * Dependency-injection tokens that only the main thread has a binding for. The worker fails if a group needs one, instead of silently
   * using a default.
   */
  readonly withheld: readonly CloneableInjectionToken[];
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
  /** The directory for saved states, if the main thread must encrypt them. */
  readonly savedStatesDirectory?: string | undefined;
}

/**
 * The main thread's view of other nodes and of its own health, from the failure detector and the transport. Times are on the node's clock.
 */
export interface LivenessView {
  /**
   * Each node's last heartbeat: the id of its incarnation, the arrival time, and the extra ms for which it stays valid
   * because the node is idle.
   */
  readonly pulses: ReadonlyMap<string, readonly [incarnation: number, at: number, extensionMs: number, isDrained: boolean] | undefined>;
  /**
   * Time since which some node of the cluster has had work, so that heartbeats are expected at the fast rate. Undefined if all are idle.
   */
  readonly busySince: number | undefined;
  readonly lostAt: ReadonlyMap<string, number | undefined>;
  readonly lag: number;
  /** `ActorContext.slowSyncMs` of this node and the watched ones. */
  readonly slowSyncMs: ReadonlyMap<string, number>;
  readonly freeBytes: number;
}

/** An operator's call, such as a leadership transfer, that the main thread forwards to a worker to apply to the worker's groups. */
export interface AdminRequest {
  readonly id: number;
  readonly what: 'transferLeadership' | 'believeClocks' | 'skip' | 'repair' | 'leave';
  readonly options: object;
  /**
   * The time, on the node's clock, after which the worker must not run this call, because the caller has already received a timeout error.
   */
  readonly expiresAt?: number | undefined;
}

/** One batch of messages from the main thread to a worker. */
export interface ToThread {
  /**
   * True if the node is stopping: the worker must unsubscribe from its actors, close its dependency-injection containers, and reply with
   * `isClosed`. Sent only to a worker that has asked for an orderly shutdown (`needsClose`).
   */
  readonly close?: boolean;
  readonly begin?: WorkerInit;
  /** True once the rest of the node has started up, which signals the worker to start its actors. */
  readonly run?: boolean;
  readonly frames?: PackedBuffers;
  readonly local?: readonly CrossThreadMessage[];
  /** Number of the worker's appends that have become durable since the last batch. */
  readonly durable?: number;
  /** Acknowledges the worker's checkpoint writes: the roles whose checkpoints the main thread has made durable. */
  readonly saved?: readonly string[];
  /** Whether the storage has kept the last record in `FromThread.unsynced`, if that has changed. */
  readonly keepsUnsynced?: boolean;
  readonly surroundings?: LivenessView;
  /** The memory of the node's other threads. The worker responds with its `load`. */
  readonly otherThreads?: ThreadUsage;
  /** The results of `FromThread.plainParts`, in the same order. */
  readonly encryptedParts?: readonly Uint8Array[];
  readonly questions?: readonly AdminRequest[];
  /** The actors for which the worker should evaluate the gauges that are functions. These may be expensive, so they run only on request. */
  readonly compute?: readonly PlainAddress[];
  /** Offset in ms of the node's wall clock ahead of `Date.now()`. Absent if it is 0. */
  readonly clockOffset?: number;
  /** The node's `SuspendedTime.totalMs`, if it detects suspends. */
  readonly suspendedMs?: number;
}

/** Any error, including a `SynodError`, as plain data that can be posted to another thread. */
export interface CloneableError {
  readonly name: string;
  readonly code?: string | undefined;
  readonly message: string;
  readonly stack?: string | undefined;
  readonly cause?: CloneableError | undefined;
}

/** A worker's reply to an `AdminRequest`. */
export interface AdminResponse {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: CloneableError;
}

/** The log records that a worker asks the main thread to append in one write. */
export interface RecordsToAppend {
  readonly roles: readonly string[];
  /** For each record, the index of its role in `roles`. */
  readonly of: Uint32Array;
  readonly bytes: PackedBuffers;
}

/** Some chunks of a checkpoint. The checkpoint is written once all its chunks have arrived. */
export interface CheckpointChunks {
  readonly role: string;
  /** Identifies the log position that the checkpoint covers, by the id that the worker announced in `FromThread.places`. */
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
  readonly plugin: string | undefined;
  readonly kind: 'count' | 'duration' | 'size';
  readonly name: string;
  readonly values: readonly number[];
}

export interface ActorGauges {
  readonly actor: PlainAddress;
  readonly gauges: RoleGauges;
  /**
   * The names of the actor's status values (gauges) that are parameterless functions. The worker evaluates these only on the main thread's
   * request.
   */
  readonly functions: readonly string[];
}

/** The values that a worker has computed, on request, for those gauges of an actor that are functions. */
export interface ComputedGauges {
  readonly actor: PlainAddress;
  readonly results: Readonly<Record<string, unknown>>;
}

export interface ThreadLoad {
  /** Number of messages that the worker has handled; see `ActorSystem.handled`. */
  readonly handled: number;
  readonly queued: number;
  /** True if the worker thread is so low on memory that its groups' state should not grow. */
  readonly isShort: boolean;
  readonly memory: ThreadUsage;
}

/** One batch of messages from a worker to the main thread. */
export interface FromThread {
  /** True if the worker has actors to unsubscribe from or services to deactivate, so it must receive `close` before it is terminated. */
  readonly needsClose?: boolean;
  /**
   * True once the worker has shut down its actors and services, as `close` requested. `failure` is also set if a service's cleanup handler
   * threw.
   */
  readonly isClosed?: boolean;
  /** The names of the groups that the worker could run. Sent once it has loaded the program. */
  readonly groups?: readonly string[];
  /** True once the worker's actors have loaded their persisted data, and are ready to be started. */
  readonly isReady?: boolean;
  /** Acknowledgment: the number of batches received from the main thread since the worker's last batch. */
  readonly heard?: number;
  readonly frames?: { readonly to: readonly string[]; readonly bytes: PackedBuffers };
  readonly local?: readonly CrossThreadMessage[];
  readonly records?: readonly RecordsToAppend[];
  /**
   * The log position that each new checkpoint covers, in the worker's own numbering, with an id. The main thread translates it to a
   * position in the node's shared log, and keeps that under the id until the checkpoint arrives (`Journal.sharedPositionOf`).
   */
  readonly places?: readonly (readonly [place: number, covers: number])[];
  readonly pieces?: readonly CheckpointChunks[];
  /** The last record of each role for `Storage.keepUnsynced`. */
  readonly unsynced?: Map<string, Uint8Array>;
  /** Parts of saved states for the main thread to encrypt, because only it has the keys. */
  readonly plainParts?: readonly (readonly [part: Uint8Array, index: number])[];
  readonly relayed?: readonly RelayedEvent[];
  readonly gauges?: readonly ActorGauges[];
  readonly computed?: readonly ComputedGauges[];
  /**
   * True when the worker starts a long blocking call (a state machine's snapshot, restore or version upgrade), and false when it ends. The
   * watchdog allows more time meanwhile. Posted alone, outside any batch.
   */
  readonly isInBulkWork?: boolean;
  readonly measured?: readonly MetricSamples[];
  /** The nodes whose liveness the worker's roles monitor, so that the main thread forwards these nodes' heartbeats. */
  readonly watched?: readonly string[];
  /** True if the worker has work, so that node failures must be detected quickly (`ActorContext.watchNodes`). */
  readonly isBusy?: boolean;
  readonly load?: ThreadLoad;
  readonly answers?: readonly AdminResponse[];
  readonly failure?: CloneableError;
}
