import type { ServiceIdentifier } from 'inversify';
import type { Observable } from 'rxjs';
import type { Actor, RoleGauges } from '../actor/actor.js';
import type { Notice } from '../actor/effect.js';
import type { Message } from '../actor/envelope.js';
import type { Meter } from '../actor/meter.js';
import type { MessageCodec } from '../encoding/message-codec.js';
import type { NoVoteDiagnosis, ObstacleDiagnosis } from '../text/diagnosis.js';
import type { AcceptorChangeCheck } from './dependent-group.js';
import type { Purpose, Salvage } from './salvage.js';
import type { QuarantinedBatch } from './skip.js';
import type { Topology } from './topology.js';

/** The current status of one group on one node, derived from the gauges of its roles. The fields depend on the protocol. */
export interface GroupStatus {
  readonly roles: readonly string[];
  /** The protocol's name and version, such as `multi-paxos/2`. Absent if the node runs an older version of Synod. */
  readonly protocol?: string;
  /** The current leader, as far as this node knows. */
  readonly leader?: string;
  /** The leader's ballot, in human-readable form. */
  readonly ballot?: string;
  /** All slots below this one are chosen. */
  readonly chosen?: number;
  /** All slots below this one have been executed on this node. */
  readonly applied?: number;
  /** The batch at which this node has stopped executing, because it repeatedly crashed or hung there. */
  readonly quarantined?: QuarantinedBatch;
  /**
   * Human-readable description of the state or log entries that this node still lacks. Absent if the node is up to date, or the protocol
   * does not report this.
   */
  readonly catchingUp?: string | undefined;
  /** The members, as far as this node knows. Absent if the membership is fixed. */
  readonly members?: readonly string[];
  /** Number of times that the members or their roles have changed. */
  readonly membersVersion?: number;
  /** Human-readable description of what the pending reconfiguration is waiting for. Absent if there is none. */
  readonly change?: string;
  /** Human-readable reason why the members give this node no vote, if that is the case. */
  readonly noVote?: string;
  /** The code of `noVote`. Absent if the node runs an older version of Synod. */
  readonly noVoteDiagnosis?: NoVoteDiagnosis;
  /** Human-readable reason why the group is unavailable (cannot decide), as far as this node knows. Absent if there is no such reason. */
  readonly obstacle?: string;
  /** The code of `obstacle`. Absent if the node runs an older version of Synod. */
  readonly obstacleDiagnosis?: ObstacleDiagnosis;
  /** True if the group has never served. It starts serving as soon as every voting node runs it. */
  readonly isNew?: boolean;
  /** While the group is unavailable: the nodes whose program does not include it, among the nodes that have answered. */
  readonly lackedBy?: readonly string[];
  readonly [detail: string]: unknown;
}

/** The subset of `GroupStatus` that nodes poll continuously. */
export interface BriefStatus {
  readonly leader?: string | undefined;
  readonly obstacle?: string | undefined;
  readonly obstacleDiagnosis?: ObstacleDiagnosis | undefined;
  readonly members?: readonly string[] | undefined;
  readonly membersVersion?: number | undefined;
  readonly change?: string | undefined;
}

/** The gauges of each role, by role name. */
export type Gauges = Readonly<Record<string, Readonly<RoleGauges>>>;

/** A role of a protocol, and the messages that it accepts. */
export interface RoleDefinition {
  readonly name: string;
  /** Codecs for the messages that the role accepts from other nodes, by kind. Their order is part of the wire format. */
  readonly messages: Readonly<Record<string, MessageCodec>>;
  /**
   * Kinds that were added after the protocol's release, or newer forms of older kinds (`MessageCodec.needed`). A node that does not know
   * them drops only these messages. Their order is part of the wire format.
   */
  readonly later?: Readonly<Record<string, MessageCodec>>;
  /** True if nodes outside the topology also run the role, which is how clients reach the group. */
  readonly onClients: boolean;
  /**
   * True if the entry role passes calls to this role unserialized, including the callers' functions. The role then runs in the callers'
   * thread, like the entry role, wherever the other roles run (`threads`).
   */
  readonly withCallers?: boolean;
  /** True if the role accepts the local failure detector messages `NodeSilent` and `NodeLost`. */
  readonly hearsOfNodes?: boolean;
  /** True if the role can lead its group, and accepts the local leadership transfer message `TransferLeadership`. */
  readonly handsOver?: boolean;
  /** True if the role maintains log time while it leads, and accepts the local message `ResyncLogTime`. */
  readonly keepsLogTime?: boolean;
  /**
   * True if the role accepts the local message `SaveState`. The node stops once the role's gauge `saving` is not true, so that gauge should
   * be true from the start until the state is durable. The gauge `saveProgress` is a number that changes as the work advances: the node
   * times out after 30 s without a change.
   */
  readonly savesState?: boolean;
  /** True if the role quarantines batches that crash or hang the node, and accepts the local message `SkipBatch`. */
  readonly quarantines?: boolean;
  /** True if the role receives broadcast messages (`ActorContext.everywhere`). */
  readonly hearsBroadcasts?: boolean;
  /**
   * The token of the role's actor in the group's container. The actor accepts `messages` and local messages. It is resolved only on nodes
   * that have the role.
   */
  readonly actor: ServiceIdentifier<Actor<never>>;
}

/**
 * Local message to roles with `hearsOfNodes`: no node heartbeat has arrived from `node` for a while, or `node` has restarted. `at` is the
 * time of the last heartbeat (ms, as `ActorContext.now`).
 */
export interface NodeSilent {
  readonly kind: 'nodeSilent';
  readonly node: string;
  readonly at: number;
}

