import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import { assertionFailed } from '../../../assertion.js';
import { sameBytes } from '../../../encoding/bytes.js';
import { type Ballot, compareBallots, formatBallot, NO_BALLOT, sameBallot } from '../../ballot.js';
import { Admission, type Admitting } from '../../enrolment/admission.js';
import { baseRoundOfPhase, isPlausible } from '../../membership/config-phase.js';
import type { MembershipUpdate } from '../../membership/dependent-groups.js';
import { PhaseMembers } from '../../membership/phase-members.js';
import type { RegisterEvent } from '../events.js';
import type { Accept, AcceptorMessage, Erase, List, Prepare, RegisterMessage, Survey } from '../messages.js';
import type { RegisterOptions } from '../options.js';
import type { Placement } from '../placement.js';
import {
  type AcceptorState,
  acceptorCheckpoint,
  bytesOf,
  erase,
  eraseRecord,
  type Register,
  recoverAcceptor,
  registerOf,
  registerRecord,
  storeRegister,
} from './acceptor-log.js';
import { BallotEligibility } from './ballot-eligibility.js';
import { KeyList } from './key-list.js';

/**
 * The CASPaxos acceptor: keeps a promise and a vote for every key. (Rystsov, CASPaxos §2.2; `RULES.md` §2 and §3) The gate ensures that
 * promises and votes are durable before responses are sent.
 */
