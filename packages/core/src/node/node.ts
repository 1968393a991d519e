import type { ContainerModule } from 'inversify';
import type { Observable } from 'rxjs';
import type { Envelope } from '../actor/envelope.js';
import type { TracedEvent } from '../actor/tracer.js';
import type { Group } from '../wiring/group.js';
import type { Partitioned } from '../wiring/partitioned.js';
import type { GroupStatus } from '../wiring/protocol.js';
import type { BelieveClocksOptions } from './believe-clocks.js';
import type { KnownCertificate } from './certificates.js';
import type { Measures, NodeDurations } from './counters.js';
import type { HandOverOptions } from './hand-over.js';
import type { Members } from './members.js';
import type { SkipOptions } from './skip.js';

/** What a node tells of itself and of its groups. */
export interface NodeStatus {
  readonly node: string;
  /** Of Synod. This, `cluster` and what may be absent besides: a status that a test makes up need not have them. */
  readonly version?: string;
  /** The name of the cluster. */
  readonly cluster?: string;
  /** Tells it from others of the same name: 16 random digits. Absent until all voting nodes have met once. */
  readonly identity?: string;
  readonly state: 'starting' | 'running' | 'stopped' | 'failed';
  /** What carries its messages, such as "TCP"; absent if the transport does not tell. */
  readonly transport?: string;
  readonly groups: Readonly<Record<string, GroupStatus>>;
  /** Messages that actors of this node took from their mailboxes, since the start. */
  readonly handled: number;
  /** Messages waiting for a turn. */
  readonly queue: number;
  /** Records that are not durable yet. */
  readonly unsynced: number;
  readonly peers: Readonly<Record<string, 'connected' | 'disconnected'>>;
  /** By node, a sentence that says why there is no connection to it, if the transport knows. */
  readonly whyDisconnected?: Readonly<Record<string, string>>;
  /** Why it refused a frame, if it did so within the last ten seconds. */
  readonly refusal?: string;
  /** Roughly how many bytes can be written before its disk is full; absent if its storage cannot tell. */
  readonly freeBytes?: number;
  /** What its newest snapshots take together on disk: roughly, how large the state of its groups is; absent if its storage cannot tell. */
  readonly stateBytes?: number;
  /** Those that it uses, if there are any, and when they run out. */
  readonly certificates?: readonly KnownCertificate[];
  /** ms that the last status timer came late. */
  readonly lag: number;
  readonly counters: Readonly<Record<string, number>>;
  /** Every node tells them; a status that a test makes up need not. */
  readonly durations?: NodeDurations;
}

/** What an operator wants to hear of: leader changes, catch-ups, drops, refusals with their reasons. */
export interface NodeEvent {
  readonly event: string;
  readonly group?: string;
  readonly [detail: string]: unknown;
}

/** Groups of a node, parts that contain groups, such as `replicated({ … })`, or names of groups. */
export type NamedGroups = readonly (Group<unknown> | Partitioned<unknown> | OffersClient<unknown> | string)[];

/** A part that offers more than the client of a group, such as locks on top of one: `node.of(part)` returns what `on` does. */
export interface OffersClient<Client> extends ContainerModule {
  on(node: Node): Client;
}

