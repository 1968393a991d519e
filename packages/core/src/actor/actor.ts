import type { Observable, SchedulerLike } from 'rxjs';
import type { Address } from './address.js';
import type { Effect } from './effect.js';
import type { Envelope, Message } from './envelope.js';
import type { Logger } from './logger.js';
import type { Meter } from './meter.js';
import type { Random } from './random.js';

/** What an actor persisted in its earlier lives, oldest first. */
export interface RecoveredRole {
  /** The newest durable checkpoint, in the pieces in which it was written. */
  readonly checkpoint?: Iterable<Uint8Array>;
  /** What was persisted after that checkpoint. */
  readonly records: Iterable<Uint8Array>;
  /** What was set aside, and not cleared since. Storages leave it out: they keep it as the records of another role. */
  readonly aside?: Iterable<Uint8Array>;
}

/** A sign of life of another node: of the node itself, whatever its roles do. */
export interface Pulse {
  /** Drawn anew whenever the node starts. */
  readonly life: number;
  /** When it came, on the clock of `now()`; or later, if it said that the next one need not have come yet. */
  readonly at: number;
}

/**
 * What a role shows of itself: plain fields, overwritten at will, or what `show` puts there. Operators' tools know those that are listed; they mean the same as in
 * `GroupStatus`.
 */
export interface RoleGauges {
  leader?: string | undefined;
  ballot?: string | undefined;
  chosen?: number | undefined;
  applied?: number | undefined;
  /** Why it can decide nothing at present, in words. */
  obstacle?: string | undefined;
  [detail: string]: unknown;
}

/** What an actor may know of the world. Nothing here waits, and actors have only `shared` in common. */
export interface ActorContext {
  readonly self: Address;
  /** Drawn when the node's data was created. Another generation under the same name counts as another node. */
  readonly generation: string;
  readonly random: Random;
  readonly logger: Logger;
  /** Whether anybody reads trace events. */
  readonly tracing: boolean;
  /**
   * Whether to trace what happens at this number of something that counts up, such as the slots of a log, and happens thousands of times a second.
   * Undefined: always.
   */
  samples?(number: number): boolean;
  /**
   * Only readable until the subscription to the actor has been made. Then it is released from memory, and reading it throws
   * `ConfigurationError` (`LATE_ACTOR`).
   */
  readonly recovered: RecoveredRole;
  /** What this actor shows of itself in the node's status. */
  readonly gauges: RoleGauges;
  /** For what this actor counts and measures; absent where a test calls a role without a node. */
  readonly meter?: Meter;
  /**
   * The node's scheduler, for time-based RxJS operators: `delay(20, context.scheduler)`. It runs in virtual time in a simulation. Its actions
   * are cancelled when the actor ends, and an error that they throw fails the actor. Its `now()` equals `context.now()`. A node
   * always provides it (`NodeActorContext`); it is optional for tests that build a context by hand.
   */
  readonly scheduler?: SchedulerLike;
  /** ms, monotonic; virtual in a simulation. Only differences mean anything. */
  now(): number;
  /** ms since 1970, as this machine believes; may jump. Never decide safety by it. */
  wallClock(): number;
  /** `Storage.freeBytes` of this node's storage; Infinity if that cannot tell. */
  freeBytes?(): number;
  /** The last pulse of another node; undefined if none has come yet, or its version sends none. Nodes send them to whom they ask about. */
  pulseOf?(node: string): Pulse | undefined;
  /**
   * There is something to do: for a second it is to be noticed soon if another node falls silent. While no node of the cluster says so, pulses
   * come seldom.
   */
  watchNodes?(): void;
  /** When the connection to another node was lost last, as `now`; undefined if it never was, or if the transport does not tell. */
  lostAt?(node: string): number | undefined;
  /** How late this node is at present with what it has to do, ms: then others may only seem to be silent. */
  lag?(): number;
  /**
   * The address of a role of the same group on all nodes at once, this one too. What is sent there comes to each, most often in one order;
   * it may be lost on its way to some. Undefined if the transport has no `broadcast`. The role must say that it `hearsBroadcasts`.
   */
  everywhere?(role: string): Address | undefined;
  /** The one instance of a class for all actors of this node that run in this thread. Absent where a test calls a role without a node. */
  shared?<T>(type: new () => T): T;
  /** The address of a role; on this node and of the same group if no other is named. Frames to other nodes stay within a group. */
  address(role: string, node?: string, group?: string): Address;
}

/** The context that a node gives to an actor. */
export interface NodeActorContext extends ActorContext {
  readonly scheduler: SchedulerLike;
}

/** An actor is an operator: it turns the messages in its mailbox into effects. */
export type Actor<In extends Message = Message, Out extends Message = Message> = (
  mailbox$: Observable<Envelope<In>>,
  context: ActorContext,
) => Observable<Effect<Out>>;

/** Wraps an actor: to tap, delay, filter or meter it without touching it. */
export type ActorDecorator = (actor: Actor) => Actor;
