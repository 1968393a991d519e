import type { TraceEvent } from '../../../actor/effect.js';
import { formatBallot, sameStep } from '../../../consensus/ballot.js';
import type { QuorumSystem } from '../../../consensus/quorum.js';
import type { Invariant, Observer, Report } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { describeEntry, digestsOf } from './entry-digests.js';
import { type ChangingMembers, voteCountingObserver } from './membership-tracker.js';
import { VoteHistory } from './vote-history.js';

/**
 * OneValuePerBallot (Lamport, Paxos Made Simple, §2.2): over the whole history, a ballot proposes at most one value for a slot, and
 * acceptors vote only for that value at that ballot. Votes cast before the ballot's owner proposes anything, as in Fast Paxos, are exempt.
 */
export const oneValuePerBallot = (quorum: QuorumSystem, changes?: ChangingMembers): Invariant => ({
  name: 'OneValuePerBallot',
  watch: (report) => voteCountingObserver(quorum, changes, (acceptors) => new OneValuePerBallot(new VoteHistory(acceptors), report)),
});

class OneValuePerBallot implements Observer {
  readonly traces = ['propose', 'vote', 'truncate'];
  constructor(
    private readonly history: VoteHistory,
    private readonly report: Report,
  ) {}

  traced(node: string, traced: TraceEvent): void {
    const event = traced as ConsensusEvent;
    if (event.event === 'truncate') return this.history.truncated(node, event.below);
    if (event.event !== 'propose' && event.event !== 'vote') return;
    const { ballot, first, entries } = event;
    if ((ballot.step ?? 0) < 0) return;
    const digests = digestsOf(entries);
    for (const [i, entry] of entries.entries()) {
      const [slot, digest] = [first + i, digests[i] as number];
      if (this.history.find(ballot, slot, entry, digest) !== undefined) continue;
      const one = this.history.add(node, ballot, slot, entry, digest);
      for (const other of this.history.proposalsIn(slot))
        if (other !== one && sameStep(other.ballot, ballot))
          this.report(
            `ballot ${formatBallot(other.ballot)}, slot ${slot}: ${other.node} has ${describeEntry(other.entry)}, ${node} ${describeEntry(entry)}`,
          );
    }
  }
}
