import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Membership } from '../../../replication/log/membership.js';
import type { Ballot, Step } from '../../ballot.js';
import { type Checkpointed, EagerCheckpointer } from '../../eager-checkpointer.js';
import { Admission, type AdmittedAmong, NOT_ADMITTED } from '../../enrolment/admission.js';
import type { AdmissionMessage } from '../../enrolment/messages.js';
import { eraOfPhase, isPlausible } from '../../membership/config-phase.js';
import type { MembershipUpdate } from '../../membership/dependent-groups.js';
import type { PhaseMembers } from '../../membership/phase-members.js';
import { VotingEligibility } from '../../membership/voting-eligibility.js';
import type { Accept, Accepted, Ask, Nack, Prepare, Probe, Probed, Promise1b } from '../messages.js';
import { type AcceptorState, acceptorCheckpoint, membersRecord, recoverAcceptor } from './acceptor-log.js';
import { type AcceptorHooks, AcceptorRules } from './rules.js';

/**
 * The acceptor rules combined with persistence and voting eligibility. The acceptor recovers its state from earlier incarnations, votes
 * only if its data is intact and it is a member, and reports when it is not eligible.
 */
export class Voter implements AcceptorHooks {
  readonly admission: Admission;
  readonly #rules: AcceptorRules;
  readonly #state: AcceptorState;
  readonly #kept: EagerCheckpointer;
  readonly #rights: VotingEligibility | undefined;

  /**
   * `retry` is passed to `Admission`. `members` is given if the membership can change. Throws the errors of `Admission` and
   * `recoverAcceptor`.
   */
  constructor(
    context: ActorContext,
    private readonly effects: Effects<Promise1b | Accepted | Nack | Probed | Checkpointed | AdmissionMessage>,
    among: AdmittedAmong,
    retry: number,
    private readonly members?: PhaseMembers,
  ) {
    this.#state = recoverAcceptor(context.recovered);
    this.#rules = new AcceptorRules(context, effects, this.#state, this);
    this.#kept = new EagerCheckpointer(effects, () => acceptorCheckpoint(this.#state));
    const { admission } = this.#state;
    this.#rights =
      members &&
      new VotingEligibility(
        context,
        members,
        () => this.admission,
        () => admission.formed,
      );
    this.admission = new Admission(context, effects, among, retry, admission, this.#kept, undefined, this.#rights);
    if (this.#state.members !== undefined) this.#rights?.learn(this.#state.members);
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

  ask(question: Ask, learner: Address): void {
    this.#rules.ask(question, learner);
  }

  probe(question: Probe, proposer: Address): void {
    const obstacle = this.#obstacle(question.term ?? 0, 'may promise', proposer);
    if (obstacle === undefined) this.#rules.probe(question, proposer);
    else this.ignore('probe', obstacle);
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

  show(): void {
    this.#rules.show();
  }

  checkpointed(): void {
    this.#kept.checkpointed();
  }

  /** Applies and persists a membership update from the group that decides the membership. */
  learn(membership: Membership): void {
    const was = this.#rights?.by;
    if (this.#rights?.learn(membership) !== true) return;
    this.#state.members = membership;
    const comesIn = was === undefined && this.#rights.by !== undefined;
    // From now on other nodes trust this acceptor's enrolment records. Its earlier records may describe stale copies that the members had
    // rejected, so drop them.
    if (comesIn) this.#state.admission.enrolled.clear();
    // Use a single record, so that a restart cannot recover the new membership together with the dropped enrolment records.
    this.effects.persist(comesIn ? acceptorCheckpoint(this.#state) : membersRecord(membership));
    this.#kept.persisted();
  }

  // ── `AcceptorHooks` hooks ────────────────────────────────────────────────────────────────────────────────────────────────

  get by(): string | undefined {
    return this.#rights?.by;
  }

  used(): void {
    this.admission.used();
    this.#kept.persisted();
  }

  refuses(ballot: Ballot, counts: 'may vote' | 'may promise', proposer: Address): string | undefined {
    const term = this.members?.termOf(ballot) ?? 0;
    const obstacle = this.#obstacle(term, counts, proposer);
    if (obstacle !== undefined) return obstacle;
    return isPlausible(ballot, this.#state.promised.round, term) ? undefined : 'an implausible leap of rounds';
  }

  /** Returns the reason why this acceptor does not answer in `term`, if any. Sends the membership to a proposer whose term has ended. */
  #obstacle(term: number, counts: 'may vote' | 'may promise', proposer: Address): string | undefined {
    if (this.members === undefined || this.#rights === undefined) return this.admission.mayVote ? undefined : NOT_ADMITTED;
    const { membership, settled } = this.members;
    if (term < settled) (this.effects as Effects as Effects<MembershipUpdate>).send(proposer, { kind: 'members', membership });
    if (this.members.in(term) === undefined) return 'a ballot of a term that is not known here';
    const right = this.#rights.at(eraOfPhase(term));
    if (right === 'may vote' || right === counts) return undefined;
    return right === 'not admitted' ? NOT_ADMITTED : right;
  }
}
