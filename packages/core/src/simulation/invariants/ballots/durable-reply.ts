import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import { type Ballot, compareBallots, compareSteps, formatBallot, NO_BALLOT, type Step } from '../../../consensus/ballot.js';
import type { Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import type { Owners } from './acceptor-identity.js';
import type { VoteHistory } from './vote-history.js';
import { voteInvariant } from './vote-invariant.js';

/**
 * DurableReply (`RULES.md` §10): an acceptor has really made every promise and vote that others have received from it, and each later
 * incarnation either recovers them or never promises or votes. A stale copy of its data is therefore harmless if it is refused. A lost disk
 * is exempt here: VoteGuard checks that its node never votes again.
 */
export const durableReply = voteInvariant('DurableReply', (history, evidence, report) => new DurableReply(history, evidence, report));

/** The promises and votes that others have received from an acceptor. */
interface ObservedReplies {
  /** The highest ballot at which the acceptor ever promised or voted, across crashes, even if its reply reached no other role. */
  made: Ballot;
  /** The highest ballot in any promise or vote that others have received from the acceptor. */
  promised: Ballot;
  /** By slot, the highest ballot of a vote that others have received from the acceptor. */
  readonly votes: (Step | undefined)[];
  /** The slot below which the acceptor had truncated its log when it last started. Its votes below this slot need not survive a restart. */
  below: number;
}

class DurableReply implements Observer {
  readonly traces = ['promise', 'vote'];
  readonly #owners: Owners;
  readonly #replies = new Map<string, ObservedReplies>();
  readonly #lost = new Set<string>();
  /** By acceptor, a description of the promise or vote that its current incarnation failed to recover. */
  readonly #missing = new Map<string, string>();

  constructor(
    /** All votes ever cast, including the ones lost in a crash. */
    private readonly history: VoteHistory,
    private readonly evidence: AcceptorEvidence,
    private readonly report: Report,
  ) {
    this.#owners = history.acceptors.owners;
  }

  received({ from: { node }, message }: Envelope): void {
    const reply = this.evidence.replyIn(message);
    if (reply === undefined) return;
    const { ballot, first, count } = reply;
    const observed = this.#repliesOf(this.#owners.author(node, reply));
    if (compareBallots(ballot, observed.promised) > 0) observed.promised = ballot;
    if (compareBallots(ballot, observed.made) > 0)
      this.report(`${node} reported ballot ${formatBallot(ballot)}, but never promised more than ${formatBallot(observed.made)}`);
    if (first === undefined || count === undefined) return;
    for (let slot = Math.max(first, observed.below); slot < first + count; slot++) {
      if (slot >= this.history.below && this.history.markReceived(node, ballot, slot) === undefined)
        this.report(`${node} reported a vote in slot ${slot} at ballot ${formatBallot(ballot)} that it never cast`);
      const voted = observed.votes[slot];
      if (voted === undefined || compareSteps(ballot, voted) > 0) observed.votes[slot] = ballot;
    }
  }

  wiped(node: string): void {
    this.#lost.add(this.#owners.present(node));
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event !== 'promise' && event.event !== 'vote') return;
    const { ballot } = event;
    this.#checkMayParticipate(node, `${event.event}s at ${formatBallot(ballot)}`);
    const observed = this.#repliesOf(this.#owners.present(node));
    if (compareBallots(ballot, observed.made) > 0) observed.made = ballot;
    if (event.event === 'vote') this.history.vote(node, event);
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    const owner = this.#owners.present(node);
    if (role !== this.evidence.acceptor || this.#lost.has(owner)) return;
    this.#missing.delete(node);
    const observed = this.#repliesOf(owner);
    const { promised, votes, truncatedBelow } = this.evidence.began(recovered);
    if (compareBallots(promised, observed.promised) < 0)
      this.#missing.set(node, `${node} reported ballot ${formatBallot(observed.promised)}, but restarted with ${formatBallot(promised)}`);
    const found = new Map<number, Step>();
    for (const { slot, ballot } of votes) found.set(slot, ballot);
    // A restarted acceptor may lack votes only below the log truncation point that it recovered from disk. If the crash lost a later
    // truncation point, the truncated slots would look as if the acceptor had never voted in them.
    observed.below = Math.max(observed.below, truncatedBelow);
    for (let slot = observed.below; slot < observed.votes.length; slot++) {
      const ballot = observed.votes[slot] ?? NO_BALLOT;
      if (compareSteps(found.get(slot) ?? NO_BALLOT, ballot) < 0)
        this.#missing.set(node, `${node} reported a vote in slot ${slot} at ballot ${formatBallot(ballot)}, but restarted without it`);
    }
  }

  converged(): void {
    for (const node of this.#missing.keys()) this.#checkMayParticipate(node, 'takes part');
  }

  #checkMayParticipate(node: string, how: string): void {
    const missing = this.#missing.get(node);
    if (missing !== undefined) this.report(`${missing}; yet it ${how}`);
  }

  #repliesOf(owner: string): ObservedReplies {
    return this.#replies.getOrInsertComputed(owner, () => ({ made: NO_BALLOT, promised: NO_BALLOT, votes: [], below: 0 }));
  }
}
