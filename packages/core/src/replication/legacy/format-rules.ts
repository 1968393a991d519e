import { EXACT_FORMAT, NEWEST_FORMAT, THROWN_RESULT_FORMAT, TRACKED_FORMAT } from '../log/entry.js';

/** The ways in which execution differs between log formats. All are true in the newest format. */
export interface FormatRules {
  /** From format 7: the state equals what a snapshot of it would restore, so states can be compared through snapshots. */
  readonly hasExactSnapshots: boolean;
  /** From format 8: the writes to a replicated value are tracked in an undo log. */
  readonly tracksWrites: boolean;
  /** From format 8: the entries of a deposed leader do not advance log time. */
  readonly ignoresSupersededTime: boolean;
  /** From format 10: a command's error is its result. */
  readonly throwsAreResults: boolean;
  /** From format 10: replicas compare their writes too, and settle a difference by hashing their states at a slot that the log marks. */
  readonly comparesWrites: boolean;
  /** From format 10: a new log records the initial state of a value, and a snapshot can be restored without `initial`. */
  readonly recordsInitialState: boolean;
  /** From format 10: `v8.serialize` refuses a `Map` or `Set` that has uncommitted deletions, instead of returning its old contents. */
  readonly marksPendingChanges: boolean;
  /** From format 10: the digest of a write covers the path to the written object. */
  readonly digestsPaths: boolean;
}

const rulesAt = (format: number): FormatRules => ({
  hasExactSnapshots: format >= EXACT_FORMAT,
  tracksWrites: format >= TRACKED_FORMAT,
  ignoresSupersededTime: format >= TRACKED_FORMAT,
  throwsAreResults: format >= THROWN_RESULT_FORMAT,
  comparesWrites: format >= THROWN_RESULT_FORMAT,
  recordsInitialState: format >= THROWN_RESULT_FORMAT,
  marksPendingChanges: format >= THROWN_RESULT_FORMAT,
  digestsPaths: format >= THROWN_RESULT_FORMAT,
});

const RULES = Array.from({ length: NEWEST_FORMAT + 1 }, (_, format) => rulesAt(format));

/** Returns the execution rules of a log format. Code outside `legacy/` asks this function instead of comparing formats. */
export const rulesOfFormat = (format: number): FormatRules => RULES[format] ?? rulesAt(format);

/** The formats whose rules a value follows under a protocol without log formats, before and after its upgrade. */
export const FORMATLESS = { before: EXACT_FORMAT, upgraded: TRACKED_FORMAT } as const;
