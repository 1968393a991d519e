import { SettingsCheck, type SettingsOf } from '../settings-check.js';

/** Register options. Times are in ms and sizes in bytes. The defaults suit a local network. */
export interface RegisterOptions {
  /** Time in ms to wait for a response before resending a message. */
  readonly retry: number;
  /**
   * Exponential backoff in ms for a proposer that meets a higher ballot. It waits for up to `min`, doubling with each attempt up to
   * `max`.
   */
  readonly backoff: { readonly min: number; readonly max: number };
  /** Max size of an encoded value in bytes. */
  readonly valueBytes: number;
  /** Max number of keys whose last state a proposer caches, for changes in one round trip; 0 disables the cache. */
  readonly cachedKeys: number;
  /** Max number of changes queued in a proposer. */
  readonly queue: number;
  /** An acceptor writes a checkpoint when its log has grown by this many bytes, or by the total size of its keys if that is larger. */
  readonly checkpointBytes: number;
}

/** The default register options. */
export const DEFAULTS: RegisterOptions = {
  retry: 200,
  backoff: { min: 10, max: 1000 },
  valueBytes: 256 * 1024,
  cachedKeys: 10_000,
  queue: 16_384,
  checkpointBytes: 16 * 1024 * 1024,
};

/** A deep partial of the options. Omitted options keep their defaults. */
export type RegisterSettings = SettingsOf<RegisterOptions>;

/** Bytes reserved in a frame for the data that accompanies a value: the key, ballots, and the versions in a state. */
export const ENVELOPE_BYTES = 16 * 1024;

const check = new SettingsCheck('register', ['retry', 'backoff.min', 'backoff.max'], [], ['cachedKeys']);

/**
 * Returns a register group's options: the user's settings, validated, with defaults for the rest. Throws `ConfigurationError`
 * (`BAD_OPTION`).
 */
export const withDefaults = (settings: RegisterSettings): RegisterOptions => {
  const merged = check.withDefaults(settings, DEFAULTS);
  check.checkRange(merged.backoff, 'backoff');
  return merged;
};

/**
 * Fits the options to a transport with frames of at most `maxFrameBytes`. Throws `ConfigurationError` (`BAD_OPTION`) if an explicit size
 * does not fit.
 */
export const fitToFrameSize = (options: RegisterOptions, settings: RegisterSettings, maxFrameBytes: number): RegisterOptions => {
  const maxValueBytes = maxFrameBytes - ENVELOPE_BYTES;
  if (options.valueBytes <= maxValueBytes) return options;
  if (maxValueBytes < 1)
    check.refuse(
      `the transport carries frames of at most ${maxFrameBytes} bytes, but a register needs more than ${ENVELOPE_BYTES} with any options. Raise its maxFrameBytes`,
    );
  if (settings.valueBytes !== undefined)
    check.refuse(
      `valueBytes ${options.valueBytes} allows messages of up to ${options.valueBytes + ENVELOPE_BYTES} bytes, but the transport carries at most ${maxFrameBytes}. Lower it, or give the transport a larger maxFrameBytes`,
    );
  return { ...options, valueBytes: maxValueBytes };
};
