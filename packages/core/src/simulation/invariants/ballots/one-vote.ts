import { formatBallot, sameStep } from '../../../consensus/ballot.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { describeEntry } from './entry-digests.js';
import { voteInvariant } from './vote-invariant.js';

/**
 * OneVote (Lamport, The Part-Time Parliament, §2.1): across all its incarnations, an acceptor votes for at most one value per slot and
 * ballot. A vote that was lost in a crash before it was received does not count.
 */
export const oneVote = voteInvariant('OneVote', (history, evidence, report) => ({
  traces: ['vote'],
  received: ({ from, message }) => history.receive(from.node, evidence.replyIn(message)),
  recovered: ({ node, role }, recovered) => {
    if (role === evidence.acceptor) history.onRecovered(node, evidence.began(recovered));
  },
  traced: (node, traced) => {
    const event = traced as ConsensusEvent;
    if (event.event !== 'vote') return;
    const { ballot } = event;
    const voter = history.acceptors.bitOf(node);
    history.vote(node, event, (slot, vote) => {
      for (const other of history.proposalsIn(slot))
        if (other !== vote && (other.votes & voter) !== 0 && sameStep(other.ballot, ballot))
          report(
            `${node} voted in slot ${slot} at ballot ${formatBallot(ballot)} for ${describeEntry(other.entry)}, and then for ${describeEntry(vote.entry)}`,
          );
    });
  },
}));
