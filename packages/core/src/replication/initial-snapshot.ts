import { StorageError } from '../errors.js';
import { REPLAYED_DRAFT } from './drafts/draft-encoding.js';
import { type Entry, EntryType, NEWEST_FORMAT, OLDEST_LIVE_FORMAT } from './log/entry.js';
import { type Declaration, type InitialSnapshot, initialPartOf } from './log/initial-state-assembler.js';
import type { LogPosition, StateMachine } from './state-machine.js';
import { hasOwnState } from './values/wrapper-registry.js';
import { unwrapManagedState } from './versioned-machine.js';

/** The version in which a log with drafts starts. Its leader runs the migrations, since no other replica may. */
export interface InitialVersion {
  readonly version: number;
  readonly at: LogPosition;
  readonly declaration: Declaration;
}

/** Returns a lossless snapshot of a replicated value that has executed no command, for a log that starts in `logFormat`. Returns undefined for any other state machine. */
export const initialSnapshotOf = (
  machine: StateMachine,
  logFormat = NEWEST_FORMAT,
  start?: InitialVersion,
): InitialSnapshot | undefined => {
  const managed = unwrapManagedState(machine);
  if (managed === undefined) return undefined;
  const { format = NEWEST_FORMAT } = managed;
  managed.setFormat(Math.max(logFormat, OLDEST_LIVE_FORMAT));
  const version = machine.versions?.inForce ?? 1;
  const migrates = start !== undefined && start.version > version && managed.isTracked;
  const isReplayed = migrates && hasOwnState(machine);
  const snapshot = (migrates && !isReplayed ? migratedSnapshotOf(machine, start) : undefined) ?? {
    version,
    chunks: Array.from(machine.snapshot(), (chunk) => chunk.slice()),
  };
  managed.setFormat(format);
  return isReplayed ? { ...snapshot, draft: REPLAYED_DRAFT } : snapshot;
};

const migratedSnapshotOf = ({ versions }: StateMachine, { version, at, declaration }: InitialVersion): InitialSnapshot | undefined => {
  try {
    const chunks = versions?.snapshotAt?.(version, at, declaration);
    return chunks && { version, chunks };
  } catch {
    // The log starts in the first version. The learners try the migration again, and report its error.
    return undefined;
  }
};

/** Calls `run` while a value that has executed no command follows the rules of `format`, in which its log is expected to start. */
export const withInitialFormat = <Result>(machine: StateMachine, format: number, run: () => Result): Result => {
  const managed = unwrapManagedState(machine);
  const previous = managed?.format ?? format;
  managed?.setFormat(format);
  try {
    return run();
  } finally {
    managed?.setFormat(previous);
  }
};

/** Returns true if the state machine may need drafts. A node without a replica does not know the active version. */
export const mayNeedDrafts = (machine: StateMachine): boolean => {
  const managed = unwrapManagedState(machine);
  return managed !== undefined && (managed.isTracked || machine.versions !== undefined);
};

/**
 * Returns the encoded fields of a value's `initial` that its log may lack, or no bytes. Returns undefined for a state machine that takes no
 * declarations.
 */
export const newFieldsOf = (machine: StateMachine, maxBytes: number): Uint8Array | undefined => {
  const managed = unwrapManagedState(machine);
  return managed?.newFields && (managed.newFields(maxBytes)?.bytes ?? new Uint8Array(0));
};

/** The log starts in a version whose definition was deleted from the program. The replica needs a snapshot of a later version instead. */
export class DeletedVersionError extends StorageError {
  constructor(version: number, oldest: number) {
    super(
      'MISSING_VERSION',
      `the log starts in version ${version} of your state machine, but this program starts at version ${oldest}, and this node has no snapshot. Put the earlier versions back into the chain of "before". The data of this node is unchanged`,
    );
  }
}

/** Throws `DeletedVersionError` unless the machine can execute a log that starts with `entry`. */
export const checkLogStart = (machine: StateMachine, entry: Entry): void => {
  const [oldest = 1] = machine.versions?.known ?? [];
  if (oldest === 1 || entry.type === EntryType.Noop || unwrapManagedState(machine) === undefined) return;
  const version = initialPartOf(entry)?.version ?? 1;
  if (version < oldest) throw new DeletedVersionError(version, oldest);
};
