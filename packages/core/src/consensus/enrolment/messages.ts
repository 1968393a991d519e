import { ascii, flag, index, message, newForm, orNone } from '../../encoding/fields.js';
import type { WireMessages } from '../../encoding/message-codec.js';
import { type DataEpoch, type DataEpochs, epochField, epochsField } from './data-epochs.js';

/** The messages that decide which nodes may vote and lead. They are shared by all protocols whose acceptors have the role `acceptor`. */

/**
 * Asks an acceptor to record the sender's generation and, if the sender is an acceptor, its last epoch. Sent by acceptors and by roles that
 * own ballots.
 */
export interface Enrol {
  readonly kind: 'enrol';
  readonly generation: string;
  readonly epochs: DataEpochs;
}

/**
 * Reply to `Enrol`: the acceptor's record for the requesting node. It holds the requester's generation and last epoch, or different ones
 * that the request may not overwrite.
 */
export interface Enrolled {
  readonly kind: 'enrolled';
  readonly generation: string;
  readonly recorded: DataEpoch;
  /** True if the sender's current data was formed, so it may have records that others lack. */
  readonly formed: boolean;
  /** True if the sender may vote. Its data is then not a stale copy, whose records would be lost when it is replaced. */
  readonly admitted: boolean;
  /** The slot below which everything is chosen and truncated, if there is one. Sent only to a node that may be new. */
  readonly settled?: number | undefined;
  /** The sender's generation, if it joined after the cluster was formed. */
  readonly by?: string | undefined;
  /** The number of membership changes that the sender knows of. Undefined if there were none. */
  readonly changes?: number | undefined;
}

/** Local timer: resend `Enrol` to the acceptors that have not replied. */
export interface EnrolTimer {
  readonly kind: 'enrolTimer';
}

/** Local timer: start a new epoch, because the current one has promises or votes. */
export interface EpochTimer {
  readonly kind: 'epochTimer';
}

/** The enrolment messages that an acceptor handles. */
export type AdmissionMessage = Enrol | Enrolled | EnrolTimer | EpochTimer;

/** The codecs of the messages by which a node enrols. */
export const enrolWire: WireMessages<Enrol | Enrolled> = {
  enrol: message<Enrol>('enrol', { generation: ascii, epochs: epochsField }),
  enrolled: message<Omit<Enrolled, 'settled' | 'by' | 'changes'>>('enrolled', {
    generation: ascii,
    recorded: epochField,
    formed: flag,
    admitted: flag,
  }),
};

/**
 * Codec for the newer form of `Enrolled`, sent by an acceptor whose log does not start at slot 0, or whose cluster has been reconfigured.
 */
export const settledWire = {
  enrolled: newForm(
    message<Enrolled>('enrolled', {
      generation: ascii,
      recorded: epochField,
      formed: flag,
      admitted: flag,
      settled: orNone(index),
      by: orNone(ascii),
      changes: orNone(index),
    }),
    'settled',
    'by',
    'changes',
  ),
};
