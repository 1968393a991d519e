import type { ServiceIdentifier } from 'inversify';
import type { Observable } from 'rxjs';
import type { Actor } from '../actor/actor.js';
import type { Message } from '../actor/envelope.js';
import type { Meter } from '../actor/meter.js';
import type { MessageCodec } from '../encoding/message-codec.js';
import type { PluginCodec } from '../encoding/plugin-codec.js';
import type { BriefStatus } from '../status/group-status.js';
import type { Gauges } from '../status/role-gauges.js';
import type { Purpose, Salvage } from '../storage/salvage-interfaces.js';
import type { Senders } from '../transport/frame-codec.js';
import type { CallMemory } from './call-memory.js';
import type { AcceptorChangeCheck } from './dependent-group.js';
import type { Topology } from './topology.js';

/** A role of a protocol, and the messages that it accepts. */
export interface RoleDefinition {
  readonly name: string;
  /** Codecs for the messages that the role accepts from other nodes, by kind. Their order is part of the wire format. */
  readonly messages: Readonly<Record<string, MessageCodec>>;
  /**
   * Codecs for the role's message kinds that were added after the protocol's first release, and for newer encodings of older kinds
   * (`MessageCodec.needed`). An older node drops only these messages, not their whole frame. Their order is part of the wire format.
   */
  readonly later?: Readonly<Record<string, MessageCodec>>;
  /** @internal The roles that may send each kind. A node drops the messages of other roles before it decodes them. */
  readonly senders?: Senders;
  /** @internal Replaces `senders` if the group has a plug-in, an implementation or a decorator for the role. */
  readonly sendersIfExtended?: Senders;
  /** @internal The codec for the messages of plug-ins, if the protocol can have any. */
  readonly plugins?: PluginCodec;
  /** True if nodes outside the topology also run the role, which is how clients reach the group. */
  readonly onClients: boolean;
  /**
   * True if the role must run in the callers' thread, even if the other roles run in workers (`threads`). That is needed if the role that
   * accepts client requests passes them on to this one unserialized, including the callers' functions.
   */
  readonly withCallers?: boolean;
  /**
   * True if the role monitors other nodes. The local failure detector then sends it `NodeHeartbeatTimeout` when heartbeats stop, and
   * `ConnectionLost` when a connection breaks.
   */
  readonly hearsOfNodes?: boolean;
  /** @internal True if the local failure detector also sends the role `NodeReturned`. */
  readonly hearsOfReturns?: boolean;
  /** True if the role can lead its group, and accepts the local leadership transfer message `TransferLeadership`. */
  readonly handsOver?: boolean;
  /** True if the role assigns the timestamps of log entries (log time) while it leads, and accepts the local message `ResyncLogTime`. */
  readonly keepsLogTime?: boolean;
  /**
   * True if the role accepts the local message `NodeStopping`, which asks it to persist its state before a graceful shutdown. It should keep
   * its status value (gauge) `saving` true from its start until the state is durable. The node waits for that, unless the numeric gauge
   * `saveProgress` stays unchanged for 30 s.
   */
  readonly savesState?: boolean;
  /** True if the role quarantines batches that crash or hang the node, and accepts the local message `SkipBatch`. */
  readonly quarantines?: boolean;
  /**
   * True if the role accepts the local messages `RepairOthers` and `MeasureData`.
   * @internal
   */
  readonly repairs?: boolean;
  /** True if the role receives messages that are broadcast to all nodes, through the address that `ActorContext.everywhere` returns. */
  readonly hearsBroadcasts?: boolean;
  /** @internal True if a group can bind its own implementation of the role, as in every protocol from `replicatedLog`. */
  readonly isInjectable?: boolean;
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
export interface NodeHeartbeatTimeout {
  readonly kind: 'synod:nodeHeartbeatTimeout';
  readonly node: string;
  readonly at: number;
}

/** @internal Local message to roles with `hearsOfReturns`: the heartbeats of `node` have begun, or resumed after a timeout. */
export interface NodeReturned {
  readonly kind: 'synod:nodeReturned';
  readonly node: string;
  /** True if they come from another process than the previous ones. */
  readonly hasRestarted: boolean;
}

/**
 * Local message to roles with `hearsOfNodes`: the transport has lost its connection to `node`. Usually the peer's process has ended, but
 * the peer may also be alive across a network failure.
 */
export interface ConnectionLost {
  readonly kind: 'synod:connectionLost';
  readonly node: string;
}

/**
 * Local message that asks a leader to transfer leadership to `to`, or to a node of its choice, once that node has caught up; it keeps
 * leading until then. The role's status value `synod:transferBlockedReason` (a `TransferBlockedReason`) reports whether it has abandoned the transfer. A role
 * without one transfers immediately or not at all.
 */
export interface TransferLeadership {
  readonly kind: 'synod:transferLeadership';
  readonly to: string | undefined;
  /** Max time in ms for the successor to catch up. */
  readonly within: number;
  /**
   * What the leader does if no successor has caught up in time: `stay` keeps leading, and `leave`, for a node that is about to stop,
   * transfers to the most up-to-date node.
   */
  readonly otherwise: 'stay' | 'leave';
  /** @internal Set if the node's drain begins or ends. All its groups then get this message. */
  readonly isDrained?: boolean | undefined;
}

/**
 * Returns a human-readable reason why the leader has abandoned the requested leadership transfer, or undefined while it still waits for a
 * successor to catch up.
 */
export type TransferBlockedReason = (request: TransferLeadership) => string | undefined;

/**
 * Local message stating that the wall clocks are correct. If the role is the leader and its timestamps for log entries (log time) lag the
 * clocks, it steps them forward immediately. It then emits the event `clocks believed`.
 */
export interface ResyncLogTime {
  readonly kind: 'synod:resyncLogTime';
}

/**
 * Local message sent before a graceful shutdown: make the state durable and stop executing. The next start, possibly of a different
 * program, then has nothing to replay.
 */
export interface NodeStopping {
  readonly kind: 'synod:nodeStopping';
}

/** @internal What a node knows about the replicas of a group on other nodes. */
export interface RemoteReplicas {
  /** Returns true if this node has no replica of the group, so that its own memory does not grow with the state. */
  areAllRemote(): boolean;
  /** Returns the voting replicas that report full memory. Empty if those with room are a majority, or if this node has a replica. */
  fullNodes(): readonly string[];
  /** Returns true if this node has a replica, and a majority of the voting replicas is known to have room. */
  isOutnumbered(): boolean;
  /** Returns true if `node` is full, and the pending reports of the other replicas decide whether this node is refused. */
  awaitsReportsBeside(node: string): boolean;
}

/** The interface through which a group's client reaches the protocol on this node. */
export interface ClientPort {
  /**
   * Sends a message to the role that accepts client requests on this node (`Protocol.entry`). Throws `StoppedError` if the node is not
   * running, `OverloadedError` if its queue is full, and `RefusedError` (`NO_ENTRY_ROLE`) if it does not have that role.
   */
  send(message: Message): void;
  /**
   * Returns true if the process is low on memory, or if it has no replica and too many voting replicas are. Commands that may grow the state
   * should then be refused, because running out of memory would stop reads too. Cheap to call. `now` is the time from this port's `now()`.
   */
  isShortOfMemory(now: number): boolean;
  /** @internal */
  readonly replicas?: RemoteReplicas;
  /** @internal */
  readonly callMemory?: CallMemory;
  /**
   * The messages that this node's roles send to `context.address('client')`. Completes when the node stops or fails, after which no more
   * replies arrive.
   */
  readonly replies$: Observable<Message>;
  /**
   * Runs `work` after the current synchronous code, so that calls made together can be batched. Throws `StoppedError` if the node is not
   * running. With `isLone`, the client expects no concurrent calls, so the node need not wait for other sockets to be read.
   */
  soon(work: () => void, isLone?: boolean): void;
  /**
   * Calls `work` when the node starts its roles. Meant for a client with its own timers, since a client is created even for a node that
   * never starts.
   */
  onStart?(work: () => void): void;
  /** The meter on which the group's client records metrics about its calls and their outcomes. */
  readonly meter?: Meter;
  /** Returns the time in ms on the clock that this node's roles use. */
  now(): number;
  /**
   * Returns globally unique names for the group, each made of a cluster id and the group's name: the current one first, then any with
   * former cluster ids. The change feed identifies the log by them. Empty until the cluster id is known.
   */
  logs?(): readonly string[];
  /** Returns the reason why the group is unavailable (`GroupStatus.obstacle`), if any, for error messages. */
  obstacle?(): string | undefined;
  /** Returns the error that made the node fail, if any. It becomes the `cause` of the errors that callers then get. */
  failure?(): Error | undefined;
}

/** A pluggable consensus protocol. Its actors and its client are resolved from the group's container. */
export interface Protocol<Client = unknown> {
  /** The protocol's name and version. Nodes that differ in this value cannot communicate. */
  readonly name: string;
  /** @internal Replaces `name` in frames. It omits the plug-ins. */
  readonly wireName?: string | undefined;
  /** @internal The names of the quorum rules that the protocol adds to those of Multi-Paxos. */
  readonly addedRules?: readonly string[];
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
   * How `node.members` changes the group's membership. With `by call`, it calls the group's client, which must implement `ChangesMembers`.
   * With `with another group`, the group follows another group of the node, whose change completes only once this one is done. Absent if
   * the membership is fixed.
   */
  readonly changesMembers?: 'by call' | 'with another group';
  /** True if this node can never become a member of the group. It then runs only the roles marked `onClients`. */
  readonly isClientOnly?: boolean;
  /**
   * Set if the group has no log to decide its membership, but can inherit the members of a log on the same nodes: the named `group`, or the
   * only log if none is named.
   */
  readonly follows?: { readonly group: string | undefined; readonly refuses: AcceptorChangeCheck };
  /** @internal Describes the parts and settings that the protocol was given but does not use. The node logs a warning for each. */
  readonly ignoredParts?: readonly string[];
  /** Derives a group's status from the gauges of its roles. */
  status(gauges: Gauges): Readonly<Record<string, unknown>>;
  /**
   * Returns the status fields that nodes poll continuously. Implement it if they are cheaper to compute than the full `status`, which is
   * the fallback.
   */
  brief?(gauges: Gauges): BriefStatus;
  /**
   * True if the group's client can stream a snapshot of the replicated state (it implements `GivesState`), as backups require. Absent if
   * the protocol cannot read the state while the group is serving.
   */
  readonly givesState?: boolean;
  /**
   * Starts reconstructing a group from its nodes' stored data, for disaster recovery or inspection. Absent if the protocol does not support
   * that.
   */
  salvage?(purpose: Purpose): Salvage;
}

/** Token for a group's protocol. Bound by parts such as `multiPaxos()`. */
export const PROTOCOL = Symbol.for('@synod/core/protocol') as ServiceIdentifier<Protocol>;
