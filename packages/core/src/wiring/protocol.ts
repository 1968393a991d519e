import type { ServiceIdentifier } from 'inversify';
import type { Observable } from 'rxjs';
import type { Actor, RoleGauges } from '../actor/actor.js';
import type { Notice } from '../actor/effect.js';
import type { Message } from '../actor/envelope.js';
import type { Meter } from '../actor/meter.js';
import type { MessageCodec } from '../encoding/message-codec.js';
import type { Refuses } from './following.js';
import type { Purpose, Salvage } from './salvage.js';
import type { QuarantinedBatch } from './skip.js';
import type { Topology } from './topology.js';

/** The present state of one group on one node, made from the gauges of its roles. The fields depend on the protocol. */
export interface GroupStatus {
  readonly roles: readonly string[];
  /** Its name and version, such as `multi-paxos/2`. Absent: the node runs an older version. */
  readonly protocol?: string;
  /** The node that leads, as far as this node knows. */
  readonly leader?: string;
  /** The ballot that leads, for people. */
  readonly ballot?: string;
  /** All slots below it are chosen. */
  readonly chosen?: number;
  /** All slots below it are executed here. */
  readonly applied?: number;
  /** The batch at which this node has stopped executing, because it repeatedly died or hung there. */
  readonly quarantined?: QuarantinedBatch;
  /** What this node still lacks of the state or the log, in words; absent if it keeps up with the others, or the protocol does not tell. */
  readonly catchingUp?: string | undefined;
  /** The members, as far as this node knows; absent if they never change. */
  readonly members?: readonly string[];
  /** How often the members, or their roles, have changed. */
  readonly membersVersion?: number;
  /** What a change of members waits for, in words; absent if none is under way. */
  readonly change?: string;
  /** Why this node has no vote, in words, if the members have left it without one. */
  readonly noVote?: string;
  /** Why nothing can be decided at present, in words, as far as this node knows; absent if nothing is in the way. */
  readonly obstacle?: string;
  /** It has never served, and begins to as soon as every voting node has it. */
  readonly isNew?: boolean;
  /** While nothing can be decided: the nodes whose program does not have it, as far as they have answered. */
  readonly lackedBy?: readonly string[];
  readonly [detail: string]: unknown;
}

/** The part of it that nodes look at all the time. */
export interface BriefStatus {
  readonly leader?: string | undefined;
  readonly obstacle?: string | undefined;
  readonly members?: readonly string[] | undefined;
  readonly membersVersion?: number | undefined;
  readonly change?: string | undefined;
}

/** The gauges of each role, by its name. */
export type Gauges = Readonly<Record<string, Readonly<RoleGauges>>>;

/** A role of a protocol, and the messages that it takes. */
export interface RoleDefinition {
  readonly name: string;
  /** What the role takes from other nodes, by kind; the order is the wire format. */
  readonly messages: Readonly<Record<string, MessageCodec>>;
  /**
   * Kinds that were added after the protocol's release, or newer forms of older kinds (`MessageCodec.needed`). A node that does not know
   * them drops only these messages. In the order of the wire format.
   */
  readonly later?: Readonly<Record<string, MessageCodec>>;
  /** Whether nodes outside the topology play it: so clients reach the group. */
  readonly onClients: boolean;
  /**
   * Whether the entry role hands it calls as they are, with the functions that callers gave: then it runs in the thread of the callers, as the entry role
   * does, wherever the others run (`threads`).
   */
  readonly withCallers?: boolean;
  /** Whether it takes the local messages `NodeSilent` and `NodeLost`. */
  readonly hearsOfNodes?: boolean;
  /** Whether it may lead its group, and takes the local message `HandOver`. */
  readonly handsOver?: boolean;
  /** Whether it keeps the log time while it leads, and takes the local message `BelieveClocks`. */
  readonly keepsLogTime?: boolean;
  /**
   * Whether it takes the local message `SaveState`. The node stops once its gauge `saving` is not true, so that should be true from the start
   * until the state is durable. Its gauge `saveProgress` is a number that changes while the work advances: the node gives up after 30 s without.
   */
  readonly savesState?: boolean;
  /** Whether it quarantines batches that kill or hang the node, and takes the local message `SkipBatch`. */
  readonly quarantines?: boolean;
  /** Whether messages come to it that were sent to all nodes at once (`ActorContext.everywhere`). */
  readonly hearsBroadcasts?: boolean;
  /**
   * Under which the group's container has the actor, which takes `messages` and local ones. It is resolved only where the role is played.
   */
  readonly actor: ServiceIdentifier<Actor<never>>;
}

/** Local, to roles that want it: no pulse has come from `node` for a while, the last one `at` (ms, as `ActorContext.now`); or it has started again. */
export interface NodeSilent {
  readonly kind: 'nodeSilent';
  readonly node: string;
  readonly at: number;
}

/**
 * Local, to the same roles: the transport has lost its connection to `node`. Most often the process there has ended. It may also be that the
 * network broke, and the node lives on.
 */
