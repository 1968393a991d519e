import type { ObservableInput } from 'rxjs';
import type { Codec } from './codec.js';

/** The place of a command in the log. */
export interface At {
  /** The slot, counted from 0. Several commands of one batch share it. Not a fencing token: after a restore, it continues from the backup. */
  readonly index: number;
  /** Log time, ms since 1970: the same at every replica, and never decreasing. The only clock a state machine may read. */
  readonly time: number;
}

/** A state that is being put together beside that of the machine. It may be given up at any time. */
export interface Restoring {
  /** In order. */
  add(piece: Uint8Array): void;
  /** All pieces have come: replaces the state. Quick. */
  finish(): void;
}

/**
 * For a state that lies on disk, where the machine keeps it itself, as a database does. No copy of it goes to the log's storage: only what finds it again.
 * Keep the files in the directory that the factory receives: `stateMachine(({ directory }) => new Ledger(directory))`.
 *
 * `restore` then gets that after a restart, and may find the state further on than it was. Commands of slots that are in it come again, and must have the results
 * that they had, and no second effect. If the state is gone, or older, `restore` throws `StorageError` (`STATE_LOST`), and it is fetched from another node.
 */
export interface StateOnDisk {
  /**
   * Returns what finds again all that was applied: little, and quickly. That is durable by then, unless there is `sync`. Called more than once, perhaps, before
   * one is `saved`.
   */
  checkpoint(): Iterable<Uint8Array>;
  /**
   * Makes durable all that had been applied at the last `checkpoint`, and completes then. The node goes on meanwhile, so a machine that waits for a disk does it
   * here.
   */
  sync?(): ObservableInput<unknown>;
  /** What `checkpoint` returned last is durable: no slot before it comes again. */
  saved(): void;
  /**
   * Whether `apply` would wait for the disk now. The node then puts commands off, and goes on with everything else. A hint: any method may be called all the
   * same.
   */
  isBusy?(): boolean;
  /** Rolls back what was applied and is not committed yet: the node stops because the last slot must not reach the disk. `close` follows. */
  discard?(): void;
  /** Of the whole state. */
  bytes(): number;
  /** The node has ended. For its status it may still ask the machine for `versions`, `engine` and `digest`, and for nothing else. */
  close(): void;
}

/** The versions of the rules that a machine knows, if it goes from one to the next itself. */
export interface MachineVersions {
  /** All of them, the first one first. */
  readonly known: readonly number[];
  readonly inForce: number;
  /** Whether the log goes to the newest only when an operator wants it. */
  readonly waits: boolean;
  /** `at`: the place in the log, for a migration that asks for the time. A `StorageError` tells of trouble of this node alone. */
  switchTo(version: number, at: At): void;
  /** Throws what the migration to the newest throws, and leaves the state as it is. */
  tryNewest(): void;
  /** The first version that knows the command. */
  needs(command: unknown): number;
}

/**
 * What is replicated. Every replica applies the same commands in the same order and must reach the same state: use no clock, no random
 * numbers, and no iteration whose order is not part of the state.
 *
 * If `apply` throws at all replicas alike, the command has no effect, and its caller gets a `RefusedError` (`COMMAND_THREW`); that is slow, since the state is
 * brought back from a copy. To refuse a command, return a result that says so. Protocols without a log of batches, and states of more than
 * 32 MiB, stop instead, as does a replica that throws alone. Values of `replicated` and `state` have an undo log, and no such size limit.
 */
export interface StateMachine<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  apply(command: Command, at: At): Result;
  /** Must not change the state. If it throws, the caller gets the error, and the node goes on. */
  query(query: Query): Answer;
  /**
   * Returns at once. The pieces are pulled later, a few at a time, and must not show the effects of later commands. 64 KiB is a good
   * size.
   */
  snapshot(): Iterable<Uint8Array>;
  /** Present if the state lies on disk. Then `snapshot` is only called for other nodes, and a command that throws stops the node. */
  readonly onDisk?: StateOnDisk | undefined;
  /** Present if it knows more than one version of its rules. `stateMachine(…)` and `state(…)` see to that for others. */
  readonly versions?: MachineVersions;
  /** Replaces the state. */
  restore(pieces: Iterable<Uint8Array>): void;
  /**
   * For large states. A snapshot from another node is taken in piece by piece as it arrives, while this state goes on, and not by `restore`
   * in one go, which would hold up the node.
   */
  restoring?(): Restoring;
  /**
   * Called once by `restoreNode`, on the state from which the new cluster begins. The old cluster may have run on after the backup, so advance here
   * every counter that must never repeat. It runs on one machine only, and may read the clock.
   */
  onClusterRestore?(): void;
  /**
   * For protocols that execute commands before it is decided which, such as Speculative Paxos. Called just before `apply` of this command.
   * Returns what takes it back: a function that brings the state to exactly what it is now. That is called once at most, when all later
   * commands have been taken back, and never after `restore`.
   */
  undo?(command: Command): () => void;
  /** Called at the caller's node before anything is sent. If it throws, the command is refused. */
  validate?(command: Command): void;
  /** Whether the command can only make the state smaller: when memory runs short, only such commands are taken. */
  removes?(command: Command): boolean;
  /**
   * What executes the commands besides this program, with its version, such as `SQLite 3.53.1`: for operators, who are told if that of their nodes differs.
   */
  readonly engine?: string;
  /**
   * A digest of the whole state, by which operators are told of replicas that differ: disks that lose what they had confirmed can bring that
   * about. Cheap, since it is asked for whenever somebody looks; the same wherever the same commands were applied by the same version. Empty while it is
   * not known, as when a state on disk is ahead of the commands that come again.
   */
  digest?(): string;
  /** Returns a 32-bit digest of the state changes since the previous call, and resets it. */
  takeWriteDigest?(): number;
  /** The log time at which the machine next needs `advance`, if at all. Cheap: called after every slot. */
  deadline?(): number | undefined;
  /**
   * Log time is `time` now: do what is due. Called before the commands of a slot, when a deadline has passed. If that is much, do a part, and let
   * `deadline` go on telling a time that has passed: the rest is asked for 10 ms later.
   */
  advance?(time: number): void;
  /**
   * Whether results share nothing with the state, and nobody changes them later. Then all results of a batch are encoded together, which is faster.
   * Otherwise each object is encoded before the next command changes it.
   */
  readonly resultsAreOwn?: boolean;
  /**
   * Encode commands, results, queries and answers. The default is msgpack; with it, a command or query that contains something that
   * cannot be sent, such as a function, is refused with `RefusedError` (`NOT_PLAIN_DATA`).
   */
  readonly codecs?: Partial<StateMachineCodecs<Command, Result, Query, Answer>>;
}

/** How the four kinds of values of a state machine become bytes. */
export interface StateMachineCodecs<Command = unknown, Result = unknown, Query = unknown, Answer = unknown> {
  readonly command: Codec<Command>;
  readonly result: Codec<Result>;
  readonly query: Codec<Query>;
  readonly answer: Codec<Answer>;
}
