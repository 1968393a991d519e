import type { StateOnDisk } from '@synod/core';

/** A key of printable ASCII characters, and its value. */
export type KeyValue = readonly [key: string, value: Uint8Array];
/** Sets a key, or removes it. */
export type KeyWrite = readonly [key: string, value: Uint8Array | null];

/** Reads a file in the order of its keys. */
export interface KeyValueReader {
  /** The result is only valid until the next read. */
  get(key: string): Uint8Array | undefined;
  /** Returns the last key that is not greater than `key`. */
  floorKey(key: string): string | undefined;
  /** Returns the first `limit` entries from `start` on. */
  read(start: string, limit: number): readonly KeyValue[];
}

/** The file is damaged, so that a retry cannot succeed. */
export class DamagedFileError extends Error {}

/** An ordered map on disk. Each write is atomic, and durable when it ends. */
export interface KeyValueFile extends KeyValueReader {
  readonly name: string;
  /** Returns a reader that sees no later write. */
  pin(): KeyValueReader & { release(): void };
  /** Writes without blocking. Calls `onEnd` later, with the error if the write has failed. */
  write(writes: readonly KeyWrite[], onEnd: (error?: Error) => void): void;
  writeSync(writes: readonly KeyWrite[]): void;
  /** Closes the file once a running write has ended. */
  close(): void;
}

export type ScratchSpace = NonNullable<ReturnType<Required<StateOnDisk>['scratchSpace']>>;
export type ScratchBlock = NonNullable<ReturnType<ScratchSpace['write']>>;

/** The place of one replica's files. */
export interface FileDirectory {
  readonly path: string;
  readonly scratch: ScratchSpace & { close(): void };
  list(): readonly string[];
  /** Durably creates an empty file, with a name that no other replica uses. */
  create(): KeyValueFile;
  /** Throws if the file is missing, unreadable or marked as damaged. Calls `onDamage` if a check in the background finds damage later. */
  open(name: string, onDamage: (cause: Error) => void): KeyValueFile;
  markDamaged(name: string): void;
  remove(name: string): void;
}
