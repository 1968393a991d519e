import type { ContainerModule } from 'inversify';
import type { Observable } from 'rxjs';
import type { Envelope } from '../actor/envelope.js';
import type { TracedEvent } from '../actor/tracer.js';
import type { Group } from '../wiring/group.js';
import type { Partitioned } from '../wiring/partitioned.js';
import type { RepairOptions, ResyncLogTimeOptions, SkipOptions, SwitchFormatOptions, TransferLeadershipOptions } from './admin-options.js';
import type { ClusterWait } from './cluster-wait.js';
import type { Measures } from './measures.js';
import type { Members } from './members.js';
import type { NodeEvent } from './node-event.js';
import type { NodeStatus } from './node-status.js';

/** Groups of a node, parts that contain groups, such as `replicated({ … })`, or names of groups. */
export type NamedGroups = readonly (Group<unknown> | Partitioned<unknown> | ClientProvider<unknown> | string)[];

/**
 * A part that offers a higher-level client than a group's own, such as locks on top of a group. `node.of(part)` returns the result of `on`.
 */
export interface ClientProvider<Client> extends ContainerModule {
  on(node: Node): Client;
}

/** The type of `node.of(part)`, as in `ClientOf<typeof shop>`. */
export type ClientOf<Part> =
  Part extends ClientProvider<infer Client>
    ? Client
    : Part extends Group<infer Client>
      ? Client
      : Part extends Partitioned<infer Client>
        ? Client
        : never;

