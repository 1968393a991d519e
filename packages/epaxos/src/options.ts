import { SettingsCheck } from '@synod/core/consensus';

/** The effective options of `epaxos()`, with defaults applied. */
export interface EPaxosOptions {
  /** Time in ms after which an unanswered message is resent. */
  readonly retry: number;
  /** Time in ms after which a node starts to recover another node's undecided command. */
  readonly timeout: number;
  /** Max number of calls on one node that may wait for an outcome. */
  readonly callers: number;
  /** Max number of calls in one batch. A batch holds calls that the node takes from its message queue together. */
  readonly batch: number;
  /** Max size in bytes of an encoded command or query. Capped at half of the transport's max frame size. */
  readonly commandBytes: number;
  /** Max number of instances that a node executes between two snapshots, and that it retains for lagging peers. */
  readonly snapshot: number;
  /**
   * Total size in bytes of executed commands after which a node writes a snapshot, even if it has executed fewer than `snapshot` instances.
   * Also the number of bytes that its acceptor writes between two checkpoints.
   */
  readonly logBytes: number;
  /** Whether a node refuses or accepts a log replay that gives different results. With several nodes, `accept` can make them diverge. */
  readonly changedReplay: 'refuse' | 'accept';
  /** A value in data format 7 always switches to format 8, once all members support it. */
  readonly upgrade: 'automatic';
  /** Has no effect: this protocol confirms no writes. (`docs/reference/determinism.md`) */
  readonly confirm: boolean;
}

/** The options of `epaxos()`. All have a default. */
export type EPaxosSettings = Partial<EPaxosOptions>;

const DEFAULTS: EPaxosOptions = {
  retry: 200,
  timeout: 500,
  callers: 10_000,
  batch: 64,
  commandBytes: 1024 * 1024,
  snapshot: 10_000,
  logBytes: 16 * 1024 * 1024,
  changedReplay: 'refuse',
  upgrade: 'automatic',
  confirm: true,
};

const check = new SettingsCheck('epaxos', ['retry', 'timeout'], [], [], {
  changedReplay: ['refuse', 'accept'],
  upgrade: ['automatic'],
});

/** Validates the settings and applies the defaults. Throws `ConfigurationError` (`BAD_OPTION`). */
export const withDefaults = (settings: EPaxosSettings): EPaxosOptions => check.withDefaults(settings, DEFAULTS);

/** Max size in bytes of a message's fields other than the command: names, keys, and one number per member. */
const MAX_ENVELOPE_BYTES = 4096;

/** Returns the options with `commandBytes` capped to fit a transport with the given max frame size. */
export const fitToFrameSize = (options: EPaxosOptions, maxFrameBytes: number): EPaxosOptions => ({
  ...options,
  commandBytes: Math.min(options.commandBytes, Math.max(1, Math.floor(maxFrameBytes / 2) - MAX_ENVELOPE_BYTES)),
});
