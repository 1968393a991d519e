import type { RecoveredRole } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import { formatBallot, sameStep } from '../../../consensus/ballot.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import { describeEntry } from './entry-digests.js';
import { type ChangingMembers, voteCountingObserver } from './membership-tracker.js';
import { VoteHistory } from './vote-history.js';

/**
 * OneVote (Lamport, The Part-Time Parliament, §2.1): across all its incarnations, an acceptor votes for at most one value per slot and
 * ballot. A vote that was lost in a crash before it was received does not count.
 */
export const oneVote = (quorum: QuorumSystem, evidence: AcceptorEvidence, changes?: ChangingMembers): Invariant => ({
  name: 'OneVote',
  overhears: evidence.receiverRoles,
  recalls: [evidence.acceptor],
  watch: (report) => voteCountingObserver(quorum, changes, (acceptors) => new OneVote(new VoteHistory(acceptors), evidence, report)),
});

class OneVote implements Observer {
  readonly traces = ['vote', 'truncate'];
  readonly messageKinds: readonly string[];
  constructor(
    private readonly history: VoteHistory,
    private readonly evidence: AcceptorEvidence,
    private readonly report: Report,
  ) {
    this.messageKinds = evidence.kinds;
  }

  received({ from, message }: Envelope): void {
    this.history.receive(from.node, this.evidence.replyIn(message));
  }

  recovered({ node, role }: Address, recovered: RecoveredRole): void {
    if (role === this.evidence.acceptor) this.history.onRecovered(node, this.evidence.began(recovered));
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'truncate') return this.history.truncated(node, event.below);
    if (event.event !== 'vote') return;
    const { ballot } = event;
    const voter = this.history.acceptors.bitOf(node);
    this.history.vote(node, event, (slot, vote) => {
      const proposals = this.history.proposalsIn(slot);
      if (proposals.length === 1) return;
      for (const other of proposals)
        if (other !== vote && (other.votes & voter) !== 0 && sameStep(other.ballot, ballot))
          this.report(
            `${node} voted in slot ${slot} at ballot ${formatBallot(ballot)} for ${describeEntry(other.entry)}, and then for ${describeEntry(vote.entry)}`,
          );
    });
  }
}