export class Acceptor implements Admitting<AcceptorMessage> {
  readonly #state: AcceptorState;
  readonly admission: Admission;
  readonly #members: PhaseMembers;
  readonly #ballotEligibility: BallotEligibility;
  readonly #keyList: KeyList;
  /** Total size of all keys in bytes. `#loggedBytes` counts the bytes appended to the node's log since the last checkpoint. */
  #bytes = 0;
  #loggedBytes = 0;
  #checkpointing = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<RegisterMessage>,
    placement: Placement,
    private readonly options: Pick<RegisterOptions, 'retry' | 'checkpointBytes'>,
  ) {
    this.#state = recoverAcceptor(context.recovered);
    this.#members = new PhaseMembers(placement);
    this.#ballotEligibility = new BallotEligibility(
      context,
      effects,
      this.#members,
      this.#state,
      () => this.admission,
      (old) => this.#removed(old),
    );
    const { admission } = this.#state;
    this.admission = new Admission(
      context,
      effects,
      placement,
      options.retry,
      admission,
      undefined,
      undefined,
      this.#ballotEligibility.rights,
    );
    this.#ballotEligibility.recover();
    this.#keyList = new KeyList(context.random, this.#state);
    for (const [key, register] of this.#state.registers) this.#bytes += bytesOf(key, register);
    this.#loggedBytes = this.#bytes;
  }

  start(): void {
    this.#show();
  }

  prepare({ key, ballot, nonce, age }: Prepare, proposer: Address): void {
    if (!this.#answers('prepare', key, ballot, nonce, proposer)) return;
    if (this.#outdated('prepare', age, proposer)) return;
    const register = registerOf(this.#state, key);
    if (this.#refused('prepare', key, register, ballot, nonce, proposer)) return;
    const { accepted, state } = register;
    if (!sameBallot(ballot, register.promised)) {
      this.#keep(key, { promised: ballot, accepted, state });
      if (this.context.tracing) this.effects.trace({ event: 'promise', key, ballot } satisfies RegisterEvent);
    }
    this.effects.send(proposer, { kind: 'promise', key, ballot, nonce, accepted, state, by: this.#ballotEligibility.by });
    this.#checkpointIfDue();
    this.#show();
  }

  accept({ key, ballot, nonce, age, next, state }: Accept, proposer: Address): void {
    if (!this.#answers('accept', key, ballot, nonce, proposer)) return;
    if (this.#outdated('accept', age, proposer)) return;
    const register = registerOf(this.#state, key);
    if (sameBallot(register.accepted, ballot)) {
      if (!sameBytes(register.state, state))
        return this.#ignore('accept', `a second proposal for ${JSON.stringify(key)} at ballot ${formatBallot(ballot)}`);
      // This is a duplicate request. The acceptor may have promised a higher ballot since its vote, in which case `next` is no longer its
      // promise.
      const stands = sameBallot(register.promised, next);
      return this.effects.send(proposer, { kind: 'accepted', key, ballot, nonce, next: stands ? next : NO_BALLOT });
    }
    if (this.#refused('accept', key, register, ballot, nonce, proposer)) return;
    const promised = compareBallots(next, ballot) > 0 ? next : ballot;
    // Copy the state, so that it does not keep the whole frame in memory.
    this.#keep(key, { promised, accepted: ballot, state: state.slice() });
    if (this.context.tracing) this.effects.trace({ event: 'vote', key, ballot, next, state } satisfies RegisterEvent);
    this.effects.send(proposer, { kind: 'accepted', key, ballot, nonce, next });
    this.#checkpointIfDue();
    this.#show();
  }

  /** Reports the highest promised round and the proposer's min age. An acceptor that may have lost promises must not respond. */
  survey({ nonce, term = 0 }: Survey, proposer: Address): void {
    if (term < this.#ballotEligibility.least) this.#ballotEligibility.tell(proposer);
    const obstacle = this.#ballotEligibility.obstacle(term, 'may promise');
    if (obstacle !== undefined) return this.#ignore('survey', obstacle);
    const { ages, round } = this.#state;
    this.effects.send(proposer, { kind: 'surveyed', nonce, round, age: ages.get(proposer.node) ?? 0, by: this.#ballotEligibility.by });
  }

  /**
   * Returns a page of keys for a key migration. It also ends all earlier terms, so that the migration cannot miss a value chosen in the
   * meantime.
   */
  list({ nonce, term, list, from }: List, proposer: Address): void {
    const obstacle = this.#ballotEligibility.obstacle(term, 'may promise');
    if (obstacle !== undefined) return this.#ignore('list', obstacle);
    this.#ballotEligibility.seal(term);
    this.effects.send(proposer, { kind: 'listed', nonce, ...this.#keyList.page(term, list, from), by: this.#ballotEligibility.by });
  }

  members({ membership }: MembershipUpdate): void {
    if (!this.#ballotEligibility.learn(membership)) return;
    this.#keyList.forget();
    this.#show();
  }

  erase({ key, ballot, ages }: Erase, proposer: Address): void {
    const term = this.#members.termOf(ballot);
    const obstacle = term < this.#ballotEligibility.least ? 'past' : this.#ballotEligibility.obstacle(term, 'may vote');
    if (obstacle !== undefined) return this.#ignore('erase', obstacle);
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
    this.#show();
  }

  checkpointed(): void {
    this.#checkpointing = false;
    this.#checkpointIfDue();
  }

  /**
   * True if the membership allows the acceptor to respond at this ballot, regardless of the key. Notifies a proposer whose term has ended.
   */
  #answers(message: 'prepare' | 'accept', key: string, ballot: Ballot, nonce: number, proposer: Address): boolean {
    const term = this.#members.termOf(ballot);
    const { least } = this.#ballotEligibility;
    if (term < least) {
      this.#ballotEligibility.tell(proposer);
      const promised = { round: baseRoundOfPhase(least), node: this.context.self.node };
      this.effects.send(proposer, { kind: 'nack', key, ballot, nonce, promised });
      return false;
    }
    const obstacle = this.#ballotEligibility.obstacle(term, message === 'accept' ? 'may vote' : 'may promise');
    if (obstacle === undefined) return true;
    this.#ignore(message, obstacle);
    return false;
  }

  /** True if the proposer sent the message before it was made to forget a deleted key, so that it may be based on that key's old state. */
  #outdated(message: string, age: number, proposer: Address): boolean {
    const least = this.#state.ages.get(proposer.node) ?? 0;
    if (age >= least) return false;
    this.#ignore(message, `of age ${age}, and ${proposer.node} is ${least}`);
    this.effects.send(proposer, { kind: 'outdated', age: least });
    return true;
  }

  /**
   * True if the ballot is below the promise, in which case the proposer is sent a nack, or so far above it that no correct node can have
   * sent it.
   */
  #refused(message: string, key: string, { promised }: Register, ballot: Ballot, nonce: number, proposer: Address): boolean {
    if (!isPlausible(ballot, this.#state.round, this.#members.termOf(ballot))) {
      this.#ignore(message, 'an implausible leap of rounds');
      return true;
    }
    if (compareBallots(ballot, promised) >= 0) return false;
    this.effects.send(proposer, { kind: 'nack', key, ballot, nonce, promised });
    return true;
  }

  #removed(old: readonly [string, Register][]): void {
    for (const [key, register] of old) this.#bytes -= bytesOf(key, register);
  }

  #keep(key: string, register: Register): void {
    const before = this.#state.registers.get(key);
    if (before !== undefined && compareBallots(register.promised, before.promised) < 0)
      assertionFailed('a promise never decreases', { promised: before.promised, ballot: register.promised });
    if (before !== undefined) this.#bytes -= bytesOf(key, before);
    storeRegister(this.#state, key, register);
    this.#bytes += bytesOf(key, register);
    const record = registerRecord(key, register);
    this.#loggedBytes += record.length;
    this.effects.persist(record);
    this.admission.used();
  }

  /** Writes a checkpoint once the log has grown by at least a checkpoint's size, so that the cost stays proportional to the changes. */
  #checkpointIfDue(): void {
    if (this.#checkpointing || this.#loggedBytes < Math.max(this.options.checkpointBytes, this.#bytes)) return;
    this.#checkpointing = true;
    this.#loggedBytes = 0;
    this.effects.checkpoint(acceptorCheckpoint(this.#state), { kind: 'checkpointed' });
  }

  #ignore(message: string, reason: string): void {
    if (this.context.tracing) this.effects.trace({ event: 'ignore', message, reason } satisfies RegisterEvent);
  }

  #show(): void {
    const { gauges } = this.context;
    gauges.keys = this.#state.registers.size;
    gauges.retainedBytes = this.#bytes;
  }
}
