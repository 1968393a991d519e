import { NEWEST_FORMAT } from '../../replication/entry.js';
import { DEFAULT_SESSION_LIMITS, type SessionLimits } from '../../replication/sessions.js';
import { SettingsCheck } from '../settings.js';
import { ENVELOPE_BYTES } from './sizes.js';

/** The options of a deployment. Times in ms, sizes in bytes; the defaults suit a local network. */
export interface MultiPaxosOptions {
  /** Between two heartbeats of an active leader. */
  readonly heartbeat: number;
  /** How long a leader may be silent before another stands for election: starts at `least`, multiplied when preempted, up to `most`. */
  readonly election: { readonly least: number; readonly most: number };
  /** How long a commit may wait for a proposal to carry it to the other nodes. */
  readonly commitDelay: number;
  /** How long to wait for an answer before a request, a proposal or a piece of a snapshot is sent again. */
  readonly retry: number;
  /**
   * The most commands that a leader may have proposed without knowing them to be chosen, as slots and bytes. Heartbeats wait behind it on links and disks, so much more would
   * look like a dead leader. Links that are fast and long carry more: raise `bytes` to what is on its way there at a time.
   */
  readonly window: { readonly slots: number; readonly bytes: number };
  /** The most that waits in a proposer. */
  readonly queue: { readonly commands: number; readonly bytes: number };
  /** The largest command, encoded: 1 MiB, or what the transport carries if that is less. */
  readonly commandBytes: number;
  /**
   * The largest answer, and the largest size of all results of a batch together: 2 MiB, or what the transport carries if that is less. It
   * must be the same on every node.
   */
  readonly resultBytes: number;
  /** A batch is closed when it has this size. */
  readonly batchBytes: number;
  /** A learner takes a snapshot after this much of the log, whichever comes first. */
  readonly snapshot: { readonly slots: number; readonly bytes: number };
  /** How many slots below the last common snapshot are kept, so that a learner that is only a little behind needs no snapshot. */
  readonly tail: number;
  /**
   * So much of what was executed is kept for those who follow it (`changes`), in memory and in snapshots, also through restarts. By default, 0, only
   * the last 8 MiB or 10,000 batches are there, and at a restart what was executed since the last snapshot. At most 256 MiB.
   */
  readonly keep: number;
  /** The leader takes no more commands while this much of the log cannot be truncated. */
  readonly logBytes: number;
  /** Must be the same on every node, since the sessions are part of the replicated state. */
  readonly sessions: SessionLimits;
  /**
   * The newest log format that this node may use. If it is set lower than the newest that this version knows, the node can still go back
   * to an older version of Synod.
   */
  readonly format: number;
  /**
   * Who makes sure that a linearizable read misses nothing, and how. `index`: the leader; a quorum confirms that it still leads, once for all reads of
   * a turn. `lease`: the acceptors let nobody else lead for `election.least` after they last answered it, so it asks nobody. That
   * is only true while clocks go right, see `clockDrift`, and no virtual machine with a leader is suspended: on one that was, a read may miss
   * what others wrote meanwhile. Say it on all nodes that may lead. `quorum`: the node that is asked, if it has a learner. Acceptors tell it how
   * far they have voted, and the leader is asked only if too few do. Say it on the nodes that are asked. (`docs/calls.md`, Faster linearizable reads)
   */
  readonly reads: 'index' | 'lease' | 'quorum';
  /** With leases: by which part the clock of a machine may run faster or slower than true time. */
  readonly clockDrift: number;
  /**
   * What happens when replaying the log gives other results or writes than the first execution did. `refuse`: the node stops with
   * `REPLAY_DIFFERS`. `accept`: it logs a warning and keeps the new outcome. (`docs/upgrade-your-application.md`)
   */
  readonly changedReplay?: 'refuse' | 'accept';
}

export const DEFAULTS: MultiPaxosOptions = {
  heartbeat: 50,
  election: { least: 400, most: 5000 },
  commitDelay: 5,
  retry: 300,
  window: { slots: 1024, bytes: 2 * 1024 * 1024 },
  queue: { commands: 65_536, bytes: 64 * 1024 * 1024 },
  commandBytes: 1024 * 1024,
  resultBytes: 2 * 1024 * 1024,
  batchBytes: 64 * 1024,
  snapshot: { slots: 100_000, bytes: 64 * 1024 * 1024 },
  tail: 1000,
  keep: 0,
  logBytes: 1024 * 1024 * 1024,
  sessions: DEFAULT_SESSION_LIMITS,
  format: NEWEST_FORMAT,
  reads: 'index',
  clockDrift: 0.05,
  changedReplay: 'refuse',
};