/**
 * Local message to roles with `hearsOfNodes`: the transport has lost its connection to `node`. Usually the peer's process has ended, but
 * the peer may also be alive across a network failure.
 */
export interface NodeLost {
  readonly kind: 'nodeLost';
  readonly node: string;
}

/**
 * Local message that requests a leadership transfer. If the role is the leader, it transfers leadership to `to`, or to a node of its
 * choice, once that node has caught up. It keeps leading until then. Its gauge `whyStays`, a `TransferBlockedReason`, reports whether it has abandoned
 * the transfer. A role without that gauge transfers immediately or not at all.
 */
export interface TransferLeadership {
  readonly kind: 'handOver';
  readonly to: string | undefined;
  /** Max time in ms for the successor to catch up. */
  readonly within: number;
  /**
   * The action if no successor has caught up in time: keep leading, or transfer to the most up-to-date node because this node is about to
   * stop.
   */
  readonly otherwise: 'stay' | 'leave';
}

/**
 * Returns a human-readable reason why the role keeps leading despite the `TransferLeadership`, or undefined while it waits for a successor to catch
 * up.
 */
export type TransferBlockedReason = (asked: TransferLeadership) => string | undefined;

/**
 * Local message to roles that maintain log time: the wall clocks are correct. If the role is the leader and log time lags the clocks, it
 * steps log time forward to them immediately. It then emits `LogTimeResynced`.
 */
export interface ResyncLogTime {
  readonly kind: 'believeClocks';
}

/** Event: log time was resynchronized with the wall clocks. `by` is the step forward in ms. */
export interface LogTimeResynced extends Notice {
  readonly event: 'clocks believed';
  readonly by: number;
}

/**
 * Local message sent before a graceful shutdown: make the state durable and stop executing. The next start, possibly of a different
 * program, then has nothing to replay.
 */
export interface SaveState {
  readonly kind: 'saveState';
}

/** The interface through which a group's client reaches the protocol on this node. */
export interface ClientPort {
  /**
   * Sends a message to this node's entry role. Throws `StoppedError` if the node is not running, `OverloadedError` if its queue is full,
   * and `RefusedError` (`NO_ENTRY_ROLE`) if it does not have that role.
   */
  send(message: Message): void;
  /**
   * Returns true if the process is low on memory. Commands that may grow the state should then be refused, because running out of memory
   * would stop reads too. Cheap to call. `now` is the time from this port's `now()`.
   */
  isShortOfMemory(now: number): boolean;
  /**
   * The messages that this node's roles send to `context.address('client')`. Completes when the node stops or fails, after which no more
   * replies arrive.
   */
  readonly replies$: Observable<Message>;
  /**
   * Runs `work` after the current synchronous code, so that calls made together can be batched. Throws `StoppedError` if the node is not
   * running.
   */
  soon(work: () => void): void;
  /**
   * Calls `work` when the node starts its roles. Meant for a client with its own timers, since a client is created even for a node that
   * never starts.
   */
  onStart?(work: () => void): void;
  /** Records metrics on client calls and their outcomes. */
  readonly meter?: Meter;
  /** Returns the time in ms on the clock that this node's roles use. */
  now(): number;
  /**
   * Returns names for the group that are unique even across clusters: the current name first, then former ones. Empty until the cluster id
   * is known.
   */
  logs?(): readonly string[];
  /** Returns `GroupStatus.obstacle`, for error messages. */
  obstacle?(): string | undefined;
  /** Returns the error that made the node fail, if any. It becomes the `cause` of the errors that callers then get. */
  failure?(): Error | undefined;
}

/** A pluggable consensus protocol. Its actors and its client are resolved from the group's container. */
export interface Protocol<Client = unknown> {
  /** The protocol's name and version. Nodes that differ in this value cannot communicate. */
  readonly name: string;
  /** The protocol's roles. Their order is part of the wire format, so only ever append. */
  readonly roles: readonly RoleDefinition[];
  /** The role that accepts client requests. */
  readonly entry: string;
  /** Throws `ConfigurationError` if the topology does not assign the roles as the protocol requires. */
  validate(topology: Topology): void;
  /** Returns the settings, other than the name, that all nodes must agree on, such as the quorums. */
  fingerprint(topology: Topology): string;
  client(port: ClientPort): Client;
  /**
   * How `node.members` reconfigures the group. With `by call`, through the group's client, which is then a `ChangesMembers`. `with another
   * group` means along with another group of the node, which reports completion only once this group is done. Absent if the initial members
   * are fixed.
   */
  readonly changesMembers?: 'by call' | 'with another group';
  /**
   * Set if the group has no log to decide its membership, but can inherit the members of a log on the same nodes: the named `group`, or the
   * only log if none is named. Its `changesMembers` is then `with another group`.
   */
  readonly follows?: { readonly group: string | undefined; readonly refuses: AcceptorChangeCheck };
  /** Derives a group's status from the gauges of its roles. */
  status(gauges: Gauges): Readonly<Record<string, unknown>>;
  /** Returns a few status fields, if they are cheaper to compute than the full status. */
  brief?(gauges: Gauges): BriefStatus;
  /** True if the group's client also implements `GivesState`. Absent if the state cannot be read while the group is serving. */
  readonly givesState?: boolean;
  /** Starts a salvage, which reconstructs a group from its nodes' data. Absent if the protocol does not support that. */
  salvage?(purpose: Purpose): Salvage;
}

/** Token for a group's protocol. Bound by parts such as `multiPaxos()`. */
export const PROTOCOL = Symbol.for('@synod/core/protocol') as ServiceIdentifier<Protocol>;