/** A node of the cluster: the interface that programs and parts use. */
export interface Node {
  readonly id: string;
  /**
   * Starts the node: opens the storage, restores the actors from their stored data, and starts the transport. Completes once the node is
   * running.
   */
  start$(): Observable<never>;
  /**
   * Returns the client of a group, or the client that the part offers. Throws `ConfigurationError` if the part does not belong to this
   * node.
   */
  of<Client>(part: Group<Client> | Partitioned<Client> | ClientProvider<Client>): Client;
  /**
   * Streams an online backup of the given groups, or of the whole cluster by default. Groups may also be given by name. The backup of each group
   * includes every command that was acknowledged, on any node, before the call. Commands written meanwhile may be included too, in some
   * groups and not in others. Write the bytes to a file in order; `backupCopy` reads that file. It is encrypted if this
   * node's storage is.
   *
   * The bytes are produced on demand, so memory use stays bounded and a slow reader blocks nothing. However, a reader that pauses for a
   * minute must start over. No bytes are produced until the cluster has answered, and a backup that ends in an error lacks its final part.
   *
   * Fails with:
   * - `ConfigurationError`: `NO_BACKUP_OF_GROUP` for a group without a replicated log or one that only other nodes have, or `UNKNOWN_GROUP`;
   * - `GroupRefusedError`: `UNAVAILABLE` if the cluster, or the node whose state is read, does not answer within 10 s, `STATE_GONE` after a
   *   long pause, or `OVERLOADED` if there are already too many readers;
   * - `StoppedError`.
   */
  backup(...groups: NamedGroups): AsyncIterable<Uint8Array>;
  /** @internal The source of the exports, which are never encrypted. */
  unencryptedBackup(...groups: NamedGroups): AsyncIterable<Uint8Array>;
  /** Lists and changes the cluster's members, across all groups. */
  readonly members: Members;
  /**
   * Returns the metadata (`remark`) received so far from each other node, and requests it again from all members. A node without a remark
   * replies with an empty string, and older versions do not reply. Throws `StoppedError` unless the node is running.
   */
  remarks(): ReadonlyMap<string, string>;
  /** @internal Asks the other members for the addresses of their operator ports. Rejects with `StoppedError` unless the node is running. */
  adminAddresses?(): Promise<ReadonlyMap<string, string>>;
  /** @internal Returns the number of this node's calls that have no outcome yet, by group. */
  pendingCalls?(): Readonly<Record<string, number>>;
  /** @internal Returns true if durable actors are running turns or tasks on this node. */
  hasRunningTurns?(): boolean;
  /** @internal Describes the step that a graceful stop has reached. */
  stopWaitsFor?(): string;
  /** @internal Defined on a client that may be used before it has found its cluster. */
  readonly clusterWait?: ClusterWait;
  status(): NodeStatus;
  /**
   * Emits the status four times a second while subscribed to. When the node stops or fails, it emits a final status with that state, and
   * completes.
   */
  readonly status$: Observable<NodeStatus>;
  /** Returns all metrics recorded since the node started: commands and reads by outcome, elections, batches, syncs and frames. */
  measures(): Measures;
  readonly events$: Observable<NodeEvent>;
  /** Emits the error if the node fails, and replays it to late subscribers. A failed node does no further work; start a new one. */
  readonly failure$: Observable<Error>;
  /** Dead letters: messages for addresses that do not exist on this node. */
  readonly deadLetters$: Observable<Envelope>;
  /**
   * This node's trace events, at the level of detail that `TRACING` sets; empty unless that token is bound. Subscribers must not modify the
   * events. `traceLine` formats an event as a line of JSON, and `Transcript` turns a trace into a readable narrative.
   */
  readonly trace$: Observable<TracedEvent>;
  /**
   * Transfers leadership of groups to other nodes while they keep serving, so that a machine can be taken down without stalling callers.
   * Resolves with the new leader of each group; groups that this node does not lead are omitted. If the successor lags far behind, it
   * catches up first while this node keeps leading.
   *
   * Without `to` and `groups`, the node is drained: it leads a group only while no other node can. That ends when it restarts, or is called
   * with its own name as `to`.
   *
   * Rejects with `RefusedError`: `NO_SUCCESSOR` if this node remains the leader, `ANOTHER_LEADS` if the new leader is not the requested
   * node, or `UNAVAILABLE` if no other node takes over in time.
   */
  transferLeadership(options?: TransferLeadershipOptions): Promise<ReadonlyMap<string, string>>;
  /**
   * Declares the nodes' wall clocks correct, and steps log time forward to their median at once; normally, log time follows them only
   * slowly. Everything that was due in the skipped interval of log time, such as key expiry and deadlines, then takes effect. Call this on
   * the leader after virtual machines were paused or clocks were set forward.
   *
   * Resolves with the step in ms for each group. The step is 0 if log time was correct or ahead, since it never goes backward. Protocols
   * without log time are omitted.
   *
   * Rejects with `RefusedError`: `NOT_LEADING`, with a message that names the leader, or `UNAVAILABLE` if no majority answers in time.
   */
  resyncLogTime(options?: ResyncLogTimeOptions): Promise<ReadonlyMap<string, number>>;
  /**
   * Cancels a batch of commands at which this node has stopped executing the log (a quarantine; `docs/troubleshooting.md`), by recording
   * in the log that they have no effect. Rejects with `RefusedError` (`ALREADY_EXECUTED`, `NOT_QUARANTINED`, `REPLICAS_UNREACHABLE`), or
   * with `SKIP_PENDING` if no majority records the skip in time.
   */
  skip(options: SkipOptions): Promise<void>;
  /**
   * Makes the other replicas of a group save their states and copy this node's, to end a tie (`docs/troubleshooting.md`). A replica that
   * cannot save its state keeps it, unless `discardUnsaved` is set. Resolves with the nodes that have copied the state. Rejects with
   * `RefusedError` (`REPAIR_REFUSED`) if this node's state cannot be copied or lacks acknowledged writes, or with `REPAIR_INCOMPLETE` after 10 s without progress.
   */
  repairOthers(options: RepairOptions): Promise<readonly string[]>;
  /** @internal Makes the node's replicas measure their data in the background, for the gauge `synod:dataBytes`. */
  measureData(): void;
  /** @internal Implements `synod init`: has the effect of the option `init` on a starting node. Returns false unless it is an initial voter. */
  init(): boolean;
  /** @internal Implements `synod upgrade`: switches groups in log format 11 to the newest at once, and resolves with their names. */
  switchFormat(options?: SwitchFormatOptions): Promise<readonly string[]>;
  /** Stops the node immediately, and completes once all resources are closed. Acknowledged commands are not lost. */
  stop$(): Observable<never>;
}

/** A node that `startNode` has started. With `await using`, it stops at the end of the block. */
export interface RunningNode extends Node, AsyncDisposable {
  /**
   * Stops the node gracefully. Transfers leadership of its groups first, so that callers do not wait for an election. Resolves once all
   * resources are closed, which includes running `onDeactivation` and `@preDestroy` of the services that the node's containers created.
   */
  stop(): Promise<void>;
}
