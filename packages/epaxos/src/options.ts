import { SettingsCheck } from '@synod/core/consensus';

/** Every option of `epaxos()`, as it is in force. */
export interface EPaxosOptions {
  /** ms after which what was not answered is sent again. */
  readonly retry: number;
  /** ms after which a node sees to a command that another leads, and that is not decided. */
  readonly patience: number;
  /** Calls of a node that may wait for an outcome. */
  readonly callers: number;
  /** Calls of a turn that are led together, at most. */
  readonly batch: number;
  /** The largest command or query, encoded, in bytes. At most half of what the transport carries. */
  readonly commandBytes: number;
  /** Instances that a node executes between two snapshots, and keeps for others, at most. */
  readonly snapshot: number;
  /** Bytes of commands after which a node writes a snapshot all the same; and that its acceptor writes between two checkpoints. */
  readonly logBytes: number;
  /** What a node does if replaying its log gives other results than the first execution. */
  readonly changedReplay: 'refuse' | 'accept';
  /** `never` keeps a replicated value in format 7, which earlier releases can run, unless it has been upgraded already. */
  readonly upgrade: 'automatic' | 'never';
}

/** The options of `epaxos()`. All have a default. */
export type EPaxosSettings = Partial<EPaxosOptions>;

const DEFAULTS: EPaxosOptions = {
  retry: 200,
  patience: 500,
  callers: 10_000,
  batch: 64,
  commandBytes: 1024 * 1024,
  snapshot: 10_000,
  logBytes: 16 * 1024 * 1024,
  changedReplay: 'refuse',
  upgrade: 'automatic',
};

const check = new SettingsCheck('epaxos', ['retry', 'patience'], [], [], {
  changedReplay: ['refuse', 'accept'],
  upgrade: ['automatic', 'never'],
});

/** Throws `ConfigurationError` (`BAD_OPTION`). */
export const withDefaults = (settings: EPaxosSettings): EPaxosOptions => check.merged(settings, DEFAULTS);

/** What a message holds besides the command, at most: names, keys, and a number for each member. */
const ENVELOPE_BYTES = 4096;

/** The options on a transport that carries frames of so many bytes. */
export const fitted = (options: EPaxosOptions, maxFrameBytes: number): EPaxosOptions => ({
  ...options,
  commandBytes: Math.min(options.commandBytes, Math.max(1, Math.floor(maxFrameBytes / 2) - ENVELOPE_BYTES)),
});
