import type { ClosedGroups } from '../status/closed-status.js';
import type { ConnectionDiagnosis } from '../status/diagnosis-codes.js';
import type { GroupStatus } from '../status/group-status.js';
import type { OpenAccess } from '../transport/open-access.js';
import type { Certificate } from '../transport/transport.js';
import type { TransportSwapStatus } from '../transport/transport-swap-interface.js';
import type { NodeDurations } from './measures.js';

/** A node's memory usage. The sizes are absent if the program bound a memory monitor of its own. */
export interface MemoryStatus {
  /** True while the node refuses commands that may grow the state. */
  readonly isFull: boolean;
  /** Bytes that were live at the last full garbage collection, in all of the node's threads. */
  readonly usedBytes?: number;
  /** The usage at which memory is full: the budget, or less if V8's heap would fill up first. */
  readonly limitBytes?: number;
}

/** Why a node without data neither founds nor joins a cluster yet, and the remedy. */
export interface FoundingWait {
  readonly reason: string;
  readonly advice: string;
}

/** @internal What the automatic switch to the newest log format waits for on one member. */
export interface FormatSwitchStatus {
  /** The time until the member has run for long enough. */
  readonly remainingMs: number;
  /** True if `SYNOD_HOLD_FORMAT` is set. */
  readonly isHeld: boolean;
  /** The connected clients that cannot read the newest format. */
  readonly oldClients: readonly string[];
}

/** @internal Why a node with logs below format 11 has not started its groups yet, and the remedy. */
export interface LegacyLogWait {
  /** The groups with such logs. */
  readonly groups: readonly string[];
  /** The format of each of the `groups`. */
  readonly formats: readonly number[];
  /** The members that have not reported this release. */
  readonly nodes: readonly string[];
  readonly reason: string;
  readonly advice: string;
}

/** The status of a node and its groups. */
export interface NodeStatus {
  readonly node: string;
  /** The version of Synod that the node runs. Always set by a real node; optional only so that tests can build a partial status. */
  readonly version?: string;
  /** @internal */
  readonly foundingWait?: FoundingWait;
  /** The name of the cluster. */
  readonly cluster?: string;
  /** The cluster id, which distinguishes clusters of the same name: 16 random hex digits. Absent until all voting nodes have met once. */
  readonly identity?: string;
  readonly state: 'starting' | 'running' | 'stopped' | 'failed';
  /**
   * Set while `autoJoin` adds this node to its groups, one after another, or waits until all nodes' programs have the same groups.
   * @internal
   */
  readonly addition?: 'unfinished' | 'awaits rollout';
  /**
   * The reason why the change that `autoJoin` makes is not complete, or why a starting client has not found its cluster.
   * @internal
   */
  readonly joinWaitReason?: string;
  /**
   * True on a node with `autoJoin` until its program has run for some seconds. It must not become the second voter before that.
   * @internal
   */
  readonly isProgramUnproven?: boolean;
  /**
   * True if the node was given a storage and runs as a client, although the cluster lists its name as a member, or it has begun to join.
   * @internal
   */
  readonly lacksJoin?: boolean;
  /**
   * True while the node is drained. See `Node.transferLeadership`.
   * @internal
   */
  readonly isDrained?: boolean;
  /**
   * Set during the first run of a joining node, unless its cluster has reported earlier data of it. The node founds no group in this run.
   * `hasReply` is false if it has started without a member's reply, which could have shown such data.
   * @internal
   */
  readonly possiblyNewJoiner?: { readonly hasReply: boolean };
  /** The kind of transport, such as "TCP"; absent if the transport does not report it. */
  readonly transport?: string;
  /** @internal Present if the node has `swapTransport`. */
  readonly transportSwap?: TransportSwapStatus;
  /** @internal Present while a group is in log format 11. */
  readonly formatSwitch?: FormatSwitchStatus;
  /** @internal */
  readonly legacyLogWait?: LegacyLogWait;
  /** @internal Present while the node has a secret, but still admits peers without it. */
  readonly openAccess?: OpenAccess;
  /** @internal Describes a message that exceeded the frame size within the last two minutes. */
  readonly oversizedMessage?: string;
  readonly groups: Readonly<Record<string, GroupStatus>>;
  /** Number of messages that this node's actors have handled since the start. */
  readonly handled: number;
  /** Number of messages waiting in the node's queue. */
  readonly queue: number;
  /** Number of records that are not durable yet. */
  readonly unsynced: number;
  /** The time in ms for which a write to the log has been pending; absent below 5 s. */
  readonly diskStalledMs?: number;
  /** @internal True if a group lacks its quorum during a series of late writes that began while all groups were available. */
  readonly isInterruptedByDisk?: boolean;
  readonly peers: Readonly<Record<string, 'connected' | 'disconnected'>>;
  /** A human-readable reason for each peer that is disconnected, if the transport knows it. */
  readonly whyDisconnected?: Readonly<Record<string, string>>;
  /** The machine-readable reason why each disconnected peer is unreachable, if the transport gives one. `whyDisconnected` has the text. */
  readonly disconnectDiagnoses?: Readonly<Record<string, ConnectionDiagnosis>>;
  /** The reason why the node rejected a frame, if it did so within the last ten seconds. */
  readonly refusal?: string;
  /** Approximate free disk space, in bytes; absent if the storage cannot report it. */
  readonly freeBytes?: number;
  /**
   * Total size on disk of the newest snapshots, in bytes, which approximates the size of the groups' state. Absent if the storage cannot
   * report it.
   */
  readonly stateBytes?: number;
  /** Absent if memory is neither measured nor full, as in a browser. */
  readonly memory?: MemoryStatus;
  /** The certificates that the node uses, if any, with their expiry times. */
  readonly certificates?: readonly KnownCertificate[];
  /** Event-loop lag: the time in ms by which the last status timer was late. */
  readonly lag: number;
  readonly counters: Readonly<Record<string, number>>;
  /** The node's latency histograms. Always set by a real node; optional so that tests can build a partial status. */
  readonly durations?: NodeDurations;
}

/** A node's status as Synod's own code reads it. See `ClosedGroupStatus`. */
export type ClosedNodeStatus<Status = NodeStatus> = Omit<Status, 'groups'> & { readonly groups: ClosedGroups };

/** A certificate as reported in the node's status. */
export interface KnownCertificate extends Certificate {
  /** A sentence that describes a current or imminent problem with the certificate. */
  readonly warning?: string;
}
