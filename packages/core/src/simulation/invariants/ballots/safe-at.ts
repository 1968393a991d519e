import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import { compareBallots, compareSteps, formatBallot, higherBallot } from '../../../consensus/ballot.js';
import type { Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent, ProposeEvent, VoteEvent } from '../../../consensus/trace-events.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import { describeEntry, digestsOf } from './entry-digests.js';
import { PromiseTracker } from './promise-tracker.js';
import type { Proposal, VoteHistory } from './vote-history.js';
import { voteInvariant } from './vote-invariant.js';

/**
 * SafeAt (Lamport, Paxos Made Simple, §2.2, P2c; "SafeAt" in his TLA+ specification of the Voting algorithm): when a ballot proposes a
 * value for a slot, no other value has been or can still be chosen there at a lower ballot.
 *
 * A value can still be chosen at ballot c if there is a phase-2 quorum in which each acceptor either voted for it at c, or has not voted at
 * c and still may, because it has no durable or received promise above c. An acceptor that lost its disk may not vote again, but its votes
 * remain. The set of acceptors that have voted or may vote only shrinks: one that loses its vote in a crash may vote again.
 */
export const safeAt = voteInvariant('SafeAt', (history, evidence, report) => new SafeAt(history, evidence, report));

class SafeAt implements Observer {
  readonly traces = ['propose', 'vote'];
  readonly #promiseTracker: PromiseTracker;

  constructor(
    private readonly history: VoteHistory,
    private readonly evidence: AcceptorEvidence,
    private readonly report: Report,
  ) {
    this.#promiseTracker = new PromiseTracker(evidence, history.acceptors.owners);
  }

  received(envelope: Envelope): void {
    this.#promiseTracker.onReceived(envelope);
    this.history.receive(envelope.from.node, this.evidence.replyIn(envelope.message));
  }

  wiped(node: string): void {
    this.#promiseTracker.wipe(node);
  }

  recovered(actor: Address, recovered: RecoveredRole): void {
    const memory = this.#promiseTracker.onRecovered(actor, recovered);
    const promises = this.#promiseTracker.currentPromisesOf(actor.node);
    if (memory === undefined || promises.lost) return;
    // Treat a promise recovered from disk like one that a leader has received: it is durable, so no crash can release the acceptor from it.
    promises.reported = higherBallot(promises.reported, memory.promised);
    this.history.onRecovered(actor.node, memory);
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    // Check votes like proposals: if the acceptors choose the value, as in Fast Paxos, no proposal is traced before the first vote.
    if (event.event === 'propose' || event.event === 'vote') this.#check(node, event);
    if (event.event === 'vote') this.history.vote(node, event);
  }

  #check(node: string, { event, ballot, first, entries }: ProposeEvent | VoteEvent): void {
    const digests = digestsOf(entries);
    for (const [i, entry] of entries.entries()) {
      const [slot, digest] = [first + i, digests[i] as number];
      if (slot < this.history.below || this.history.find(ballot, slot, entry, digest) !== undefined) continue;
      for (const other of this.history.proposalsIn(slot)) {
        if (other.digest === digest || compareSteps(other.ballot, ballot) >= 0) continue;
        const possibleVoters = other.votes | this.#possibleVotersAt(slot, other);
        if (this.history.acceptors.isPhase2(possibleVoters, other.ballot))
          this.report(
            `${node} ${event}s ${event === 'vote' ? 'for ' : ''}${describeEntry(entry)} in slot ${slot} at ballot ${formatBallot(ballot)}, where at ballot ${formatBallot(other.ballot)} ${describeEntry(other.entry)} is chosen or may be yet: voted for by ${this.#namesOf(other.votes)}, with ${this.#namesOf(possibleVoters & ~other.votes)} free to`,
          );
      }
      this.history.add(node, ballot, slot, entry, digest);
    }
  }

  /**
   * Returns the bitmask of the acceptors that can still vote for a proposal in `slot`: no higher promise or lost disk prevents it, and they
   * have voted neither in its round (ballot and step) nor in a later one.
   */
  #possibleVotersAt(slot: number, { ballot }: Proposal): number {
    let voted = 0;
    for (const one of this.history.proposalsIn(slot)) {
      const order = compareSteps(one.ballot, ballot);
      if (order === 0) voted |= one.votes;
      else if (order > 0) voted |= one.reported;
    }
    let free = 0;
    const { acceptors } = this.history;
    for (const node of acceptors.quorumAt(ballot)?.members ?? []) {
      const promises = this.#promiseTracker.promisesAtBallot(node, ballot);
      if (!promises.lost && compareBallots(promises.reported, ballot) <= 0) free |= acceptors.bitOf(node);
    }
    return free & ~voted;
  }

  #namesOf(set: number): string {
    return this.history.acceptors.members(set).join(', ') || 'nobody';
  }
}
