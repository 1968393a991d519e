import type { ServiceIdentifier } from 'inversify';
import type { Observable } from 'rxjs';
import type { Actor, RoleGauges } from '../actor/actor.js';
import type { Notice } from '../actor/effect.js';
import type { Message } from '../actor/envelope.js';
import type { Meter } from '../actor/meter.js';
import type { MessageCodec } from '../encoding/message-codec.js';
import type { PluginCodec } from '../encoding/plugin-codec.js';
import type { ReplicaHealthStatus } from '../replication/health/health-transition.js';
import type { NoVoteDiagnosis, ObstacleDiagnosis } from '../text/diagnosis-codes.js';
import type { Verdict, VerdictEvidence } from '../text/verdict.js';
import type { Senders } from '../transport/frame-codec.js';
import type { AcceptorChangeCheck } from './dependent-group.js';
import type { QuarantinedBatch } from './quarantined-batch.js';
import type { Purpose, Salvage } from './salvage-interfaces.js';
import type { Topology } from './topology.js';

/** The current status of one group on one node, derived from the gauges of its roles. The fields depend on the protocol. */
export interface GroupStatus {
  readonly roles: readonly string[];
  /** The protocol's name and version, such as `multi-paxos/2`. Absent if the node runs an older version of Synod. */
  readonly protocol?: string;
  /** Whether the group can serve this node's callers now, and if not, why. Absent if the node runs an older version of Synod. */
  readonly verdict?: Verdict;
  /** The current leader, as far as this node knows. */
  readonly leader?: string;
  /** The leader's ballot, in human-readable form. */
  readonly ballot?: string;
  /** The commit position: all log slots below this one are chosen, that is, decided by consensus. */
  readonly chosen?: number;
  /** The execution position: this node's state machine has executed all log slots below this one. */
  readonly applied?: number;
  /**
   * The batch of commands at which this node has stopped executing the log, because the node repeatedly crashed or hung while executing it.
   */
  readonly quarantined?: QuarantinedBatch;
  /** The health of this node's replica. Absent if the node has none, or the protocol does not report it. */
  readonly health?: ReplicaHealthStatus;
  /** The reason why the replica cannot answer commands for now, such as a full disk or writes that no majority has verified. */
  readonly stallReason?: string;
  /**
   * Human-readable description of the state or log entries that this node still lacks. Absent if the node is up to date, or the protocol
   * does not report this.
   */
  readonly catchingUp?: string | undefined;
  /** The members, as far as this node knows. Absent if the membership is fixed. */
  readonly members?: readonly string[];
  /** Number of times that the group's members or their roles have changed. */
  readonly membersVersion?: number;
  /** Human-readable description of what the pending reconfiguration is waiting for. Absent if there is none. */
  readonly change?: string;
  /** Human-readable reason why the other members do not let this node vote, such as lost data. Absent if there is no such reason. */
  readonly noVote?: string;
  /** The machine-readable form of `noVote`, the reason why this node may not vote. Absent if the node runs an older version of Synod. */
  readonly noVoteDiagnosis?: NoVoteDiagnosis;
  /**
   * True while the change that adds this node to the voters, or replaces it, is incomplete. An election then still needs a quorum of the
   * previous voters, in which this node does not count.
   * @internal
   */
  readonly isBecomingVoter?: boolean;
  /**
   * Set while this node is one of the group's `voters`, has recorded that it lost its data, and has not been admitted or replaced since.
   * @internal
   */
  readonly lostData?: { readonly voters: readonly string[] };
  /** Human-readable reason why the group is unavailable (cannot decide), as far as this node knows. Absent if there is no such reason. */
  readonly obstacle?: string;
  /**
   * The machine-readable form of `obstacle`, the reason why the group is unavailable. Absent if the node runs an older version of Synod.
   */
  readonly obstacleDiagnosis?: ObstacleDiagnosis;
  /**
   * The protocol that the group runs, as of its last completed membership change. Absent unless the program has `startedAs`, or the last
   * change of the voters or quorums began or ended in a switched group.
   */
  readonly activeProtocol?: 'multiPaxos' | 'fastPaxos';
  /** The name of the quorum rule that goes with `activeProtocol`. A custom rule is stored as `sets` or `fastSets`. */
  readonly activeQuorums?: string;
  /** The name of the rule that this node's program asks for, while another is active. It is `invalid` if it does not fit the members. */
  readonly wantedQuorums?: string;
  /** On the leader: the members that must ask for the same quorums as it does before the group switches to them. */
  readonly switchWaitsFor?: readonly string[];
  /** On the leader: human-readable reason why the quorums that the programs ask for cannot take effect. */
  readonly switchProblem?: string;
  /** On the leader of a group that has switched its protocol: how to switch back. */
  readonly rollback?: Rollback;
  /** On a voter of a group that switches from Multi-Paxos: true while its data may have fast votes, which release 0.10 refuses. */
  readonly holdsFastVotes?: boolean;
  /** True if the group is new and has never served a request. It starts serving once every voting node runs it. */
  readonly isNew?: boolean;
  /**
   * The nodes that have answered but do not run this group, because their program does not define it. Set only while the group is
   * unavailable.
   */
  readonly lackedBy?: readonly string[];
  /**
   * The replicas with full memory, while those with room are no majority. The commands of clients that may add data are then refused.
   * @internal
   */
  readonly clientsRefusedBy?: readonly string[];
  /**
   * True while this node's replica copies the state of another node.
   * @internal
   */
  readonly isCopyingState?: boolean;
  /** The gauges of the group's plug-ins on this node: `pluginGauges[plugin][role][name]`. Absent if there are none. */
  readonly pluginGauges?: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, unknown>>>>>>;
  readonly [detail: string]: unknown;
}

