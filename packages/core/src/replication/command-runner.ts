import type { LogPosition, StateMachine } from './state-machine.js';
import { encodeThrown } from './thrown-errors.js';
import type { SlotTransaction } from './values/managed-state.js';
import { isNotPlain } from './values/plain-data.js';
import { hasOwnState } from './values/wrapper-registry.js';
import { unwrapManagedState } from './versioned-machine.js';

/** A command that has no result. */
export type FailedCommand = { readonly cause: unknown } & (
  | /** It was undone, and fails in the same way on every replica. `bytes` is the error for its caller (`encodeThrown`). */
  { readonly kind: 'threw'; readonly bytes: Uint8Array }
  /** It stored a value that is not data, which fails on every replica. `bytes` is the reason in UTF-8. */
  | { readonly kind: 'unkept'; readonly bytes: Uint8Array; readonly isUndone: boolean }
  /** Other replicas may have executed it, or its writes remain in the state. It has no outcome until the protocol decides. */
  | { readonly kind: 'undecided'; readonly isUndone: boolean }
);

/** The commands of one batch, as a protocol supplies them to `CommandRunner`. */
export interface CommandSource {
  /** Applies a command to the state machine, and takes its result. */
  apply(index: number, at: LogPosition): void;
  /** Decodes a command again, because `apply` may have mutated it. */
  decode(index: number): unknown;
  /** Names a command's position for its caller. */
  positionOf(index: number, at: LogPosition): string;
  /** Replaces the default test for a stack overflow or failed allocation. */
  readonly isEngineFailure?: (error: unknown) => boolean;
}

/** Max number of nested causes that are searched for a failure of the JavaScript engine, which a command may have wrapped. */
const MAX_CAUSE_DEPTH = 8;

const utf8 = new TextEncoder();

/** Runs each command of a batch as its own transaction, and decides whether a throw is its result. All protocols execute through it. */
export class CommandRunner {
  #hasOwnState: boolean | undefined;

  /** `slot` is the open transaction of the whole batch. Without one, a replicated value commits each command by itself. */
  constructor(
    private readonly machine: StateMachine,
    private readonly source: CommandSource,
    private readonly slot?: SlotTransaction,
  ) {}

  /** Returns undefined if the command succeeded. */
  run(index: number, at: LogPosition): FailedCommand | undefined {
    this.slot?.savepoint();
    try {
      this.source.apply(index, at);
      return undefined;
    } catch (cause) {
      const failure = this.#classify(index, at, cause);
      this.slot?.rollbackToSavepoint();
      return failure;
    }
  }

  #classify(index: number, at: LogPosition, cause: unknown): FailedCommand {
    const managed = unwrapManagedState(this.machine);
    const hasUndoLog = this.slot !== undefined || managed?.hasRolledBack(cause) === true;
    const isUndone = hasUndoLog && !(this.#hasOwnState ??= hasOwnState(this.machine));
    if (hasUndoLog && isNotPlain(cause)) return { kind: 'unkept', cause, bytes: utf8.encode(cause.message), isUndone };
    const { isEngineFailure = mayBeEngineFailure } = this.source;
    // An error that other replicas may not share is never a result.
    if (!isUndone || isEngineFailure(cause) || !this.#isValid(index)) return { kind: 'undecided', cause, isUndone };
    return { kind: 'threw', cause, bytes: encodeThrown(this.source.positionOf(index, at), cause) };
  }

  /** Returns false if this program rejects a command that the sender's program has validated, so that the programs differ. */
  #isValid(index: number): boolean {
    const { versions } = this.machine;
    // `validate` belongs to the newest version, which may reject the commands of an older one that is still active.
    if (versions !== undefined && versions.inForce !== versions.known.at(-1)) return true;
    try {
      this.machine.validate?.(this.source.decode(index));
      return true;
    } catch {
      return false;
    }
  }
}

/** Returns true if this process may have run out of stack or memory, which need not happen on other replicas. */
const mayBeEngineFailure = (error: unknown, depth = 0): boolean => {
  if (typeof error !== 'object' || error === null || depth > MAX_CAUSE_DEPTH) return false;
  try {
    const { name, message, code, cause } = error as Partial<Error> & { readonly code?: unknown };
    if (code === 'ERR_MEMORY_ALLOCATION_FAILED' || /Maximum call stack size|too much recursion/.test(String(message))) return true;
    if (name === 'RangeError' && /allocation failed|out of memory|could not allocate/i.test(String(message))) return true;
    return mayBeEngineFailure(cause, depth + 1);
  } catch {
    return false;
  }
};
