import type { RecoveredRole } from '../actor/actor.js';
import type { Address } from '../actor/address.js';
import type { TraceEvent } from '../actor/effect.js';
import type { Envelope } from '../actor/envelope.js';
import type { GroupStatus } from '../status/group-status.js';

/**
 * The kind of crash, which determines the fate of unsynced writes: after a kill the kernel keeps them all; after a power cut any subset may
 * survive.
 */
export type Crash = 'kill' | 'power cut';

/** A replica executed a command. */
export interface Applied {
  readonly node: string;
  /** Which run of the node executed the command: 1 for its first start, and one more after each restart. */
  readonly incarnation: number;
  readonly slot: number;
  /** The timestamp in ms that the command saw, taken from its log entry. */
  readonly time: number;
  /** The command's own id, unique in the simulation. */
  readonly op: string;
  /** The command's position in the replica's execution order: the number of commands before it, including those from before restarts. */
  readonly position: number;
  /** Digest of the replica's state after the command. */
  readonly digest: number;
}

/** A replica restored a snapshot: its own after a restart, or another replica's. */
export interface Restored {
  readonly node: string;
  readonly incarnation: number;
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
   * For an operation with an unknown outcome: the time in ms after which it has either taken effect or never will, if the protocol bounds
   * that.
   */
  readonly settledIn?: number | undefined;
  /**
   * What makes an unknown outcome final once `settledIn` has passed, so that the operation can no longer take effect: a read of its data
   * ('read'), such a read after its node has stopped ('read after its node'), or, if unset, any later operation.
   */
  readonly settledBy?: 'read' | 'read after its node';
}

/** The outcome of an operation. `refused` guarantees that it never took effect and never will; `unknown` guarantees nothing. */
export type Outcome = 'pending' | 'done' | 'refused' | 'unknown';

/**
 * Receives every event of a simulation, and keeps its state when nodes crash. Each method is called synchronously, while a node is
 * processing its messages, and must not modify the simulation.
 */
export interface Observer {
  /** The events for which `traced` is called; by default all. Events that no observer wants cost nothing. */
  readonly traces?: readonly string[];
  /** The kinds of message for which `received` is called; by default all. */
  readonly messageKinds?: readonly string[];
  booted?(node: string, incarnation: number): void;
  crashed?(node: string, how: Crash): void;
  /** A node lost its disk, and with it all its promises. It must not promise or vote again. */
  wiped?(node: string): void;
  applied?(event: Applied): void;
  restored?(event: Restored): void;
  /** A node traced an event, such as a promise, a vote or a decision. */
  traced?(node: string, event: TraceEvent): void;
  /**
   * Called when an actor starts, with the data that it recovered from disk and the id of its node's data directory (`generation`). Only for
   * the roles that the invariant lists in `Invariant.recalls`.
   */
  recovered?(actor: Address, recovered: RecoveredRole, generation?: string): void;
  /**
   * Called when an actor takes a message from its mailbox, for the roles listed in `Invariant.overhears`. A promise or vote in the message
   * is now visible to its receiver, so the sender must never go back on it.
   */
  received?(envelope: Envelope): void;
  /** A node logs a message. */
  logged?(node: string, level: LogLevel, message: string, details?: object): void;
  invoked?(operation: Operation): void;
  answered?(operation: Operation): void;
  /** Called periodically with the status of a running node. */
  sampled?(node: string, sample: Sample): void;
  /**
   * Called once fault injection has ended, and all nodes are running and hold the same state. `withoutReplica` lists the nodes that keep
   * none, such as removed members.
   */
  converged?(withoutReplica?: readonly string[]): void;
  /**
   * Returns the names of the risky conditions that currently hold in the simulation. Such states are close to a failure, so a search for
   * bugs continues from them.
   */
  dangers?(): readonly string[];
  /**
   * Returns true if backups of these nodes, taken now, would together contain every chosen value. Undefined if this observer cannot know,
   * or if the answer depends on which membership those nodes know.
   */
  holdAll?(nodes: readonly string[]): boolean | undefined;
}

export type LogLevel = 'info' | 'warn' | 'error';

/** The values that the simulator periodically reads from a running node's status and passes to `Observer.sampled`. */
export interface Sample {
  /** Number of messages in the node's queue, waiting to be processed. */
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
  /** The total time in ms for which the machine was suspended, which `steady` does not count. */
  readonly suspendedMs?: number;
}

/** Returns the current clock readings of a node's machine. */
export type ReadClocks = (node: string) => Clocks;

/** A property that must hold in every history. */
export interface Invariant {
  /** The name under which simulation results report this invariant. */
  readonly name: string;
  /** The roles whose incoming messages are passed to `Observer.received`. */
  readonly overhears?: readonly string[];
  /** The roles whose recovered data is passed to `Observer.recovered` when they start. */
  readonly recalls?: readonly string[];
  /**
   * Creates the observer that checks this invariant during one simulation run. `clocksOf` is undefined unless the clocks of all machines
   * can be observed.
   */
  watch(report: Report, clocksOf?: ReadClocks): Observer;
}

/** A coverage goal: a situation that should occur in some history, because one that never occurs is never tested. */
export interface Coverage {
  readonly name: string;
  /** The roles whose incoming messages are passed to `Observer.received`, as in `Invariant.overhears`. */
  readonly overhears?: readonly string[];
  readonly recalls?: readonly string[];
  /** Creates the observer for one simulation run. It must call `seen` each time the situation occurs. */
  watch(seen: () => void): Observer;
}

const METHODS = [
  ...(['booted', 'crashed', 'wiped', 'applied', 'restored', 'traced', 'recovered', 'received', 'logged'] as const),
  ...(['invoked', 'answered', 'sampled', 'converged', 'dangers', 'holdAll'] as const),
];

/** Returns a new observer that behaves like `observer`, except for the callbacks and filters that `overrides` replaces. */
export const overrideObserver = (observer: Observer, overrides: Observer): Observer => {
  const { traces, messageKinds } = observer;
  const methods = METHODS.flatMap((name) => {
    const method: ((...args: never[]) => unknown) | undefined = observer[name];
    return method === undefined ? [] : [[name, method.bind(observer)] as const];
  });
  return { ...(traces && { traces }), ...(messageKinds && { messageKinds }), ...Object.fromEntries(methods), ...overrides };
};