/** A node of the cluster, as programs and parts use it. */
export interface Node {
  readonly id: string;
  /** Opens the storage, recovers the actors, starts the transport; completes when the node runs. */
  start$(): Observable<never>;
  /** What the group's protocol offers its clients, or what the part offers. Throws `ConfigurationError` if it is not part of this node. */
  of<Client>(part: Group<Client> | Partitioned<Client> | OffersClient<Client>): Client;
  /**
   * A backup of these groups, which may be given by their names, by default of all, while they serve. It holds the state of each after a command at or above all that was
   * acknowledged to anyone, on any node, before the call. What is written meanwhile may be in it too, in one group and not in another.
   * Write the bytes to a file in the order in which they come; `backupCopy` reads it.
   *
   * The bytes are made as they are asked for, so memory stays bounded, and a slow reader holds nobody up; but one that pauses for a minute must
   * begin again. Nothing comes before the cluster has answered, and the last of it is missing if an error ends it.
   *
   * Fails with `ConfigurationError`: `NO_BACKUP_OF_GROUP` for groups that replicate no log, `UNKNOWN_GROUP`; with `GroupRefusedError`:
   * `UNAVAILABLE` if the cluster, or the node whose state is read, does not answer within 10 s, `STATE_GONE` after a long pause, `OVERLOADED` if too
   * many read already; or with `StoppedError`.
   */
  backup(...groups: NamedGroups): AsyncIterable<Uint8Array>;
  /** Which nodes the cluster consists of, and changes of them: those of all groups together. */
  readonly members: Members;
  /**
   * By node, what the programs of others say of themselves (`remark`), as far as they have answered; asks all members again. Those that say nothing
   * answer an empty text, and older versions do not answer. Throws `StoppedError` unless the node runs.
   */
  remarks(): ReadonlyMap<string, string>;
  status(): NodeStatus;
  /**
   * The status, four times a second while subscribed to. When the node stops or fails, it emits a last status that says so, and
   * completes.
   */
  readonly status$: Observable<NodeStatus>;
  /** All that was counted and measured since the node started: of commands and reads by outcome, elections, batches, syncs, frames. */
  measures(): Measures;
  readonly events$: Observable<NodeEvent>;
  /** Emits once if the node fails, and replays it. A failed node does nothing more; start a new one. */
  readonly failure$: Observable<Error>;
  /** Messages to addresses that this node does not have. */
  readonly deadLetters$: Observable<Envelope>;
  /**
   * What happens on this node, at the level of detail that `TRACING` sets; nothing unless it is bound. Subscribers must not change events.
   * `traceLine` turns an event into a line of JSON, `Transcript` all of them into a story.
   */
  readonly trace$: Observable<TracedEvent>;
  /**
   * Leaves the lead of groups to other nodes, while all serve, and resolves with the node that leads each from then on; of groups that this
   * node does not lead, with none. So a machine can be taken away without anybody waiting. A node that lacks much of the log catches up first, and
   * this one leads meanwhile. Rejects with `RefusedError`: `NO_SUCCESSOR`, and this node goes on leading; `ANOTHER_LEADS` if that is not the node
   * that was wanted; or `UNAVAILABLE` if no other leads in time.
   */
  handOver(options?: HandOverOptions): Promise<ReadonlyMap<string, string>>;
  /**
   * Says that the clocks of the nodes are right: log time, which follows them only slowly, goes forward to their median at once. Everything that was
   * to end in between by log time ends then: keys that expire, deadlines. Call it at the node that leads, after machines were
   * suspended or clocks were set forward. Resolves with the groups, each with the ms by which log time went forward: 0 where it was right, or
   * ahead, since it never goes back. Protocols without log time have nothing to set, and are left out.
   *
   * Rejects with `RefusedError`: `NOT_LEADING`, and the message names the node that leads; or `UNAVAILABLE` if no majority answers in time.
   */
  believeClocks(options?: BelieveClocksOptions): Promise<ReadonlyMap<string, number>>;
  /**
   * Records in the log that the commands of a batch which this node has quarantined have no effect (`docs/operate.md`). Rejects with `RefusedError`
   * (`ALREADY_EXECUTED`, `NOT_QUARANTINED`, `REPLICAS_UNREACHABLE`), or with `SKIP_PENDING` if no majority records it in time.
   */
  skip(options: SkipOptions): Promise<void>;
  /** Ends at once, and completes when nothing is left open. What was acknowledged stays. */
  stop$(): Observable<never>;
}

/** A node that `startNode` has started. */
export interface RunningNode extends Node {
  /**
   * Leaves the lead of its groups to others, so that nobody waits for an election, and resolves when nothing is left open. That
   * includes `onDeactivation` and `@preDestroy` of the services that the node's containers created.
   */
  stop(): Promise<void>;
}
