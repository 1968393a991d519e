import {
  CONFIRMED_FORMAT,
  DRAFT_FORMAT,
  type Entry,
  EXACT_FORMAT,
  isSuperseded,
  SCRIPT_REPLIES_FORMAT,
  THROWN_RESULT_FORMAT,
  TRACKED_FORMAT,
} from './log/entry.js';
import { withLegacyTypes } from './values/legacy-types.js';

/*
 * The ways in which execution differs between log formats. Only this file and `legacy/` compare execution formats. Other code follows the newest
 * rules, and passes through the functions below wherever an older format departs from them.
 */

/** Returns true for the formats that `legacy/` executes. In these, throws need an agreement, and replicas compare no writes and hash no state. */
export const isLegacyFormat = (format: number): boolean => format < THROWN_RESULT_FORMAT;

/** Returns true if a state equals what a snapshot of it would restore. */
const hasExactSnapshots = (format: number): boolean => format >= EXACT_FORMAT;

/** Returns true if a value starts from the state in its log or snapshot, and not from the program's `initial`. */
export const recordsInitialState = (format: number): boolean => !isLegacyFormat(format);

/** Returns true if every release that opens a log in `format` also reads an acceptor's records of its clock's offset. */
export const recordsClockOffsets = (format: number): boolean => format >= EXACT_FORMAT;

/** Returns true if a value is held as a `LegacyState`, without an undo log. */
export const needsLegacyState = (format: number | undefined): boolean => format !== undefined && format < TRACKED_FORMAT;

/** Returns true if values and results follow the rules that log format 12 has added. */
export const followsFormat12 = (format = 1): boolean => format >= SCRIPT_REPLIES_FORMAT;

/** Returns true if one replica runs the commands and migrations of a value that tracks its writes. */
export const hasDrafts = (format = 1): boolean => format >= DRAFT_FORMAT;

/** Returns true if a majority confirms the writes of such a value, because every replica runs its commands. */
export const confirmsValues = (format: number): boolean => format === CONFIRMED_FORMAT;

/** Calls `execute` while the codecs have only the types that a log in `format` may hold. */
export const withTypesOf = <Result>(format: number, execute: () => Result): Result =>
  followsFormat12(format) ? execute() : withLegacyTypes(execute);

/** Call when a value switches to a format. From format 7 on, a `LegacyState` is normalized after commands. */
export const startLegacyRules = (state: { readonly legacy: { track(): void } | undefined }, format: number): void => {
  if (hasExactSnapshots(format)) state.legacy?.track();
};

/** Returns the time to which an entry advances log time. Below format 8, even the entries of a deposed leader do. */
export const logTimeOf = (entry: Entry, ballot: string | undefined, format: number): number =>
  format >= TRACKED_FORMAT && isSuperseded(entry, ballot) ? 0 : entry.time;

/** Returns the digest of writes as replicas compare it. Below format 10, they do not. */
export const comparedWrites = (digest: number | undefined, format = 1): number | undefined => (isLegacyFormat(format) ? undefined : digest);

/**
 * The formats whose rules a value follows under a protocol without log formats, before and after its upgrade. Its `newest` format adds only
 * the globals of `withFormat12Globals`, and `ManagedState.hasFormat12Types`.
 */
export const FORMATLESS = { before: EXACT_FORMAT, upgraded: TRACKED_FORMAT, newest: SCRIPT_REPLIES_FORMAT } as const;
