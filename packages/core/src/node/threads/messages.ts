import type { RecoveredRole, RoleGauges } from '../../actor/actor.js';
import type { Logger } from '../../actor/logger.js';
import type { Tracing } from '../../actor/tracer.js';
import type { TransportCapabilities } from '../../transport/transport.js';
import type { Packed } from './packed.js';

// What the thread of a node's sockets, disk and callers, and one that runs groups, say to each other. All of it can be cloned.

/** An address: node, group, role. */
export type PlainAddress = readonly [node: string, group: string, role: string];

/** A message that never leaves its node, and so has no codec. */
export interface LocalMessage {
  readonly from: PlainAddress;
  readonly to: PlainAddress;
  readonly message: unknown;
}

/** `NodeIdentity`, as data. */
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

/** All that a thread needs to make its actors. */
export interface Beginning {
  readonly identity: PlainIdentity;
  /** The groups whose actors it runs, each with its `signatureOf` in the main thread. */
  readonly groups: ReadonlyMap<string, string>;
  /** Whether the node has more than one group, in any thread. */
  readonly hasSeveralGroups: boolean;
  /** The names of the exports to load. Undefined: all that contain groups. */
  readonly exports: readonly string[] | undefined;
  /** Tokens that only the main thread has a binding for. */
  readonly withheld: readonly PlainToken[];
  /** Whether a watchdog monitors it. */
  readonly isMonitored: boolean;
  readonly generation: string;
  /** Of the next record in the log. */
  readonly position: number;
  /** By role, what the log has of it. */
  readonly roles: ReadonlyMap<string, RecoveredRole>;
  readonly tracing: Tracing;
  readonly capabilities: TransportCapabilities;
  readonly broadcasts: boolean;
  readonly stateDirectory?: string | undefined;
}

/** What the node knows of others and of itself, as the heart and the transport tell it. Times are on the clock of the node. */
export interface Surroundings {
  /** By node: the `life` of its last pulse, when that came, and for how many ms it stands besides. */
  readonly pulses: ReadonlyMap<string, readonly [life: number, at: number, stands: number]>;
  /** Since when a node has had something to do; undefined if none has. */
  readonly busySince: number | undefined;
  readonly lostAt: ReadonlyMap<string, number | undefined>;
  readonly lag: number;
  readonly freeBytes: number;
}

/** What an operator asks of the groups of a thread. */
export interface Question {
  readonly id: number;
  readonly what: 'handOver' | 'believeClocks' | 'skip' | 'leave';
  readonly options: object;
  /** On the clock of the node. After it, the caller has already received an error. */
  readonly expiresAt?: number | undefined;
}

export interface ToThread {
  /** The node is stopping: unsubscribe from the actors, close the containers, and answer `isClosed`. Sent only after `needsClose`. */
  readonly close?: boolean;
  readonly begin?: Beginning;
  /** All parts of the node are ready. */
  readonly run?: boolean;
  readonly frames?: Packed;
  readonly local?: readonly LocalMessage[];
  /** So many appends have become durable. */
  readonly durable?: number;
  /** Whose checkpoints have. */
  readonly saved?: readonly string[];
  readonly surroundings?: Surroundings;
  readonly questions?: readonly Question[];
  /** Actors whose function gauges are requested. */
  readonly compute?: readonly PlainAddress[];
  /** ms by which the node's wall clock is ahead of `Date.now()`. Absent if it is not. */
  readonly clockOffset?: number;
}

/** An error of Synod, or another. */
export interface PlainError {
  readonly name: string;
  readonly code?: string | undefined;
  readonly message: string;
  readonly stack?: string | undefined;
  readonly cause?: PlainError | undefined;
}

export interface Answer {
  readonly id: number;
  readonly value?: unknown;
  readonly error?: PlainError;
}

/** One append. */
export interface Records {
  readonly roles: readonly string[];
  /** Of each record, which of `roles` it belongs to. */
  readonly of: Uint32Array;
  readonly bytes: Packed;
}

/** Some pieces of a checkpoint, which is written when all are there. */
export interface Pieces {
  readonly role: string;
  /** Which of `places` it covers. */
  readonly place: number;
  readonly bytes: Packed;
  readonly isLast: boolean;
}

/** What people and programs are told of the groups. */
export type Told =
  | { readonly kind: 'notice'; readonly from: PlainAddress; readonly notice: { readonly event: string } }
  | { readonly kind: 'trace'; readonly event: object }
  | { readonly kind: 'log'; readonly level: keyof Logger; readonly message: string; readonly details: object | undefined };

/** What was counted or measured under one name. `group`: undefined for the thread as a whole. */
export interface Measured {
  readonly group: string | undefined;
  readonly kind: 'count' | 'duration' | 'size';
  readonly name: string;
  readonly values: readonly number[];
}

/** What an actor shows of itself. */
export interface Shown {
  readonly actor: PlainAddress;
  readonly gauges: RoleGauges;
  /** The names of the gauges that are functions without parameters. */
  readonly functions: readonly string[];
}

/** The results of an actor's function gauges. */
export interface Computed {
  readonly actor: PlainAddress;
  readonly results: Readonly<Record<string, unknown>>;
}

/** How much a thread has to do. */
export interface ThreadLoad {
  /** As `ActorSystem.handled`. */
  readonly handled: number;
  readonly queued: number;
  /** Whether its memory runs short. */
  readonly isShort: boolean;
}

export interface FromThread {
  /** It has actors to unsubscribe from or services to deactivate, so it must receive `close` before it is terminated. */
  readonly needsClose?: boolean;
  /** With `failure` if a deactivation handler threw. */
  readonly isClosed?: boolean;
  /** The names of the groups that it could run: it has loaded the program. */
  readonly groups?: readonly string[];
  /** Its actors have read their data. */
  readonly isReady?: boolean;
  /** So many messages of the other side have come since the last time. */
  readonly heard?: number;
  readonly frames?: { readonly to: readonly string[]; readonly bytes: Packed };
  readonly local?: readonly LocalMessage[];
  readonly records?: readonly Records[];
  /** Positions whose places in the log are to be remembered under a number, each for one checkpoint (`Journal.placeOf`). */
  readonly places?: readonly (readonly [place: number, covers: number])[];
  readonly pieces?: readonly Pieces[];
  readonly told?: readonly Told[];
  readonly gauges?: readonly Shown[];
  readonly computed?: readonly Computed[];
  /** A snapshot, restore or migration starts or has ended. Sent in a message of its own. */
  readonly isInBulkWork?: boolean;
  readonly measured?: readonly Measured[];
  /** The nodes whose pulses it wants to know. */
  readonly watched?: readonly string[];
  /** There is something to do (`ActorContext.watchNodes`). */
  readonly isBusy?: boolean;
  readonly load?: ThreadLoad;
  readonly answers?: readonly Answer[];
  readonly failure?: PlainError;
}
