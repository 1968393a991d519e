import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { assertionFailed } from '../../../assertion.js';
import { sameBytes } from '../../../encoding/byte-reader-writer.js';
import type { RegisterAcceptorGauges } from '../../../status/built-in-gauges.js';
import { type Ballot, compareBallots, formatBallot, NO_BALLOT, sameBallot } from '../../ballot.js';
import { type Admitting, NOT_ADMITTED, VoterAdmission } from '../../enrolment/voter-admission.js';
import type { MembershipUpdate } from '../../membership/dependent-groups.js';
import { InheritedMembership } from '../../membership/inherited-membership.js';
import { baseRoundOfPhase, eraOfPhase, isPlausible } from '../../membership/reconfiguration-phase-numbering.js';
import { type EraEligibility, VotingEligibility } from '../../membership/voting-eligibility.js';
import type { RegisterEvent } from '../events.js';
import type { Accept, AcceptorMessage, EraseTombstone, HighestRoundRequest, ListKeys, Prepare, RegisterMessage } from '../messages.js';
import type { RegisterOptions } from '../options.js';
import type { Placement } from '../placement.js';
import {
  type AcceptorState,
  acceptorCheckpoint,
  bytesOf,
  erase,
  eraseRecord,
  headRecord,
  type KnownMembers,
  membersRecord,
  type Register,
  recoverAcceptor,
  registerOf,
  registerRecord,
  storeMembers,
  storeRegister,
} from './acceptor-log.js';
import { VotedKeyListing } from './voted-key-listing.js';

/**
 * The CASPaxos acceptor: keeps a promise and a vote for every key. (Rystsov, CASPaxos §2.2; `RULES.md` §2 and §3) The node holds back its
 * responses until these promises and votes are durable.
 */
