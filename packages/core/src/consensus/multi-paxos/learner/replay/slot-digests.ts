import { type Field, flag, index, list, orNone, structure, u32 } from '../../../../encoding/field-codecs.js';
import { ApplyError } from '../../../../replication/apply-errors.js';
import type { SlotDigest } from '../../../../replication/divergence/digest-log.js';
import { DigestSeries } from '../../../../replication/divergence/digest-series.js';
import { type Entry, EntryType } from '../../../../replication/log/entry.js';
import type { Replica } from '../../../../replication/replica.js';
import { REPLAY_ADVICE } from '../../../replay-advice.js';
import { recordOf, recordsIn } from '../../../storage-records.js';

/** The first byte of a digest record, which distinguishes it from the learner's other auxiliary (`setAside`) storage records. */
const DIGEST_RECORD_TAG = 2;
const MIN_DIGEST_BYTES = 22;

/** Every slot writes a digest, so `size` and `write` are handwritten. */
const digestField: Field<SlotDigest> = {
  ...structure<SlotDigest>({ slot: index, results: u32, resultBytes: u32, maxResultBytes: u32, writes: orNone(u32), isPartial: flag }),
  size: ({ writes }) => MIN_DIGEST_BYTES + (writes === undefined ? 0 : 4),
  write(digest, writer) {
    const { writes } = digest;
    writer.f64(digest.slot);
    writer.u32(digest.results);
    writer.u32(digest.resultBytes);
    writer.u32(digest.maxResultBytes);
    writer.u8(writes === undefined ? 0 : 1);
    if (writes !== undefined) writer.u32(writes);
    writer.u8(digest.isPartial ? 1 : 0);
  },
};
const recordField = structure<{ from: number; digests: readonly SlotDigest[] }>({
  from: index,
  digests: list(digestField, MIN_DIGEST_BYTES),
});

/** Encodes a storage record. On recovery, its `digests` replace all those read so far for the slots from `from` on. */
export const digestRecord = (from: number, digests: readonly SlotDigest[]): Uint8Array =>
  recordOf(DIGEST_RECORD_TAG, recordField, { from, digests });

/** The digests of the slots that one node has executed, in slot order. */
export class SlotDigests extends DigestSeries<SlotDigest> {
  /** Loads the digests from a learner's auxiliary storage records. Throws `MalformedError`. */
  constructor(records: Iterable<Uint8Array> | undefined) {
    super();
    for (const { from, digests } of recordsIn(records, DIGEST_RECORD_TAG, recordField)) {
      this.dropFrom(from);
      for (const digest of digests) this.set(digest.slot, digest);
    }
  }

  /**
   * Compares a replayed slot with its first execution, and names the part that differs. `superseded` means that the log cancelled commands
   * after this node had run them, so the recorded digests from this slot on describe a history that no longer exists.
   */
  compare(replayed: SlotDigest): 'unknown' | 'superseded' | 'same' | 'results' | 'writes' {
    const recorded = this.at(replayed.slot);
    if (recorded === undefined) return 'unknown';
    if (recorded.isPartial !== replayed.isPartial) return 'superseded';
    // Oversized results are withheld, and the limit depends on the transport, so under different limits the results must fit both.
    const areComparable =
      recorded.maxResultBytes === replayed.maxResultBytes ||
      Math.max(recorded.resultBytes, replayed.resultBytes) <= Math.min(recorded.maxResultBytes, replayed.maxResultBytes);
    if (recorded.results !== replayed.results && areComparable) return 'results';
    return recorded.writes !== undefined && replayed.writes !== undefined && recorded.writes !== replayed.writes ? 'writes' : 'same';
  }
}

/** Describes a replay mismatch: the slot that `replica` has just replayed, its commands, and whether results or writes differ. */
export const describeMismatch = (replica: Replica, entry: Entry, mismatch: 'results' | 'writes'): string => {
  const what = entry.type === EntryType.Batch ? replica.describe(entry.payload) : 'a migration, or work that was due at that time';
  // In place of its results, a confirmed value has a digest of each command's writes.
  const how =
    mismatch === 'results' && !(replica.chain.isActive && replica.isValue) ? 'returns different results' : 'changes the state differently';
  return `replaying slot ${replica.next - 1} (${what}) ${how} than when it was first executed`;
};

/** Creates the error for a replay that diverges: in a starting `node`, or on a `copy` of its data in `readData` and `restoreNode`. */
export const replayDivergedError = (mismatch: string, where: 'node' | 'copy'): ApplyError => {
  const advice =
    where === 'node'
      ? `${REPLAY_ADVICE}. If no program can repeat those results, restore the cluster from its data directories with that option`
      : "Nothing was written. To keep the results that callers received, read or restore this data with the previous program. Only if those results may change, set the protocol option changedReplay: 'accept', and remove it before you start the nodes (docs/reference/determinism.md)";
  return new ApplyError(
    'REPLAY_DIFFERS',
    `${mismatch}. Either a command was changed without a new version, or it depends on a clock, on randomness or on something else outside the state. ${advice}`,
  );
};

/** Explains a failed replay of copies that has executed an unconfirmed fast vote. */
export const LOST_VOTE_TEXT =
  'This slot or an earlier one was replayed from an unconfirmed fast vote, which may have lost to another command. Use the directory of another node, or restore from those of a majority';

/** Creates the error for a replay of copies that diverges at or after an unconfirmed fast vote. */
export const lostVoteError = (mismatch: string): ApplyError =>
  new ApplyError(
    'REPLAY_DIFFERS',
    `${mismatch}. ${LOST_VOTE_TEXT}. If that fails too, a command may have changed: use the program that the nodes ran (docs/reference/determinism.md). Nothing was written. If no other directory or backup is left, the protocol option changedReplay: 'accept' continues, but can lose acknowledged writes (docs/backup.md)`,
  );
