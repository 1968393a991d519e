import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Role } from '../../../actor/role.js';
import { NO_CHECKSUM } from '../../../replication/divergence/checksum-chain.js';
import type { WitnessRequest } from '../messages/confirmation.js';
import { Kind } from '../messages/kinds.js';
import type { MultiPaxosMessage } from '../messages.js';
import { ConfirmationRecord } from '../shared/confirmation-record.js';
import { ReplicaProbes } from '../shared/replica-probes.js';

/** Number of records after which the older ones are deleted from the storage, even without a checkpoint of the acceptor. */
const RECORDS_PER_COMPACTION = 4096;

/**
 * The acceptor's part in confirming writes, on a node without a replica. It cannot compute a checksum, so it votes for that of a replica,
 * and afterwards only for checksums that continue it. (`RULES.md` §4.13, rule 7)
 */
export class Witness implements Role<WitnessRequest> {
  readonly #record: ConfirmationRecord;

  constructor(
    context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
  ) {
    this.#record = new ConfirmationRecord(context, effects);
    context.shared?.(ReplicaProbes).compactWitness.set(context.self, () => this.#compact());
  }

  /** Follows each checkpoint of the acceptor. The storage could otherwise delete no part of its log after the witness's oldest record. */
  #compact(): void {
    const record = this.#record;
    if (record.sequence === 0) return;
    record.rewrite();
    this.effects.clearAside({ [Symbol.iterator]: () => record.retained.values() });
  }

  [Kind.witnessRequest](request: WitnessRequest, learner: Address): void {
    const record = this.#record;
    if (request.vote !== undefined && this.#accepts(request)) {
      if (request.round > record.round) record.enter(request.round, NO_CHECKSUM);
      record.setVote(request.vote);
      record.setConfirmed(request.isDecisive ? request.vote : NO_CHECKSUM);
      record.write();
      if (record.sequence % RECORDS_PER_COMPACTION === 0) this.#compact();
    }
    const { promised, round, vote, confirmed } = record;
    const report = { standing: 'witness', promised, round, votes: [vote], confirmed, wants: 'nothing', evidence: undefined } as const;
    this.effects.send(learner, { kind: Kind.confirmationReport, ...report });
  }

  #accepts({ round, vote = NO_CHECKSUM, confirmedEnd, base }: WitnessRequest): boolean {
    const { round: heldRound, vote: held } = this.#record;
    // Spec rule "witness: the vote extends or supersedes the one that it holds"
    if (round !== heldRound) return round > heldRound;
    return vote.next > held.next && (confirmedEnd >= held.next || (base.next === held.next && base.checksum === held.checksum));
  }
}
