import type { Random } from '../actor/random.js';
import { StorageError } from '../errors.js';
import { type Entry, EntryType, NEWEST_FORMAT } from './log/entry.js';
import { type InitialSnapshot, initialPartOf } from './log/initial-state-assembler.js';
import type { StateMachine } from './state-machine.js';
import { SECRET_BYTES } from './values/command-environment.js';
import { unwrapManagedState } from './versioned-machine.js';

/** Returns a lossless snapshot of a replicated value that has executed no command. Returns undefined for any other state machine. */
export const initialSnapshotOf = (machine: StateMachine): InitialSnapshot | undefined => {
  const managed = unwrapManagedState(machine);
  if (managed === undefined) return undefined;
  const { format = NEWEST_FORMAT } = managed;
  managed.setFormat(NEWEST_FORMAT);
  const chunks = Array.from(machine.snapshot(), (chunk) => chunk.slice());
  managed.setFormat(format);
  return { version: machine.versions?.inForce ?? 1, chunks };
};

/** Returns a new candidate for a group's secret. */
export const drawSecret = (random: Random): Uint8Array =>
  new Uint8Array(Uint32Array.from({ length: SECRET_BYTES / 4 }, () => random.uint32()).buffer);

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
