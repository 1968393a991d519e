import { ApplyError } from '../../../replication/apply-errors.js';
import { type Entry, EntryType } from '../../../replication/log/entry.js';
import type { Replica } from '../../../replication/replica.js';
import type { Mismatch } from './slot-digests.js';

/** Describes a replay mismatch: the slot that `replica` has just replayed, its commands, and whether results or writes differ. */
export const describeMismatch = (replica: Replica, entry: Entry, mismatch: Mismatch): string => {
  const what = entry.type === EntryType.Batch ? replica.describe(entry.payload) : 'a migration, or work that was due at that time';
  const how = mismatch === 'results' ? 'returns different results' : 'changes the state differently';
  return `replaying slot ${replica.next - 1} (${what}) ${how} than when it was first executed`;
};

const CAUSES =
  'Either a command was changed without a new version, or it depends on a clock, on randomness or on something else outside the state';
const ACCEPT = "to accept the difference, set the protocol option changedReplay: 'accept'";
const DOCS = '(docs/upgrade-your-application.md)';

/** Creates the error that stops a node whose replay of its own log diverges. */
export const replayDivergedError = (mismatch: string): ApplyError =>
  new ApplyError(
    'REPLAY_DIFFERS',
    `${mismatch}. ${CAUSES}. This node is stopping, and its log is unchanged. To keep the results that callers received, run the previous program once, wait until it serves calls, and stop it with node.stop(), which writes a snapshot; ${ACCEPT} for one start ${DOCS}`,
  );

/** Creates the error with which `readData` and `restoreNode` reject when the replay diverges. */
export const copyReplayDivergedError = (mismatch: string): ApplyError =>
  new ApplyError(
    'REPLAY_DIFFERS',
    `${mismatch}. ${CAUSES}. Nothing was written. To keep the results that callers received, read or restore this data with the previous program; ${ACCEPT} ${DOCS}`,
  );
