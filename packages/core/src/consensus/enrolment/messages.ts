import { ascii, flag, index, message, newForm, orNone, structure, u32, withLater } from '../../encoding/field-codecs.js';
import type { WireMessages } from '../../encoding/message-codec.js';
import { type DataEpoch, type DataEpochs, epochField, epochsField } from './data-epochs.js';

/**
 * The messages by which nodes register their data directories with the acceptors before they vote or lead. All protocols that have a role
 * named `acceptor` share them.
 */

/**
 * Asks an acceptor to record which data the sender runs on: its data directory id (generation) and, if the sender is an acceptor, its last
 * `DataEpoch`. Acceptors and roles that own ballots send it, so that a lost or rolled-back disk is detected.
 */
export interface RecordDataDirectory {
  readonly kind: 'enrol';
  readonly generation: string;
  readonly epochs: DataEpochs;
  /** The last slot that the sender's log had as chosen when it started. It requests `chosen`. */
  readonly lastChosen?: number | undefined;
}

/** Identifies the entry that is chosen in a slot. */
export interface ChosenDigest {
  readonly slot: number;
  readonly digest: number;
}

/**
 * Reply to `RecordDataDirectory`: the data directory id (generation) and `DataEpoch` that the acceptor has on record for the requester. If they conflict
 * with the requester's own, its data was lost or is a stale copy.
 */
export interface DataDirectoryRecorded {
  readonly kind: 'enrolled';
  readonly generation: string;
  readonly recorded: DataEpoch;
  /**
   * True if the replying acceptor is an established voter with its current data directory, so it may hold registrations that others lack.
   */
  readonly formed: boolean;
  /**
   * True if the replying acceptor may vote in its current run. It then does not run on a stale backup, so its record of the requester will
   * last.
   */
  readonly admitted: boolean;
  /**
   * The slot below which the replying acceptor has truncated its log, if it has. Sent only to a node that may be new, which starts its log
   * there.
   */
  readonly settled?: number | undefined;
  /**
   * The id of the sender's data directory (its generation), if it joined after bootstrap. It distinguishes the sender from an earlier node
   * of the same name.
   */
  readonly by?: string | undefined;
  /** The number of membership changes that the sender knows of. Undefined if there were none. */
  readonly changes?: number | undefined;
  /** The sender's last chosen entry at or below the request's `lastChosen`. */
  readonly chosen?: ChosenDigest | undefined;
}

/** Local timer: resend `RecordDataDirectory` to the acceptors that have not replied. */
export interface RecordDataDirectoryRetryTimer {
  readonly kind: 'synod:recordDataDirectoryRetryTimer';
}

/**
 * Local timer: start a new epoch (a period of the data's history), so that a backup without the recent promises and votes can be detected.
 */
export interface NextDataEpochTimer {
  readonly kind: 'epochTimer';
}

/** The messages and timers by which an acceptor determines which nodes may vote, including itself. */
export type AdmissionMessage = RecordDataDirectory | DataDirectoryRecorded | RecordDataDirectoryRetryTimer | NextDataEpochTimer;

/** Codecs of the messages by which a node registers its data directory with the acceptors, to get the right to vote or lead. */
export const enrolWire: WireMessages<RecordDataDirectory | DataDirectoryRecorded> = {
  enrol: withLater<Omit<RecordDataDirectory, 'lastChosen'>, Pick<RecordDataDirectory, 'lastChosen'>>(
    message('enrol', { generation: ascii, epochs: epochsField }),
    { lastChosen: index },
  ),
  enrolled: message<Omit<DataDirectoryRecorded, 'settled' | 'by' | 'changes' | 'chosen'>>('enrolled', {
    generation: ascii,
    recorded: epochField,
    formed: flag,
    admitted: flag,
  }),
};

/**
 * Codec for the extended registration reply (`DataDirectoryRecorded`), which an acceptor sends once its log is truncated or the membership has changed.
 */
export const settledWire = {
  enrolled: newForm(
    withLater<Omit<DataDirectoryRecorded, 'chosen'>, Pick<DataDirectoryRecorded, 'chosen'>>(
      message('enrolled', {
        generation: ascii,
        recorded: epochField,
        formed: flag,
        admitted: flag,
        settled: orNone(index),
        by: orNone(ascii),
        changes: orNone(index),
      }),
      { chosen: structure<ChosenDigest>({ slot: index, digest: u32 }) },
    ),
    'settled',
    'by',
    'changes',
    'chosen',
  ),
};
