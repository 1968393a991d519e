import type { RecoveredRole } from '../actor/actor.js';
import type { Address } from '../actor/address.js';
import type { TraceEvent } from '../actor/effect.js';
import type { Envelope } from '../actor/envelope.js';
import type { GroupStatus } from '../wiring/protocol.js';

/**
 * The kind of crash, which determines the fate of unsynced writes: after a kill the kernel keeps them all; after a power cut any subset may
 * survive.
 */
export type Crash = 'kill' | 'power cut';

/** A replica executed a command. */
export interface Applied {
  readonly node: string;
  /** The node's incarnation, counted from 1. */
  readonly life: number;
  readonly slot: number;
  /** Log time in ms. */
  readonly time: number;
  /** The command's own id, unique in the simulation. */
  readonly op: string;
  /** Number of commands that the replica had executed before, across all its incarnations. */
  readonly position: number;
  /** Digest of the replica's state after the command. */
  readonly digest: number;
}

/** A replica restored a snapshot: its own after a restart, or another replica's. */
export interface Restored {
  readonly node: string;
  readonly life: number;
  /** All commands in the snapshot, in order. */
  readonly ops: readonly string[];
  readonly digest: number;
}

/** An operation of a client, and its outcome. */
export interface Operation {
  readonly id: string;
  readonly client: string;
  /** The node to which the operation was submitted. */
  readonly node: string;
  /** The operation's name, as defined by the workload. Plain data. */
  readonly op: string;
  /** The key that the operation accesses, if there is only one. */
  readonly key?: string;
  readonly arg?: unknown;
  /** Time of the invocation in ms. */
  readonly invokedAt: number;
  readonly answeredAt?: number;
  readonly outcome: Outcome;
  /** The result, if the outcome is `done`. */
  readonly result?: unknown;
  /** Why the operation was not done, or why its outcome is unknown. */
  readonly reason?: string;
  /** The code of the error that the caller received. */
  readonly code?: string;
  /**
   * For an unknown outcome: the time in ms after which the operation has taken effect or never will, if the client is given that guarantee.
   */
  readonly settledIn?: number | undefined;
  /**
   * Set if only a read settles the operation after that time, possibly only once its node has stopped. Otherwise any later operation
   * settles it.
   */
  readonly settledBy?: 'read' | 'read after its node';
}

/** The outcome of an operation. `refused` guarantees that it never took effect and never will; `unknown` guarantees nothing. */
export type Outcome = 'pending' | 'done' | 'refused' | 'unknown';

/**
 * Receives every event of a simulated world, and keeps its state when nodes crash. Each method is called synchronously, in the middle of a
 * node's turn, and must not modify the world.
 */
export interface Observer {
  /** The events for which `traced` is called; by default all. Events that no observer wants cost nothing. */
  readonly traces?: readonly string[];
  /** The kinds of message for which `received` is called; by default all. */
  readonly hears?: readonly string[];
  booted?(node: string, life: number): void;
  crashed?(node: string, how: Crash): void;
  /** A node lost its disk, and with it all its promises. It must not promise or vote again. */
  wiped?(node: string): void;
  applied?(event: Applied): void;
  restored?(event: Restored): void;
  /** A node traced an event, such as a promise, a vote or a decision. */
  traced?(node: string, event: TraceEvent): void;
  /** An actor whose role is in `recalls` starts with the data of its earlier incarnations. `generation` identifies its node's data. */
  recovered?(actor: Address, recovered: RecoveredRole, generation?: string): void;
  /** An actor whose role is in `overhears` takes a message from its mailbox. From now on the message is binding for its sender. */
  received?(envelope: Envelope): void;
  /** A node logs a message. */
  logged?(node: string, level: LogLevel, message: string, details?: object): void;
  invoked?(operation: Operation): void;
  answered?(operation: Operation): void;
  /** Called periodically with the status of a running node. */
  sampled?(node: string, sample: Sample): void;
  /** The faults have ended, and all nodes are running and hold the same state. */
  converged?(): void;
  /** Returns the names of the risky states that the world is in. They are close to a failure, so a search continues from them. */
  dangers?(): readonly string[];
  /**
   * Returns true if copies of these nodes' data, taken now, would hold everything that is chosen. Undefined if this observer does not know,
   * or if the answer depends on their view of the membership.
   */
  holdAll?(nodes: readonly string[]): boolean | undefined;
}

export type LogLevel = 'info' | 'warn' | 'error';

/** The part of a node's status that is sampled. */
export interface Sample {
  /** Number of messages waiting for a turn. */
  readonly queue: number;
  readonly groups: Readonly<Record<string, GroupStatus>>;
}

/** Reports an invariant violation, as a human-readable message. */
export type Report = (violation: string) => void;

/** The readings of a machine's clocks. Restarts of its node do not affect them. */
export interface Clocks {
  /** The monotonic clock in ms, by which the node measures time. It may drift, but never jumps. */
  readonly steady: number;
  /** The wall clock, in ms since 1970. */
  readonly day: number;
}

/** Returns the current clock readings of a node's machine. */
export type ReadClocks = (node: string) => Clocks;

/** A property that must hold in every history. */
export interface Invariant {
  /** The invariant's name in verdicts. */
  readonly name: string;
  /** The roles for whose messages `received` is called. */
  readonly overhears?: readonly string[];
  /** The roles for which `recovered` is called. */
  readonly recalls?: readonly string[];
  /** Creates the checker for one history. `clocksOf` is undefined if the clocks of all machines cannot be observed. */
  watch(report: Report, clocksOf?: ReadClocks): Observer;
}

/** A coverage goal: a situation that should occur in some history, because one that never occurs is never tested. */
export interface Coverage {
  readonly name: string;
  /** See `Invariant.overhears`. */
  readonly overhears?: readonly string[];
  readonly recalls?: readonly string[];
  /** The observer must call `seen` once for every occurrence. */
  watch(seen: () => void): Observer;
}

const METHODS = [
  ...(['booted', 'crashed', 'wiped', 'applied', 'restored', 'traced', 'recovered', 'received', 'logged'] as const),
  ...(['invoked', 'answered', 'sampled', 'converged', 'dangers', 'holdAll'] as const),
];

/** Returns a copy of `observer` in which the members of `others` override its own. */
export const overrideObserver = (observer: Observer, others: Observer): Observer => {
  const { traces, hears } = observer;
  const methods = METHODS.flatMap((name) => {
    const method: ((...given: never[]) => unknown) | undefined = observer[name];
    return method === undefined ? [] : [[name, method.bind(observer)] as const];
  });
  return { ...(traces && { traces }), ...(hears && { hears }), ...Object.fromEntries(methods), ...others };
};
