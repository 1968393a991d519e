import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Membership } from '../../../replication/log/membership.js';
import { NOT_ADMITTED, type VoterAdmission } from '../../enrolment/voter-admission.js';
import type { InheritedMembership } from '../../membership/inherited-membership.js';
import { eraOfPhase } from '../../membership/reconfiguration-phase-numbering.js';
import { type EraEligibility, VotingEligibility } from '../../membership/voting-eligibility.js';
import type { RegisterEvent } from '../events.js';
import type { RegisterMessage } from '../messages.js';
import { type AcceptorState, headRecord, type KnownMembers, membersRecord, type Register, storeMembers } from './acceptor-log.js';

/**
 * Tracks the ballots at which a register acceptor may respond, for all keys, across membership changes. Every update is durable before the
 * next response.
 */
export class BallotEligibility {
  readonly #eligibility: VotingEligibility;

  /**
   * `onKeysRemoved` is called with the keys that the acceptor discards after a membership change, because their votes are too old to count.
   */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    readonly members: InheritedMembership,
    private readonly state: AcceptorState,
    private readonly admission: () => VoterAdmission,
    private readonly onKeysRemoved: (old: readonly [string, Register][]) => void,
  ) {
    this.#eligibility = new VotingEligibility(context, members, admission, () => state.admission.formed);
  }

  /**
   * The object that decides in which membership configurations this acceptor may vote. The check for lost disks (`VoterAdmission`) uses it too.
   */
  get eligibility(): VotingEligibility {
    return this.#eligibility;
  }

  /** Restores the group's membership from the acceptor's durable state after a restart. */
  recover(): void {
    if (this.state.members !== undefined) this.#eligibility.learn(this.state.members.membership);
  }

  /** The earliest term (reconfiguration phase) whose ballots the acceptor still answers. */
  get minTerm(): number {
    return this.state.members?.least ?? 0;
  }

  /** The id of the acceptor's data directory (its generation), if it joined after the cluster was formed. */
  get generation(): string | undefined {
    return this.#eligibility.by;
  }

  /** Records a membership. Returns true if it is new. */
  learnMembership(membership: Membership): boolean {
    const previousGeneration = this.generation;
    if (!this.#eligibility.learn(membership)) return false;
    if (previousGeneration === undefined && this.generation !== undefined) {
      // This acceptor has just joined, so other nodes now trust its records of which data each node runs on. Clear the earlier records,
      // which may describe stale copies that the members had refused.
      this.state.admission.enrolled.clear();
      this.effects.persist(headRecord(this.state));
    }
    this.#persist(Math.max(this.minTerm, this.members.settled));
    return true;
  }

  /** Sends the current membership to a proposer that is still in a term (reconfiguration phase) that has ended. */
  sendMembership(proposer: Address): void {
    const { membership } = this.state.members as KnownMembers;
    this.effects.send(proposer, { kind: 'members', membership });
  }

  /** Durably stops responding to the ballots of all terms (reconfiguration phases) before `term`. */
  sealEarlierTerms(term: number): void {
    if (term > this.minTerm) this.#persist(term);
  }

  /**
   * Returns why the acceptor may not answer a ballot of the reconfiguration phase `term`, or undefined if it may. `counts` is the right
   * that the answer needs: to vote, or only to promise.
   */
  refusalReason(term: number, counts: Extract<EraEligibility, 'may vote' | 'may promise'>): string | undefined {
    const eligibility = this.#eligibility.eligibilityAt(eraOfPhase(term));
    if (eligibility === 'may vote' || eligibility === counts) return undefined;
    return eligibility === 'not admitted' ? NOT_ADMITTED : eligibility;
  }

  #persist(minTerm: number): void {
    if (this.context.tracing && minTerm > this.minTerm) this.effects.trace({ event: 'end', term: minTerm } satisfies RegisterEvent);
    const members = { membership: this.members.membership, least: minTerm };
    this.onKeysRemoved(storeMembers(this.state, members));
    this.effects.persist(membersRecord(members));
  }
}
