import { brandClass } from './duplicate-package-support.js';
import type { ErrorDiagnosis, WitnessShortage } from './status/diagnosis-codes.js';
import { describeShortage } from './status/verdict.js';

/** Base class of every error that Synod throws deliberately. `code` is stable across versions; the message is human-readable. */
export class SynodError extends Error {
  static {
    brandClass(SynodError, 'SynodError');
  }

  override readonly name: string = 'SynodError';
  /** Typed details, if this kind of error has any. */
  declare readonly diagnosis?: ErrorDiagnosis;

  constructor(
    readonly code: string,
    message: string,
    options?: { cause?: unknown; diagnosis?: ErrorDiagnosis | undefined },
  ) {
    super(message, options);
    if (options?.diagnosis !== undefined) this.diagnosis = options.diagnosis;
  }
}

/** The deployment is invalid: a part is missing, two parts conflict, or an option is out of range. Nothing was started. */
export class ConfigurationError extends SynodError {
  static {
    brandClass(ConfigurationError, 'ConfigurationError');
  }

  override readonly name = 'ConfigurationError';
}

/** The call had no effect and never will: the command was not passed to any node that could still execute it. */
export class RefusedError extends SynodError {
  static {
    brandClass(RefusedError, 'RefusedError');
  }

  override readonly name = 'RefusedError';
  /** @internal True if a command was not sent because its group is overloaded, so that the next one may well succeed. */
  declare readonly isShed?: boolean;
}

/** Backpressure: a bounded queue is full, so the call had no effect. Try again later. The code is `OVERLOADED`. */
export class OverloadedError extends RefusedError {
  static {
    brandClass(OverloadedError, 'OverloadedError');
  }

  constructor(reason: string) {
    super('OVERLOADED', `${reason}; nothing was sent, try again later`);
  }
}

/** The memory of this node or of a replica is full, so a command that may grow the state had no effect. The code is `OVERLOADED`. */
export class MemoryFullError extends OverloadedError {
  static {
    brandClass(MemoryFullError, 'MemoryFullError');
  }

  /** `replicas` are the other nodes that are full, if this node has no replica. `shortage` is given if a witness is full instead. */
  constructor(replicas: readonly string[] = [], shortage?: WitnessShortage) {
    const subject =
      replicas.length === 0 ? 'this node is' : replicas.length === 1 ? `node ${replicas[0]} is` : `nodes ${replicas.join(', ')} are`;
    super(
      shortage !== undefined
        ? `${describeShortage(shortage)}. Start that replica. If it is permanently lost, replace or remove it`
        : `${subject} almost out of memory. Delete data with a command that the option "removes" declares, or raise the memory budget (docs/performance.md)`,
    );
  }
}

/** The node is stopping or has failed, and accepts no further calls. */
export class StoppedError extends SynodError {
  static {
    brandClass(StoppedError, 'StoppedError');
  }

  override readonly name = 'StoppedError';
  /** @internal True if the refused call was a `retry()`, so that the original call may have taken effect. */
  declare readonly isInDoubt?: boolean;
}

/** The storage contains data that this node must not use, or failed to make a write durable. The node does not run. */
export class StorageError extends SynodError {
  static {
    brandClass(StorageError, 'StorageError');
  }

  override readonly name = 'StorageError';
}

/** `Error.isError` misses proxies and errors that only inherit from `Error`, and `instanceof` misses those of another realm, as under Jest. */
const isError = (value: unknown): value is Error => value instanceof Error || Error.isError(value);

/** Returns the message of any thrown value. Never throws. */
export const messageOf = (thrown: unknown): string => {
  try {
    return String(isError(thrown) ? thrown.message : thrown);
  } catch {
    return 'a value that cannot be converted to a string';
  }
};

/** Converts any thrown value to an `Error`. */
export const errorFrom = (thrown: unknown): Error => (isError(thrown) ? thrown : new Error(messageOf(thrown)));
