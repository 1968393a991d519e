import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Membership } from '../../../replication/log/membership.js';
import type { Ballot, Step } from '../../ballot.js';
import { type CheckpointDurable, EagerCheckpointer } from '../../eager-checkpointer.js';
import type { AdmissionMessage } from '../../enrolment/messages.js';
import { type AdmittedAmong, NOT_ADMITTED, VoterAdmission } from '../../enrolment/voter-admission.js';
import type { MembershipUpdate } from '../../membership/dependent-groups.js';
import type { InheritedMembership } from '../../membership/inherited-membership.js';
import { eraOfPhase, isPlausible } from '../../membership/reconfiguration-phase-numbering.js';
import { VotingEligibility } from '../../membership/voting-eligibility.js';
import type {
  Accept,
  Accepted,
  LastVoteRequest,
  Nack,
  Prepare,
  Promise1b,
  PromisedBallotRequest,
  PromisedBallotResponse,
} from '../messages.js';
import { type AcceptorState, acceptorCheckpoint, membersRecord, recoverAcceptor } from './acceptor-log.js';
import { type AcceptorHooks, AcceptorRules } from './acceptor-rules.js';

/**
 * The acceptor rules combined with persistence and voting eligibility. The acceptor recovers its state from earlier incarnations, votes
 * only if its data is intact and it is a member, and reports when it is not eligible.
 */
export class DurableVoter implements AcceptorHooks {
  readonly admission: VoterAdmission;
  readonly #rules: AcceptorRules;
  readonly #state: AcceptorState;
  readonly #checkpointer: EagerCheckpointer;
  readonly #eligibility: VotingEligibility | undefined;

  /**
   * `retry` is the resend interval in ms of `VoterAdmission`, which decides whether this acceptor may vote. `members` is given if the membership
   * can change. Throws the errors of `VoterAdmission` and `recoverAcceptor`.
   */
  constructor(
    context: ActorContext,
    private readonly effects: Effects<Promise1b | Accepted | Nack | PromisedBallotResponse | CheckpointDurable | AdmissionMessage>,
    among: AdmittedAmong,
    retry: number,
    private readonly members?: InheritedMembership,
  ) {
    this.#state = recoverAcceptor(context.recovered);
    this.#rules = new AcceptorRules(context, effects, this.#state, this);
    this.#checkpointer = new EagerCheckpointer(effects, () => acceptorCheckpoint(this.#state));
    const { admission } = this.#state;
    this.#eligibility =
      members &&
      new VotingEligibility(
        context,
        members,
        () => this.admission,
        () => admission.formed,
      );
    this.admission = new VoterAdmission(context, effects, among, retry, admission, this.#checkpointer, undefined, this.#eligibility);
    if (this.#state.members !== undefined) this.#eligibility?.learn(this.#state.members);
  }

  get state(): Readonly<AcceptorState> {
    return this.#state;
  }

  prepare(message: Prepare, proposer: Address): void {
    this.#rules.prepare(message, proposer);
  }

  accept(message: Accept, proposer: Address): boolean {
    return this.#rules.accept(message, proposer);
  }

  reportLastVote(request: LastVoteRequest, learner: Address): void {
    this.#rules.reportLastVote(request, learner);
  }

  reportPromise(request: PromisedBallotRequest, proposer: Address): void {
    const reason = this.#termRefusalReason(request.term ?? 0, 'may promise', proposer);
    if (reason === undefined) this.#rules.reportPromise(request, proposer);
    else this.ignore('probe', reason);
  }

  promise(message: string, ballot: Ballot, proposer: Address): boolean {
    return this.#rules.promise(message, ballot, proposer);
  }

  vote(at: Step, value: Uint8Array): void {
    this.#rules.vote(at, value);
  }

  ignore(message: string, reason: string): void {
    this.#rules.ignore(message, reason);
  }

  updateGauges(): void {
    this.#rules.updateGauges();
  }

  checkpointed(): void {
    this.#checkpointer.checkpointed();
  }

  /** Applies and persists a membership update from the group that decides the membership. */
  learn(membership: Membership): void {
    const previousGeneration = this.#eligibility?.by;
    if (this.#eligibility?.learn(membership) !== true) return;
    this.#state.members = membership;
    const hasJustJoined = previousGeneration === undefined && this.#eligibility.by !== undefined;
    // When this acceptor first becomes a member, drop the data directory registrations that it collected before. Other nodes will now trust
    // its registrations, and the earlier ones may describe stale backups that the members had rejected.
    if (hasJustJoined) this.#state.admission.enrolled.clear();
    // Persist the new membership. If registrations were just dropped, write the whole state as one record, so that a restart cannot recover
    // the membership together with the old registrations.
    this.effects.persist(hasJustJoined ? acceptorCheckpoint(this.#state) : membersRecord(membership));
    this.#checkpointer.persisted();
  }

  // ── `AcceptorHooks` ──────────────────────────────────────────────────────────────────────────────────────────────────

  get by(): string | undefined {
    return this.#eligibility?.by;
  }

  used(): void {
    this.admission.onPromiseOrVote();
    this.#checkpointer.persisted();
  }

  refuses(ballot: Ballot, counts: 'may vote' | 'may promise', proposer: Address): string | undefined {
    const term = this.members?.termOf(ballot) ?? 0;
    const reason = this.#termRefusalReason(term, counts, proposer);
    if (reason !== undefined) return reason;
    return isPlausible(ballot, this.#state.promised.round, term) ? undefined : 'an implausible leap of rounds';
  }

  /**
   * Returns the reason why this acceptor does not answer ballots of this term (reconfiguration phase), if any. If the term has ended, also
   * sends the proposer the current membership.
   */
  #termRefusalReason(term: number, counts: 'may vote' | 'may promise', proposer: Address): string | undefined {
    if (this.members === undefined || this.#eligibility === undefined) return this.admission.mayVote ? undefined : NOT_ADMITTED;
    const { membership, settled } = this.members;
    if (term < settled) (this.effects as Effects as Effects<MembershipUpdate>).send(proposer, { kind: 'members', membership });
    if (this.members.in(term) === undefined) return 'a ballot of a term that is not known here';
    const eligibility = this.#eligibility.eligibilityAt(eraOfPhase(term));
    if (eligibility === 'may vote' || eligibility === counts) return undefined;
    return eligibility === 'not admitted' ? NOT_ADMITTED : eligibility;
  }
}
