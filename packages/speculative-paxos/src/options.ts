import { SettingsCheck } from '@synod/core/consensus';

/** Every option of `speculativePaxos()`, as it is in force. */
export interface SpeculativePaxosOptions {
  /** ms after which what was not answered is sent again. */
  readonly retry: number;
  /** ms between two questions of a leader, how far the others are. */
  readonly sync: number;
  /** ms for which a leader may be silent, or a command executed but not chosen, before another view begins. */
  readonly patience: number;
  /** ms for which a leader orders the commands after the network has failed to; longer each time. */
  readonly calm: number;
  /** Calls of a node that may wait for an outcome. */
  readonly callers: number;
  /** Calls of a turn that become one command, at most. */
  readonly batch: number;
  /** The largest command or query, encoded, in bytes. At most an eighth of what the transport carries. */
  readonly commandBytes: number;
  /** Of all results of a command, in bytes. At most half of what the transport carries. */
  readonly resultBytes: number;
  /** Commands that may be executed before they are chosen: their number, and their bytes. */
  readonly window: number;
  readonly windowBytes: number;
  /** Chosen commands that are kept for acceptors that are behind. */
  readonly tail: number;
  /** Bytes that an acceptor persists between two checkpoints. */
  readonly logBytes: number;
  /** What a node does if replaying its log gives other results than the first execution. */
  readonly changedReplay: 'refuse' | 'accept';
  /**
   * `never` keeps a replicated value in format 7, which earlier releases can run, unless it has been upgraded already. It is the default
   * for a value with `undo`.
   */
  readonly upgrade: 'automatic' | 'never';
}

/** The options of `speculativePaxos()`. All have a default. */
export type SpeculativePaxosSettings = Partial<SpeculativePaxosOptions>;

const DEFAULTS: SpeculativePaxosOptions = {
  retry: 200,
  sync: 50,
  patience: 400,
  calm: 1000,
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
};

const check = new SettingsCheck('speculativePaxos', ['retry', 'sync', 'patience', 'calm'], [], [], {
  changedReplay: ['refuse', 'accept'],
  upgrade: ['automatic', 'never'],
});

/** Throws `ConfigurationError` (`BAD_OPTION`). */
export const withDefaults = (settings: SpeculativePaxosSettings): SpeculativePaxosOptions => check.merged(settings, DEFAULTS);

/** What a message holds besides commands, at most. */
const ENVELOPE_BYTES = 4096;

/** The options on a transport that carries frames of so many bytes: whoever begins a view must send all that `members` have not chosen. */
export const fitted = (options: SpeculativePaxosOptions, maxFrameBytes: number, members: number): SpeculativePaxosOptions => {
  const room = Math.max(8, maxFrameBytes - ENVELOPE_BYTES);
  const windowBytes = Math.min(options.windowBytes, Math.floor(room / (2 * members)));
  return {
    ...options,
    windowBytes,
    commandBytes: Math.min(options.commandBytes, Math.max(1, Math.floor(windowBytes / 2))),
    resultBytes: Math.min(options.resultBytes, Math.floor(room / 2)),
  };
};
