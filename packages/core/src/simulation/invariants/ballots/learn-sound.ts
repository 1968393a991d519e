import type { TraceEvent } from '../../../actor/effect.js';
import type { Envelope } from '../../../actor/envelope.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import type { AcceptorEvidence } from './acceptor-evidence.js';
import { describeEntry, digestOnce } from './entry-digests.js';
import { type ChangingMembers, voteCountingObserver } from './membership-tracker.js';
import { VoteHistory } from './vote-history.js';

/**
 * LearnSound (Lamport, Paxos Made Simple, §2.3): a learner executes only entries that were already chosen, by the votes of a phase-2 quorum
 * at one ballot. A vote counts once it has been received.
 */
export const learnSound = (quorum: QuorumSystem, evidence: AcceptorEvidence, changes?: ChangingMembers): Invariant => ({
  name: 'LearnSound',
  overhears: evidence.receiverRoles,
  watch: (report) => voteCountingObserver(quorum, changes, (acceptors) => new LearnSound(new VoteHistory(acceptors), evidence, report)),
});

class LearnSound implements Observer {
  readonly traces = ['vote', 'apply', 'truncate'];
  readonly messageKinds: readonly string[];
  /** By slot, the digest of the chosen entry. Never dropped, because a learner may lag far behind the acceptors' truncation point. */
  readonly #chosen: number[] = [];

  constructor(
    private readonly history: VoteHistory,
    private readonly evidence: AcceptorEvidence,
    private readonly report: Report,
  ) {
    this.messageKinds = evidence.kinds;
  }

  received({ from, message }: Envelope): void {
    this.history.receiveChosen(from.node, this.evidence.replyIn(message), (slot, { digest }) => {
      this.#chosen[slot] ??= digest;
    });
  }

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    switch (event.event) {
      case 'truncate':
        this.history.truncated(node, event.below);
        break;
      case 'vote':
        this.history.replaceVotes(node, event);
        break;
      case 'apply': {
        const { slot, entry } = event;
        if (this.#chosen[slot] !== digestOnce(entry))
          this.report(
            `${node} executed ${describeEntry(entry)} in slot ${slot}, where it was not chosen: no ${this.evidence.receiverRoles.join(' or ')} had received a quorum of votes for it`,
          );
        break;
      }
    }
  }
}
