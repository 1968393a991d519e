import type { Codec } from '../../replication/codec.js';
import { plainData } from '../../replication/values/plain-data-codec.js';
import { SettingsCheck, type SettingsOf, shown } from '../settings-check.js';

/**
 * How learners learn the decision (Paxos Made Simple §2.3).
 * - `all`: every acceptor sends its votes to every learner. This takes the fewest message delays and the most messages.
 * - `distinguished`: acceptors send votes only to these learners, which notify the others. List more than one, or learning is slower while
 *   that one is down.
 *
 * A learner that receives nothing queries the acceptors.
 */
export type LearnerMode = 'all' | { readonly distinguished: readonly string[] };

/** The numeric options of the Synod. Times are in ms; the defaults suit a local network. */
export interface SynodOptions {
  /** Time in ms to wait for a reply before a message is resent. */
  readonly retry: number;
  /** Backoff in ms before a preempted proposer takes a higher ballot. It is randomized, and doubles each time, up to `max`. */
  readonly backoff: { readonly min: number; readonly max: number };
  /**
   * Time in ms for which `learn` only queries the acceptors. After that it follows its `lastResort` option, which by default asks a
   * proposer to run a ballot.
   */
  readonly timeout: number;
  /** Max size of an encoded value, in bytes. Defaults to 1 MiB, or to the transport's limit if that is lower. */
  readonly valueBytes: number;
  /** Max number of pending calls on a node. */
  readonly callers: number;
}

export const DEFAULTS: SynodOptions = {
  retry: 300,
  backoff: { min: 50, max: 5000 },
  timeout: 1000,
  valueBytes: 1024 * 1024,
  callers: 1024,
};

/** Settings of a Synod group; omitted ones have defaults. All nodes must have the same `learning` and compatible codecs. */
export type SynodSettings<Value = unknown> = {
  readonly learning?: LearnerMode;
  /** Codec for values. Defaults to MessagePack. */
  readonly codec?: Codec<Value>;
} & SettingsOf<SynodOptions>;

/** Paths of the options that are durations, and so may be fractional. */
export const TIMES = ['retry', 'backoff.min', 'backoff.max', 'timeout'] as const;

const check = new SettingsCheck('synod', TIMES, ['learning', 'codec']);

/**
 * Validates the settings and fills in defaults. `validator` determines which protocol the error messages name. Throws `ConfigurationError`
 * (`BAD_OPTION`), naming the option.
 */
export const withDefaults = (settings: Omit<SynodSettings, 'codec' | 'learning'>, validator = check): SynodOptions => {
  const merged = validator.withDefaults(settings, DEFAULTS);
  validator.checkRange(merged.backoff, 'backoff');
  return merged;
};

/** Validates the `learning` option. Throws `ConfigurationError` (`BAD_OPTION`). */
export const checkedLearning = (given: unknown = 'all'): LearnerMode => {
  if (given === 'all') return given;
  const distinguished: unknown = (given as { readonly distinguished?: unknown } | null)?.distinguished;
  if (!Array.isArray(distinguished) || distinguished.length === 0 || !distinguished.every((node) => typeof node === 'string'))
    return check.refuse(
      `learning is ${shown(given)}; it must be 'all', or { distinguished: [...] } with the names of one or more nodes that have the learner role`,
    );
  return { distinguished: [...new Set(distinguished as string[])] };
};

/** Validates the `codec` option. Throws `ConfigurationError` (`BAD_OPTION`). */
export const checkedCodec = <Value>(given: Codec<Value> = plainData('value'), validator = check): Codec<Value> => {
  if (typeof given?.encode === 'function' && typeof given.decode === 'function') return given;
  return validator.refuse(`codec is ${shown(given)}; it must have encode and decode`);
};

/** Bytes reserved in each network frame for everything except the proposed value: headers, node names and ballots. */
const ENVELOPE_BYTES = 4096;

/**
 * Lower bound in bytes when the default `valueBytes` is reduced to fit the transport's frames. Below it the node fails to start, which is
 * better than starting and then refusing every value.
 */
const MIN_DEFAULT_VALUE_BYTES = 1024;

/**
 * Adapts the options to a transport whose frames hold `maxFrameBytes`, lowering a default `valueBytes` to fit. Throws `ConfigurationError`
 * (`BAD_OPTION`) if `valueBytes` was set explicitly and does not fit.
 */
export const fitted = <Options extends Pick<SynodOptions, 'valueBytes'>>(
  options: Options,
  { valueBytes }: Pick<SynodSettings, 'valueBytes'>,
  maxFrameBytes: number,
  validator = check,
): Options => {
  if (maxFrameBytes <= ENVELOPE_BYTES)
    validator.refuse(
      `the transport carries frames of at most ${maxFrameBytes} bytes, but this protocol needs more than ${ENVELOPE_BYTES} with any options. Raise its maxFrameBytes`,
    );
  const maxValueBytes = valueBytes ?? Math.min(options.valueBytes, Math.max(MIN_DEFAULT_VALUE_BYTES, maxFrameBytes - ENVELOPE_BYTES));
  if (maxValueBytes + ENVELOPE_BYTES > maxFrameBytes)
    validator.refuse(
      `valueBytes ${maxValueBytes} allows messages of up to ${maxValueBytes + ENVELOPE_BYTES} bytes, but the transport carries at most ${maxFrameBytes}. Lower it, or give the transport a larger maxFrameBytes`,
    );
  return { ...options, valueBytes: maxValueBytes };
};