/** The way from a switched protocol back to the one that the group started with. */
export interface Rollback {
  /** 1 if the previous program can be rolled out at once. 2 if a roll with `startedAs` must first restore the quorums. */
  readonly rolls: 1 | 2;
  /** The name of the quorum rule to which the group returns. */
  readonly quorums: string;
  /** The members without which the group cannot vote or lead at present. All members, if too few respond for `quorums`. */
  readonly needs: readonly string[];
  /**
   * Set if no roll can succeed until the `missing` members are started or replaced. Its `needs` applies from then on: if that is empty,
   * one roll will be enough.
   */
  readonly outage?: { readonly missing: readonly string[]; readonly needs: readonly string[] };
}

/** The subset of `GroupStatus` that nodes poll continuously. */
export interface BriefStatus
  extends Pick<VerdictEvidence, 'quarantined' | 'health' | 'isSplit' | 'stallReason' | 'fullDisks' | 'isLogFull' | 'witnessShortage'> {
  readonly leader?: string | undefined;
  readonly obstacle?: string | undefined;
  readonly obstacleDiagnosis?: ObstacleDiagnosis | undefined;
  readonly members?: readonly string[] | undefined;
  readonly membersVersion?: number | undefined;
  readonly change?: string | undefined;
  /** True if this node is a candidate for leadership, and so notices that a leader is missing. Absent if the protocol does not report it. */
  readonly mayLead?: boolean | undefined;
  /** The first chosen slot that this node's replica has not executed, if there is one. */
  readonly unexecutedSlot?: number | undefined;
}

/** The status values (gauges) that each role of a group publishes, by role name. */
export type Gauges = Readonly<Record<string, Readonly<RoleGauges>>>;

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
  /** @internal The codec for the messages of rolling plug-ins, if the protocol can have any. */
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
  /** True if the role can lead its group, and accepts the local leadership transfer message `TransferLeadership`. */
  readonly handsOver?: boolean;
  /** True if the role assigns the timestamps of log entries (log time) while it leads, and accepts the local message `ResyncLogTime`. */
  readonly keepsLogTime?: boolean;
  /**
   * True if the role accepts the local message `SaveState`, which asks it to persist its state before a graceful shutdown. It should keep
   * its status value (gauge) `saving` true from its start until the state is durable. The node waits for that, unless the numeric gauge
   * `saveProgress` stays unchanged for 30 s.
   */
  readonly savesState?: boolean;
  /** True if the role quarantines batches that crash or hang the node, and accepts the local message `SkipBatch`. */
  readonly quarantines?: boolean;
  /**
   * True if the role accepts the local message `RepairOthers`.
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
  readonly kind: 'nodeSilent';
  readonly node: string;
  readonly at: number;
}

/**
 * Local message to roles with `hearsOfNodes`: the transport has lost its connection to `node`. Usually the peer's process has ended, but
 * the peer may also be alive across a network failure.
 */
export interface ConnectionLost {
  readonly kind: 'nodeLost';
  readonly node: string;
}

/**
 * Local message that asks a leader to transfer leadership to `to`, or to a node of its choice, once that node has caught up; it keeps
 * leading until then. The role's status value `whyStays` (a `TransferBlockedReason`) reports whether it has abandoned the transfer. A role
 * without one transfers immediately or not at all.
 */
export interface TransferLeadership {
  readonly kind: 'handOver';
  readonly to: string | undefined;
  /** Max time in ms for the successor to catch up. */
  readonly within: number;
  /**
   * What the leader does if no successor has caught up in time: `stay` keeps leading, and `leave`, for a node that is about to stop,
   * transfers to the most up-to-date node.
   */
  readonly otherwise: 'stay' | 'leave';
}

/**
 * Returns a human-readable reason why the leader has abandoned the requested leadership transfer, or undefined while it still waits for a
 * successor to catch up.
 */
export type TransferBlockedReason = (request: TransferLeadership) => string | undefined;

/**
 * Local message stating that the wall clocks are correct. If the role is the leader and its timestamps for log entries (log time) lag the
 * clocks, it steps them forward immediately. It then emits `LogTimeResynced`.
 */
export interface ResyncLogTime {
  readonly kind: 'believeClocks';
}

/** Event: the timestamps of log entries (log time) were resynchronized with the wall clocks. `by` is the step forward in ms. */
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
  /** @internal Warns about misspelled options of a call. */
  checkOptions?(options: object, known: readonly string[]): void;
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
  /** @internal Replaces `name` in frames. It omits the rolling plug-ins. */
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
