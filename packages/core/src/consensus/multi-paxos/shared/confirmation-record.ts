import type { ActorContext } from '../../../actor/actor.js';
import type { Effects } from '../../../actor/effect.js';
import { flag, index, structure } from '../../../encoding/field-codecs.js';
import { type ChecksumAt, checksumAt, NO_CHECKSUM } from '../../../replication/divergence/checksum-chain.js';
import { recordOf, recordsIn } from '../../storage-records.js';
import type { MultiPaxosMessage } from '../messages.js';

/** The first byte of the record, which distinguishes it from the role's other auxiliary (`setAside`) storage records. */
const CONFIRMATION_RECORD_TAG = 9;

export type ConfirmationFields = Pick<ConfirmationRecord, 'sequence' | 'promised' | 'round' | 'vote' | 'confirmed' | 'isOutvoted'>;

const recordField = structure<ConfirmationFields>({
  sequence: index,
  promised: index,
  round: index,
  vote: checksumAt,
  confirmed: checksumAt,
  isOutvoted: flag,
});

/** Returns the newest record among a role's auxiliary ones. Throws `MalformedError`. */
export const confirmationIn = (aside: Iterable<Uint8Array> | undefined): ConfirmationFields | undefined =>
  recordsIn(aside, CONFIRMATION_RECORD_TAG, recordField).reduce<ConfirmationFields | undefined>(
    (newest, fields) => (fields.sequence > (newest?.sequence ?? 0) ? fields : newest),
    undefined,
  );

/**
 * What a replica or witness has reported about its writes. It outlives a kill without a sync, and a power cut from the next log write
 * on. See `ConfirmationReport` for the fields.
 */
export class ConfirmationRecord {
  /** Counts the writes, because recovery may find the newest record in either of two places. */
  sequence = 0;
  promised = 0;
  round = 0;
  vote = NO_CHECKSUM;
  confirmed = NO_CHECKSUM;
  /** True if `confirmed` is a claim that contradicts the saved state. Only a restore reads it, so it is written with the next change. */
  isOutvoted = false;
  #isChanged = false;

  /** Throws `MalformedError`. */
  constructor(
    context: Pick<ActorContext, 'recovered'>,
    private readonly effects: Effects<MultiPaxosMessage>,
  ) {
    Object.assign(this, confirmationIn(context.recovered.aside));
  }

  promise(round: number): void {
    if (round > this.promised) [this.promised, this.#isChanged] = [round, true];
  }

  /** Starts a round, in which the earlier votes do not count. */
  enter(round: number, confirmed: ChecksumAt): void {
    this.promise(round);
    [this.round, this.vote, this.confirmed, this.#isChanged] = [round, NO_CHECKSUM, confirmed, true];
  }

  setVote(vote: ChecksumAt): void {
    this.#isChanged ||= vote !== this.vote;
    this.vote = vote;
  }

  setConfirmed(confirmed: ChecksumAt): void {
    this.#isChanged ||= confirmed !== this.confirmed;
    this.confirmed = confirmed;
  }

  /** Call before sending any message that relies on the changes. */
  write(): void {
    if (!this.#isChanged) return;
    this.#isChanged = false;
    this.sequence++;
    this.effects.setAsideUnsynced(recordOf(CONFIRMATION_RECORD_TAG, recordField, this));
  }

  /** Writes an existing record again, because no checkpoint replaces its unsynced copy, which may be encrypted with a retired key. */
  rewrite(): void {
    this.#isChanged ||= this.sequence > 0;
    this.write();
  }

  /** The storage records that must be kept when `clearAside` deletes the others. */
  get retained(): readonly Uint8Array[] {
    return this.sequence === 0 ? [] : [recordOf(CONFIRMATION_RECORD_TAG, recordField, this)];
  }
}
