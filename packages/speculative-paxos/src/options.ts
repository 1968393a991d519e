import { SettingsCheck } from '@synod/core/consensus';

/** The effective options of `speculativePaxos()`, with defaults applied. */
export interface SpeculativePaxosOptions {
  /** Time in ms after which an unanswered message is sent again. */
  readonly retry: number;
  /** Interval in ms at which a leader polls the other acceptors' progress. */
  readonly sync: number;
  /** Timeout in ms for a silent leader, or for a command that is executed but not chosen, after which a view change starts. */
  readonly timeout: number;
  /**
   * Time in ms for which a leader orders the commands, after the network has failed to deliver them to the acceptors in the same order. It
   * grows with repeated failures.
   */
  readonly cooldown: number;
  /** Max number of calls per node that may wait for an outcome. */
  readonly callers: number;
  /** Max number of calls that are batched into one command, among those that a node submits at the same time. */
  readonly batch: number;
  /** Max encoded size of a command or query, in bytes. At most an eighth of the transport's max frame size. */
  readonly commandBytes: number;
  /** Max total size of a command's results, in bytes. At most half of the transport's max frame size. */
  readonly resultBytes: number;
  /** Max number of commands that may be executed before they are chosen. */
  readonly window: number;
  /** Max total size in bytes of the commands that may be executed before they are chosen. */
  readonly windowBytes: number;
  /** Number of chosen commands that are kept for lagging acceptors. */
  readonly tail: number;
  /** Bytes that an acceptor persists between two checkpoints. */
  readonly logBytes: number;
  /**
   * Whether a restarting node refuses or accepts a replay of its log that gives different results from the first execution, as after a
   * change to the program. With several nodes, `accept` can make them diverge.
   */
  readonly changedReplay: 'refuse' | 'accept';
  /**
   * A value in data format 7 switches to format 8, in which `undo` must not find objects by identity. A node with such data and an `undo`
   * therefore starts only if this option is given.
   */
  readonly upgrade: 'automatic';
  /** Has no effect: this protocol confirms no writes. (`docs/reference/determinism.md`) */
  readonly confirm: boolean;
}

/** The options of `speculativePaxos()`. All have a default. */
export type SpeculativePaxosSettings = Partial<SpeculativePaxosOptions>;

const DEFAULTS: SpeculativePaxosOptions = {
  retry: 200,
  sync: 50,
  timeout: 400,
  cooldown: 1000,
  callers: 10_000,
  batch: 64,
  commandBytes: 256 * 1024,
  resultBytes: 1024 * 1024,
  window: 4096,
  windowBytes: 1024 * 1024,
  tail: 10_000,
  logBytes: 16 * 1024 * 1024,
  changedReplay: 'refuse',
  upgrade: 'automatic',
  confirm: true,
};

const check = new SettingsCheck('speculativePaxos', ['retry', 'sync', 'timeout', 'cooldown'], [], [], {
  changedReplay: ['refuse', 'accept'],
  upgrade: ['automatic'],
});

/** Validates the settings and applies the defaults. Throws `ConfigurationError` (`BAD_OPTION`). */
export const withDefaults = (settings: SpeculativePaxosSettings): SpeculativePaxosOptions => check.withDefaults(settings, DEFAULTS);

/** Max size in bytes of a message's fields other than its commands. This much of each transport frame is reserved for them. */
const MAX_ENVELOPE_BYTES = 4096;

/**
 * Caps the options for a transport with frames of at most `maxFrameBytes`. The leader of a new view must be able to send the unchosen
 * commands of all `members`.
 */
export const fitToFrameSize = (options: SpeculativePaxosOptions, maxFrameBytes: number, members: number): SpeculativePaxosOptions => {
  const capacity = Math.max(8, maxFrameBytes - MAX_ENVELOPE_BYTES);
  const windowBytes = Math.min(options.windowBytes, Math.floor(capacity / (2 * members)));
  return {
    ...options,
    windowBytes,
    commandBytes: Math.min(options.commandBytes, Math.max(1, Math.floor(windowBytes / 2))),
    resultBytes: Math.min(options.resultBytes, Math.floor(capacity / 2)),
  };
};
