import { ConfigurationError, type Logger, silentLogger } from '@synod/core';
import { unknownOptions } from '@synod/core/internal/text';
import { asyncScheduler, type SchedulerLike } from 'rxjs';
import { MAX_FRAME_BYTES } from './frame.js';

/** Options of `fileStorage`. */
export interface FileStorageOptions {
  /** Preallocated size in bytes of one log segment, and so the unit in which disk space is allocated and freed. Default: 16 MiB. */
  readonly segmentBytes?: number;
  /** Delay in ms from an append until its acknowledgement is recorded in the manifest, outside the log. Default: 100. */
  readonly markDelay?: number;
  /** Scheduler for the storage's timers, such as `markDelay`. Default: RxJS's `asyncScheduler`. */
  readonly scheduler?: SchedulerLike;
  /** Receives warnings about a torn log tail that was truncated, and about low disk space. Silent by default. */
  readonly logger?: Logger;
  /** Name of the data directory in messages. */
  readonly label?: string;
}

const DEFAULTS: Required<FileStorageOptions> = {
  segmentBytes: 16 << 20,
  markDelay: 100,
  scheduler: asyncScheduler,
  logger: silentLogger,
  label: 'the disk',
};

const BOUNDS = {
  // A log segment has the same size limit as a frame, because each is read into memory whole.
  segmentBytes: [1024, MAX_FRAME_BYTES, 'bytes'],
  markDelay: [1, 3_600_000, 'ms'],
} as const;

const refuse = (what: string): never => {
  throw new ConfigurationError('BAD_OPTION', `storage: ${what}`);
};

/** Validates the options and fills in defaults. Throws `ConfigurationError` (`BAD_OPTION`), naming the option. */
export const withDefaults = (overrides: FileStorageOptions): Required<FileStorageOptions> => {
  const known = Object.keys(DEFAULTS);
  for (const name of unknownOptions(overrides, known)) refuse(`there is no option ${name}; there are ${known.join(', ')}`);
  const options = { ...DEFAULTS, ...overrides };
  for (const [name, [min, max, unit]] of Object.entries(BOUNDS)) {
    const value = options[name as keyof typeof BOUNDS];
    if (!Number.isSafeInteger(value) || value < min || value > max)
      refuse(`${name} is ${value}; it must be a whole number from ${min} to ${max} ${unit}`);
  }
  return options;
};