export interface NodeLost {
  readonly kind: 'nodeLost';
  readonly node: string;
}

/**
 * Local, to roles that may lead: if this one does, leave the lead to `to`, or to whom it likes, once that node has caught up. Meanwhile it goes
 * on. Its gauge `whyStays`, a `WhyStays`, tells if it goes on for good; a role without it leaves the lead at
 * once or not at all.
 */
export interface HandOver {
  readonly kind: 'handOver';
  readonly to: string | undefined;
  /** ms within which that node must have caught up. */
  readonly within: number;
  /** What to do if none has by then: to go on leading, or, since this node is about to stop, to leave the lead to whoever is nearest. */
  readonly otherwise: 'stay' | 'leave';
}

/** Why the role goes on leading although it got that message, in words; undefined while it waits for another node to catch up. */
export type WhyStays = (asked: HandOver) => string | undefined;

/**
 * Local, to roles that keep log time: if this one leads, and log time is behind the clocks, set it forward to them at once, since they are right. Once
 * that is done, it notifies `ClocksBelieved`.
 */
export interface BelieveClocks {
  readonly kind: 'believeClocks';
}

/** An event. `by`: ms by which log time went forward. */
export interface ClocksBelieved extends Notice {
  readonly event: 'clocks believed';
  readonly by: number;
}

/**
 * Local, before an orderly stop: make the state durable, and execute nothing more. Then the next start, which may be that of another program, has
 * nothing to replay.
 */
export interface SaveState {
  readonly kind: 'saveState';
}

/** How the client of a group on this node reaches the protocol. */
export interface ClientPort {
  /**
   * Hands a message to the entry role of this node. Throws `StoppedError` if the node does not run, `OverloadedError` if its queue is
   * full, and `RefusedError` (`NO_ENTRY_ROLE`) if it does not play that role.
   */
  send(message: Message): void;
  /**
   * Whether the memory of this process runs short. Then commands that may add to the state should be refused: if the process ran out of
   * memory, reads would end too. Cheap; `now`: as this port tells it.
   */
  isShortOfMemory(now: number): boolean;
  /** What the roles of this node send to `context.address('client')`. Completes when the node stops or fails: nobody answers any more. */
  readonly replies$: Observable<Message>;
  /**
   * Runs `work` after the code that runs now, so that calls made together can be sent together. Throws `StoppedError` if the node does not
   * run.
   */
  soon(work: () => void): void;
  /** Calls `work` when the node starts its roles, for a client with timers of its own. A client is also created for a node that never starts. */
  onStart?(work: () => void): void;
  /** For what callers asked, and what became of it. */
  readonly meter?: Meter;
  /** ms on the clock that the roles of this node see. */
  now(): number;
  /** Names of the group that no other has, also not one of another cluster: first the present one, then former ones. None until the cluster is known. */
  logs?(): readonly string[];
  /** As `GroupStatus.obstacle`, for error messages. */
  obstacle?(): string | undefined;
  /** Why the node has failed, if it has: the `cause` of the errors that callers get then. */
  failure?(): Error | undefined;
}

/** A way for nodes to agree, as a plug-in. Its actors and its client are resolved from the group's container. */
export interface Protocol<Client = unknown> {
  /** Name and version: nodes that differ in it do not understand each other. */
  readonly name: string;
  /** In the order of the wire format: only ever append. */
  readonly roles: readonly RoleDefinition[];
  /** The role that takes the requests of clients. */
  readonly entry: string;
  /** Throws `ConfigurationError` if the topology does not place the roles as the protocol needs. */
  validate(topology: Topology): void;
  /** What besides the name all nodes must agree on, such as the quorums. */
  fingerprint(topology: Topology): string;
  client(port: ClientPort): Client;
  /**
   * How members of the group change, for `node.members`: `by call` of its client, which is then a `ChangesMembers`; or `with another group`
   * of the node, which says that it is done only when this one is. Absent if they are for good those that the group began with.
   */
  readonly changesMembers?: 'by call' | 'with another group';
  /**
   * The group has no log that could decide on members, but may have those of a group of the same nodes that has: of this one, or, if none is
   * named, of the only one. Then its `changesMembers` is `with another group`.
   */
  readonly follows?: { readonly group: string | undefined; readonly refuses: Refuses };
  /** The status of a group, from the gauges of its roles. */
  status(gauges: Gauges): Readonly<Record<string, unknown>>;
  /** A few fields of the status, if they are made sooner than all. */
  brief?(gauges: Gauges): BriefStatus;
  /** The client of the group is a `GivesState` too; absent if the state cannot be had while the group serves. */
  readonly givesState?: boolean;
  /** Puts a group together from the data of its nodes; absent if the protocol cannot do that. */
  salvage?(purpose: Purpose): Salvage;
}

/** The protocol of a group. Bound by parts such as `multiPaxos()`. */
export const PROTOCOL = Symbol.for('@synod/core/protocol') as ServiceIdentifier<Protocol>;
