import { crc32 } from '@synod/core/internal';
import type { Disk, Recovered } from '@synod/core/storage';
import type { FileStorageOptions } from '@synod/storage-file/log';
import { from, type ObservableInput, VirtualTimeScheduler } from 'rxjs';
import { FileStorage } from '../../packages/storage-file/dist/log/file-storage.js';
import { IDENTITY, record } from '../support/storage.js';

export { checkpointOf, contents, IDENTITY, pieces, record } from '../support/storage.js';

export const SEGMENT_BYTES = 1024;

/** Returns the contents of `IDENTITY` for a storage format. */
export const identityOfFormat = (format: number): Uint8Array => {
  const lines = `synod storage, format ${format}\n{"cluster":"shop","node":"a","generation":"first"}\n`;
  return utf8.encode(`${lines}crc32 ${crc32(utf8.encode(lines)).toString(16).padStart(8, '0')}\n`);
};

export const segment = (number: number): string => `segment-${String(number).padStart(10, '0')}`;

const utf8 = new TextEncoder();

/** The current state of a subscription. */
export interface Outcome<T> {
  value?: T;
  state: 'running' | 'done' | 'failed';
  error?: Error & { code?: string };
}

/** Subscribes, and returns an outcome that is updated as the source emits. */
export const follow = <T>(input: ObservableInput<T>): Outcome<T> => {
  const outcome: Outcome<T> = { state: 'running' };
  from(input).subscribe({
    next: (value) => {
      outcome.value = value;
    },
    error: (error) => {
      outcome.error = error;
      outcome.state = 'failed';
    },
    complete: () => {
      outcome.state = 'done';
    },
  });
  return outcome;
};

/** Returns the result of a source that completes synchronously. */
export const now = <T>(input: ObservableInput<T>): T => {
  const { state, value, error } = follow(input);
  if (state === 'failed') throw error;
  if (state === 'running') throw new Error('it did not complete');
  return value as T;
};

/** Returns the error of a source that fails synchronously. */
export const failure = (input: ObservableInput<unknown>): Error & { code?: string } => {
  const { state, error } = follow(input);
  if (state !== 'failed' || !error) throw new Error(`it did not fail, it is ${state}`);
  return error;
};

/** Returns a storage in virtual time, with its log messages. */
export const storageOn = (disk: Disk, options: FileStorageOptions = {}) => {
  const scheduler = new VirtualTimeScheduler();
  const warnings: { message: string; details: Record<string, unknown> }[] = [];
  const errors: string[] = [];
  const silent = (): void => {};
  const warn = (message: string, details?: object): void => {
    warnings.push({ message, details: { ...details } });
  };
  const error = (message: string): void => void errors.push(message);
  const logger = { debug: silent, info: silent, error, warn };
  const storage = new FileStorage(disk, { segmentBytes: SEGMENT_BYTES, scheduler, logger, label: './data/a', ...options });
  return {
    storage,
    scheduler,
    warnings,
    errors,
    open: (identity = IDENTITY): Recovered => now(storage.open(identity)),
    append: (...contents: string[]): void => void now(storage.append(contents.map((content) => record(content)))),
    /** Advances virtual time until no timer is pending. */
    idle: (): void => scheduler.flush(),
  };
};

/** Returns a xorshift generator of numbers from 0 to 1. */
export const seededRandom = (seed: number): (() => number) => {
  let state = (Math.imul(seed, 2654435761) + 1) >>> 0;
  return () => {
    state ^= state << 13;
    state >>>= 0;
    state ^= state >>> 17;
    state ^= state << 5;
    state >>>= 0;
    return state / 0x1_0000_0000;
  };
};