/** Some of the options, at any depth. The others keep their defaults. */
export type MultiPaxosSettings = {
  readonly [Name in keyof MultiPaxosOptions]?: MultiPaxosOptions[Name] extends object
    ? Partial<MultiPaxosOptions[Name]>
    : MultiPaxosOptions[Name];
};

/** The options that may have fractions: times, and a part of time. All others are whole numbers. */
const FRACTIONS: readonly string[] = ['heartbeat', 'election.least', 'election.most', 'commitDelay', 'retry', 'clockDrift'];

const check = new SettingsCheck('multiPaxos', FRACTIONS, [], ['keep'], {
  reads: ['index', 'lease', 'quorum'],
  changedReplay: ['refuse', 'accept'],
});
const refuse = (what: string): never => check.refuse(what);

const MOST_KEPT = 256 * 1024 * 1024;

/** Throws `ConfigurationError` (`BAD_OPTION`), naming the option. */
export const withDefaults = (given: MultiPaxosSettings): MultiPaxosOptions => {
  const whole = check.merged(given, DEFAULTS);
  if (whole.election.least < 3 * whole.heartbeat)
    refuse(`election.least is ${whole.election.least} ms; it must be at least three heartbeats, ${3 * whole.heartbeat} ms`);
  if (whole.logBytes < 4 * whole.snapshot.bytes)
    refuse(
      `logBytes is ${whole.logBytes}; it must be at least four times snapshot.bytes, ${4 * whole.snapshot.bytes}, or the log fills up before a snapshot lets it be truncated`,
    );
  if (whole.format > NEWEST_FORMAT) refuse(`format is ${whole.format}; this version of Synod knows formats 1 to ${NEWEST_FORMAT}`);
  if (whole.keep > MOST_KEPT) refuse(`keep is ${whole.keep}; at most ${MOST_KEPT} bytes are allowed, since each snapshot holds them`);
  check.ordered(whole.election, 'election');
  if (whole.reads === 'lease' && !(leaseTime(whole) > whole.heartbeat))
    refuse(
      `clockDrift is ${whole.clockDrift}; it must be so far below 1 that a lease, which ends after ${whole.election.least} ms by any clock, outlasts a heartbeat, ${whole.heartbeat} ms`,
    );
  return whole;
};

/**
 * How long after it asked for it a leader may count on a lease, ms of its own clock: then `election.least` has not passed by any clock that
 * drifts no more than `clockDrift`. (`RULES.md` §4.3 c)
 */
export const leaseTime = ({ election, clockDrift }: Pick<MultiPaxosOptions, 'election' | 'clockDrift'>): number =>
  (election.least * (1 - clockDrift)) / (1 + clockDrift);

/** No size is reduced below this: a node that does not start is better than one that starts and refuses every command. */
const MIN_FITTED = 1024;

/**
 * The options for a transport that carries frames of `maxFrameBytes`. Sizes that were not set are reduced to fit. Throws
 * `ConfigurationError` (`BAD_OPTION`) if one that was set does not fit.
 */
export const fitted = (options: MultiPaxosOptions, settings: MultiPaxosSettings, maxFrameBytes: number): MultiPaxosOptions => {
  const room = maxFrameBytes - ENVELOPE_BYTES;
  const {
    batchBytes,
    commandBytes = Math.min(options.commandBytes, Math.max(MIN_FITTED, room - batchBytes)),
    resultBytes = Math.min(options.resultBytes, Math.max(MIN_FITTED, room)),
  } = { batchBytes: options.batchBytes, ...settings };
  const largest = Math.max(commandBytes + batchBytes, resultBytes) + ENVELOPE_BYTES;
  if (largest > maxFrameBytes)
    refuse(
      `commandBytes ${commandBytes}, batchBytes ${batchBytes} and resultBytes ${resultBytes} make messages of up to ${largest} bytes, but the transport carries ${maxFrameBytes}; lower them, or give the transport a larger maxFrameBytes`,
    );
  return { ...options, commandBytes, resultBytes };
};
