import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Membership } from '../../../replication/log/membership.js';
import { type Admission, NOT_ADMITTED } from '../../enrolment/admission.js';
import { EraRights, type Right } from '../../membership/rights.js';
import { eraOfTerm } from '../../membership/term.js';
import type { TermMembers } from '../../membership/term-members.js';
import type { RegisterEvent } from '../events.js';
import type { RegisterMessage } from '../messages.js';
import { type AcceptorState, headRecord, type KnownMembers, keepMembers, membersRecord, type Register } from './acceptor-log.js';

/**
 * Tracks the ballots at which a register acceptor may respond, for all keys, across membership changes. Every update is durable before the
 * next response.
 */
export class Standing {
  readonly #rights: EraRights;

  /** `removed` is called with the keys whose votes no longer count. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    readonly members: TermMembers,
    private readonly state: AcceptorState,
    private readonly admission: () => Admission,
    private readonly removed: (old: readonly [string, Register][]) => void,
  ) {
    this.#rights = new EraRights(context, members, admission, () => state.admission.formed);
  }

  /** The acceptor's voting eligibility, as needed by admission. */
  get rights(): EraRights {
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
  obstacle(term: number, counts: Extract<Right, 'may vote' | 'may promise'>): string | undefined {
    const right = this.#rights.at(eraOfTerm(term));
    if (right === 'may vote' || right === counts) return undefined;
    return right === 'not admitted' ? NOT_ADMITTED : right;
  }

  #keep(least: number): void {
    if (this.context.tracing && least > this.least) this.effects.trace({ event: 'end', term: least } satisfies RegisterEvent);
    const members = { membership: this.members.membership, least };
    this.removed(keepMembers(this.state, members));
    this.effects.persist(membersRecord(members));
  }
}
