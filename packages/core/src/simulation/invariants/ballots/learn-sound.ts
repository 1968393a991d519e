import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { describeEntry, digestOnce } from './entry-digests.js';
import { voteInvariant } from './vote-invariant.js';

/**
 * LearnSound (Lamport, Paxos Made Simple, §2.3): a learner executes only entries that were already chosen, by the votes of a phase-2 quorum
 * at one ballot. A vote counts once it has been received.
 */
export const learnSound = voteInvariant('LearnSound', (history, evidence, report) => {
  /** By slot, the digest of the chosen entry. Never dropped, because a learner may lag far behind the acceptors' truncation point. */
  const chosen: number[] = [];
  return {
    traces: ['vote', 'apply'],
    received: ({ from, message }) =>
      history.receiveChosen(from.node, evidence.replyIn(message), (slot, { digest }) => {
        chosen[slot] ??= digest;
      }),
    traced: (node, traced) => {
      const event = traced as ConsensusEvent;
      if (event.event === 'vote') history.replaceVotes(node, event);
      else if (event.event === 'apply' && chosen[event.slot] !== digestOnce(event.entry))
        report(
          `${node} executed ${describeEntry(event.entry)} in slot ${event.slot}, where it was not chosen: no ${evidence.receiverRoles.join(' or ')} had received a quorum of votes for it`,
        );
    },
  };
});