export class Acceptor implements Admitting<AcceptorMessage> {
  readonly #state: AcceptorState;
  readonly admission: VoterAdmission;
  readonly #members: InheritedMembership;
  /** Decides in which membership configurations this acceptor may vote. Every update is durable before the next response. */
  readonly #eligibility: VotingEligibility;
  readonly #keyList: VotedKeyListing;
  /** Approximate total size in bytes of all keys and their registers. */
  #bytes = 0;
  /** Bytes appended to the node's log since the last checkpoint. */
  #loggedBytes = 0;
  #checkpointing = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    placement: Placement,
    private readonly options: Pick<RegisterOptions, 'retry' | 'checkpointBytes'>,
  ) {
    this.#state = recoverAcceptor(context.recovered);
    this.#members = new InheritedMembership(placement);
    const { admission, members } = this.#state;
    this.#eligibility = new VotingEligibility(
      context,
      this.#members,
      () => this.admission,
      () => admission.formed,
    );
    this.admission = new VoterAdmission(context, effects, placement, options.retry, admission, undefined, undefined, this.#eligibility);
    if (members !== undefined) this.#eligibility.learn(members.membership);
    this.#keyList = new VotedKeyListing(context.random, this.#state);
    for (const [key, register] of this.#state.registers) this.#bytes += bytesOf(key, register);
    this.#loggedBytes = this.#bytes;
  }

  start(): void {
    this.#updateGauges();
  }

  prepare({ key, ballot, nonce, age }: Prepare, proposer: Address): void {
    if (!this.#mayRespond('prepare', key, ballot, nonce, proposer)) return;
    if (this.#rejectIfOutdated('prepare', age, proposer)) return;
    const register = registerOf(this.#state, key);
    if (this.#rejectIfBadBallot('prepare', key, register, ballot, nonce, proposer)) return;
    const { accepted, state } = register;
    if (!sameBallot(ballot, register.promised)) {
      this.#store(key, { promised: ballot, accepted, state });
      if (this.context.tracing) this.effects.trace({ event: 'promise', key, ballot } satisfies RegisterEvent);
    }
    this.effects.send(proposer, { kind: 'promise', key, ballot, nonce, accepted, state, by: this.#eligibility.by });
    this.#checkpointIfDue();
    this.#updateGauges();
  }

  accept({ key, ballot, nonce, age, next, state }: Accept, proposer: Address): void {
    if (!this.#mayRespond('accept', key, ballot, nonce, proposer)) return;
    if (this.#rejectIfOutdated('accept', age, proposer)) return;
    const register = registerOf(this.#state, key);
    if (sameBallot(register.accepted, ballot)) {
      if (!sameBytes(register.state, state))
        return this.#traceIgnored('accept', `a second proposal for ${JSON.stringify(key)} at ballot ${formatBallot(ballot)}`);
      // This acceptor has already voted for this proposal, so repeat the reply. The vote also promised the proposer's next ballot; confirm
      // that promise only if no higher ballot has been promised since.
      const isNextPromised = sameBallot(register.promised, next);
      return this.effects.send(proposer, { kind: 'accepted', key, ballot, nonce, next: isNextPromised ? next : NO_BALLOT });
    }
    if (this.#rejectIfBadBallot('accept', key, register, ballot, nonce, proposer)) return;
    const promised = compareBallots(next, ballot) > 0 ? next : ballot;
    // Copy the state, so that it does not keep the whole frame in memory.
    this.#store(key, { promised, accepted: ballot, state: state.slice() });
    if (this.context.tracing) this.effects.trace({ event: 'vote', key, ballot, next, state } satisfies RegisterEvent);
    this.effects.send(proposer, { kind: 'accepted', key, ballot, nonce, next });
    this.#checkpointIfDue();
    this.#updateGauges();
  }

  /**
   * Answers a starting proposer with the highest promised round, and the min fencing counter (`ProposerFencingCounter`) that its messages
   * must carry. An acceptor that may have lost promises must not respond.
   */
  survey({ nonce, term = 0 }: HighestRoundRequest, proposer: Address): void {
    if (term < this.#minTerm) this.#sendMembership(proposer);
    const obstacle = this.#refusalReason(term, 'may promise');
    if (obstacle !== undefined) return this.#traceIgnored('survey', obstacle);
    const { ages, round } = this.#state;
    this.effects.send(proposer, { kind: 'surveyed', nonce, round, age: ages.get(proposer.node) ?? 0, by: this.#eligibility.by });
  }

  /**
   * Returns a page of this acceptor's keys, so that they can be migrated to new acceptors. From then on it refuses the ballots of earlier
   * terms (reconfiguration phases), so that the migration cannot miss a value chosen in the meantime.
   */
  list({ nonce, term, list, from }: ListKeys, proposer: Address): void {
    const obstacle = this.#refusalReason(term, 'may promise');
    if (obstacle !== undefined) return this.#traceIgnored('list', obstacle);
    if (term > this.#minTerm) this.#persistMembers(term);
    this.effects.send(proposer, { kind: 'listed', nonce, ...this.#keyList.page(term, list, from), by: this.#eligibility.by });
  }

  members({ membership }: MembershipUpdate): void {
    const previousGeneration = this.#eligibility.by;
    if (!this.#eligibility.learn(membership)) return;
    if (previousGeneration === undefined && this.#eligibility.by !== undefined) {
      // This acceptor has just joined, so other nodes now trust its records of which data each node runs on. Clear the earlier records,
      // which may describe stale copies that the members had refused.
      this.#state.admission.enrolled.clear();
      this.effects.persist(headRecord(this.#state));
    }
    this.#persistMembers(Math.max(this.#minTerm, this.#members.settled));
    this.#keyList.clear();
    this.#updateGauges();
  }

  erase({ key, ballot, ages }: EraseTombstone, proposer: Address): void {
    const term = this.#members.termOf(ballot);
    const obstacle = term < this.#minTerm ? 'past' : this.#refusalReason(term, 'may vote');
    if (obstacle !== undefined) return this.#traceIgnored('erase', obstacle);
    const before = this.#state.registers.get(key);
    const gone = erase(this.#state, key, ballot, ages);
    const record = eraseRecord(key, ballot, ages);
    this.#loggedBytes += record.length;
    this.effects.persist(record);
    if (gone && before !== undefined) {
      this.#bytes -= bytesOf(key, before);
      if (this.context.tracing) this.effects.trace({ event: 'erase', key, ballot, ages } satisfies RegisterEvent);
    }
    this.effects.send(proposer, { kind: 'erased', key, ballot, gone });
    this.#checkpointIfDue();
    this.#updateGauges();
  }

  checkpointed(): void {
    this.#checkpointing = false;
    this.#checkpointIfDue();
  }

  /**
   * True if the membership allows the acceptor to respond at this ballot, regardless of the key. If the ballot's term (reconfiguration
   * phase) has ended, sends the proposer the current membership and a nack.
   */
  #mayRespond(message: 'prepare' | 'accept', key: string, ballot: Ballot, nonce: number, proposer: Address): boolean {
    const term = this.#members.termOf(ballot);
    if (term < this.#minTerm) {
      this.#sendMembership(proposer);
      const promised = { round: baseRoundOfPhase(this.#minTerm), node: this.context.self.node };
      this.effects.send(proposer, { kind: 'nack', key, ballot, nonce, promised });
      return false;
    }
    const obstacle = this.#refusalReason(term, message === 'accept' ? 'may vote' : 'may promise');
    if (obstacle === undefined) return true;
    this.#traceIgnored(message, obstacle);
    return false;
  }

  /**
   * Rejects a message whose deletion counter (`age`) shows that its proposer sent it before a key was garbage-collected, since it could
   * bring that key back. Returns true if the message was rejected.
   */
  #rejectIfOutdated(message: string, age: number, proposer: Address): boolean {
    const minAge = this.#state.ages.get(proposer.node) ?? 0;
    if (age >= minAge) return false;
    this.#traceIgnored(message, `of age ${age}, and ${proposer.node} is ${minAge}`);
    this.effects.send(proposer, { kind: 'outdated', age: minAge });
    return true;
  }

  /**
   * True if the ballot is below the promise, in which case the proposer is sent a nack, or so far above it that no correct node can have
   * sent it.
   */
  #rejectIfBadBallot(message: string, key: string, { promised }: Register, ballot: Ballot, nonce: number, proposer: Address): boolean {
    if (!isPlausible(ballot, this.#state.round, this.#members.termOf(ballot))) {
      this.#traceIgnored(message, 'an implausible leap of rounds');
      return true;
    }
    if (compareBallots(ballot, promised) >= 0) return false;
    // The promise for an erased key has no node, but a ballot on the wire needs one. The proposer uses only the round.
    const node = promised.node || this.context.self.node;
    this.effects.send(proposer, { kind: 'nack', key, ballot, nonce, promised: { round: promised.round, node } });
    return true;
  }

  /** The earliest term (reconfiguration phase) whose ballots the acceptor still answers. */
  get #minTerm(): number {
    return this.#state.members?.least ?? 0;
  }

  /** Sends the current membership to a proposer that is still in a term (reconfiguration phase) that has ended. */
  #sendMembership(proposer: Address): void {
    const { membership } = this.#state.members as KnownMembers;
    this.effects.send(proposer, { kind: 'members', membership });
  }

  /**
   * Returns why the acceptor may not answer a ballot of the reconfiguration phase `term`, or undefined if it may. `counts` is the right
   * that the answer needs: to vote, or only to promise.
   */
  #refusalReason(term: number, counts: Extract<EraEligibility, 'may vote' | 'may promise'>): string | undefined {
    const eligibility = this.#eligibility.eligibilityAt(eraOfPhase(term));
    if (eligibility === 'may vote' || eligibility === counts) return undefined;
    return eligibility === 'not admitted' ? NOT_ADMITTED : eligibility;
  }

  /** Durably stops responding to the ballots of all terms before `minTerm`, and discards the keys whose votes are too old to count. */
  #persistMembers(minTerm: number): void {
    if (this.context.tracing && minTerm > this.#minTerm) this.effects.trace({ event: 'end', term: minTerm } satisfies RegisterEvent);
    const members = { membership: this.#members.membership, least: minTerm };
    for (const [key, register] of storeMembers(this.#state, members)) this.#bytes -= bytesOf(key, register);
    this.effects.persist(membersRecord(members));
  }

  #store(key: string, register: Register): void {
    const before = this.#state.registers.get(key);
    if (before !== undefined && compareBallots(register.promised, before.promised) < 0)
      assertionFailed('a promise never decreases', { promised: before.promised, ballot: register.promised });
    if (before !== undefined) this.#bytes -= bytesOf(key, before);
    storeRegister(this.#state, key, register);
    this.#bytes += bytesOf(key, register);
    const record = registerRecord(key, register);
    this.#loggedBytes += record.length;
    this.effects.persist(record);
    this.admission.onPromiseOrVote();
  }

  /** Writes a checkpoint once the log has grown by at least a checkpoint's size, so that the cost stays proportional to the changes. */
  #checkpointIfDue(): void {
    if (this.#checkpointing || this.#loggedBytes < Math.max(this.options.checkpointBytes, this.#bytes)) return;
    this.#checkpointing = true;
    this.#loggedBytes = 0;
    this.effects.checkpoint(acceptorCheckpoint(this.#state), { kind: 'checkpointed' });
  }

  #traceIgnored(message: string, reason: string): void {
    if (this.context.tracing) this.effects.trace({ event: 'ignore', message, reason } satisfies RegisterEvent);
  }

  #updateGauges(): void {
    const gauges: RegisterAcceptorGauges = this.context.gauges;
    gauges.keys = this.#state.registers.size;
    gauges.retainedBytes = this.#bytes;
  }
}
