import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import { type Ballot, compareBallots, compareSteps, formatBallot, NO_BALLOT, type Step } from '../../../consensus/ballot.js';
import type { Invariant, Observer, Report } from '../../../consensus/observer.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import { type ChangingMembers, voteCountingObserver } from './changing-members.js';
import type { Owners } from './owners.js';
import { VoteHistory } from './vote-history.js';

/**
 * DurableReply (`RULES.md` §10): an acceptor has really made every promise and vote that others have received from it, and each later
 * incarnation either recovers them or never promises or votes. A stale copy of its data is therefore harmless if it is refused. A lost disk
 * is exempt here: VoteGuard checks that its node never votes again.
 */
export const durableReply = (quorum: QuorumSystem, evidence: AcceptorEvidence, changes?: ChangingMembers): Invariant => ({
  name: 'DurableReply',
  overhears: evidence.hearers,
  recalls: [evidence.acceptor],
  watch: (report) => voteCountingObserver(quorum, changes, (acceptors) => new DurableReply(new VoteHistory(acceptors), evidence, report)),
});

/** The promises and votes that others have received from an acceptor. */
interface ObservedReplies {
  /** The highest ballot at which the acceptor ever promised or voted, across crashes, whether or not others received it. */
  made: Ballot;
  /** The highest ballot of the acceptor's received promises and votes. */
  promised: Ballot;
  /** By slot, the highest ballot of the acceptor's received votes. */
  readonly votes: (Step | undefined)[];
  /** All slots below this one were truncated when the acceptor's current incarnation started. */
  below: number;
}

class DurableReply implements Observer {
  readonly traces = ['promise', 'vote', 'truncate'];
  readonly hears: readonly string[];
  readonly #owners: Owners;
  readonly #said = new Map<string, ObservedReplies>();
  readonly #lost = new Set<string>();
  /** By acceptor, a description of the promise or vote that its current incarnation failed to recover. */
  readonly #missing = new Map<string, string>();

  constructor(
    /** All votes ever cast, including the ones lost in a crash. */
    private readonly history: VoteHistory,
    private readonly evidence: AcceptorEvidence,
    private readonly report: Report,
  ) {
    this.hears = evidence.kinds;
    this.#owners = history.acceptors.owners;
  }

  received({ from: { node }, message }: Envelope): void {
    const told = this.evidence.told(message);
    if (told === undefined) return;
    const { ballot, first, count } = told;
    const said = this.#of(this.#owners.author(node, told));
    if (compareBallots(ballot, said.promised) > 0) said.promised = ballot;
    if (compareBallots(ballot, said.made) > 0)
      this.report(`${node} reported ballot ${formatBallot(ballot)}, but never promised more than ${formatBallot(said.made)}`);
    if (first === undefined || count === undefined) return;
    for (let slot = Math.max(first, said.below); slot < first + count; slot++) {
      if (slot >= this.history.below && this.history.tell(node, ballot, slot) === undefined)
        this.report(`${node} reported a vote in slot ${slot} at ballot ${formatBallot(ballot)} that it never cast`);
      const voted = said.votes[slot];
      if (voted === undefined || compareSteps(ballot, voted) > 0) said.votes[slot] = ballot;
    }
  }

  wiped(node: string): void {
    this.#lost.add(this.#owners.present(node));
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    switch (event.event) {
      case 'truncate':
        this.history.truncated(node, event.below);
        break;
      case 'promise':
        this.#speaks(node, `promises at ${formatBallot(event.ballot)}`);
        this.#make(node, event.ballot);
        break;
      case 'vote':
        this.#speaks(node, `votes at ${formatBallot(event.ballot)}`);
        this.#make(node, event.ballot);
        this.history.vote(node, event);
        break;
    }
  }

  #make(node: string, ballot: Ballot): void {
    const said = this.#of(this.#owners.present(node));
    if (compareBallots(ballot, said.made) > 0) said.made = ballot;
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    const owner = this.#owners.present(node);
    if (role !== this.evidence.acceptor || this.#lost.has(owner)) return;
    this.#missing.delete(node);
    const said = this.#of(owner);
    const { promised, votes, truncatedBelow } = this.evidence.began(recovered);
    if (compareBallots(promised, said.promised) < 0)
      this.#missing.set(node, `${node} reported ballot ${formatBallot(said.promised)}, but restarted with ${formatBallot(promised)}`);
    const found = new Map<number, Step>();
    for (const { slot, ballot } of votes) found.set(slot, ballot);
    // A truncation by the previous incarnation counts only if it was recovered. Otherwise the truncated slots would look free.
    said.below = Math.max(said.below, truncatedBelow);
    for (let slot = said.below; slot < said.votes.length; slot++) {
      const ballot = said.votes[slot] ?? NO_BALLOT;
      if (compareSteps(found.get(slot) ?? NO_BALLOT, ballot) < 0)
        this.#missing.set(node, `${node} reported a vote in slot ${slot} at ballot ${formatBallot(ballot)}, but restarted without it`);
    }
  }

  converged(): void {
    for (const node of this.#missing.keys()) this.#speaks(node, 'takes part');
  }

  #speaks(node: string, how: string): void {
    const missing = this.#missing.get(node);
    if (missing !== undefined) this.report(`${missing}; yet it ${how}`);
  }

  #of(owner: string): ObservedReplies {
    let said = this.#said.get(owner);
    if (said === undefined) this.#said.set(owner, (said = { made: NO_BALLOT, promised: NO_BALLOT, votes: [], below: 0 }));
    return said;
  }
}
