import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Membership } from '../../../replication/log/membership.js';
import { type Admission, NOT_ADMITTED } from '../../enrolment/admission.js';
import { eraOfPhase } from '../../membership/config-phase.js';
import type { PhaseMembers } from '../../membership/phase-members.js';
import { type EraEligibility, VotingEligibility } from '../../membership/voting-eligibility.js';
import type { RegisterEvent } from '../events.js';
import type { RegisterMessage } from '../messages.js';
import { type AcceptorState, headRecord, type KnownMembers, membersRecord, type Register, storeMembers } from './acceptor-log.js';

/**
 * Tracks the ballots at which a register acceptor may respond, for all keys, across membership changes. Every update is durable before the
 * next response.
 */
export class BallotEligibility {
  readonly #rights: VotingEligibility;

  /** `removed` is called with the keys whose votes no longer count. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    readonly members: PhaseMembers,
    private readonly state: AcceptorState,
    private readonly admission: () => Admission,
    private readonly removed: (old: readonly [string, Register][]) => void,
  ) {
    this.#rights = new VotingEligibility(context, members, admission, () => state.admission.formed);
  }

  /** The acceptor's voting eligibility, as needed by admission. */
  get rights(): VotingEligibility {
    return this.#rights;
  }

  /** Restores the membership that the previous incarnation knew. */
  recover(): void {
    if (this.state.members !== undefined) this.#rights.learn(this.state.members.membership);
  }

  /** The earliest term in which the acceptor still responds. */
  get least(): number {
    return this.state.members?.least ?? 0;
  }

  /** The acceptor's generation, if it joined after the cluster was formed. */
  get by(): string | undefined {
    return this.#rights.by;
  }

  /** Records a membership. Returns true if it is new. */
  learn(membership: Membership): boolean {
    const was = this.by;
    if (!this.#rights.learn(membership)) return false;
    if (was === undefined && this.by !== undefined) {
      // Other nodes trust this acceptor's enrolment records from now on. Clear the earlier ones, which may describe old copies that the
      // members had refused.
      this.state.admission.enrolled.clear();
      this.effects.persist(headRecord(this.state));
    }
    this.#keep(Math.max(this.least, this.members.settled));
    return true;
  }

  /** Sends the membership to a proposer whose term has ended. */
  tell(proposer: Address): void {
    const { membership } = this.state.members as KnownMembers;
    this.effects.send(proposer, { kind: 'members', membership });
  }

  /** Stops responding at the ballots of all terms before `term`. */
  seal(term: number): void {
    if (term > this.least) this.#keep(term);
  }

  /**
   * Returns the reason why the acceptor may not respond in `term`, if there is one. `counts` specifies whether the response would count as
   * a vote or only as a promise.
   */
  obstacle(term: number, counts: Extract<EraEligibility, 'may vote' | 'may promise'>): string | undefined {
    const right = this.#rights.at(eraOfPhase(term));
    if (right === 'may vote' || right === counts) return undefined;
    return right === 'not admitted' ? NOT_ADMITTED : right;
  }

  #keep(least: number): void {
    if (this.context.tracing && least > this.least) this.effects.trace({ event: 'end', term: least } satisfies RegisterEvent);
    const members = { membership: this.members.membership, least };
    this.removed(storeMembers(this.state, members));
    this.effects.persist(membersRecord(members));
  }
}
