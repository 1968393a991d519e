import { eraOf, formatBallot } from '../../../consensus/ballot.js';
import type { PromiseEvent, VoteEvent } from '../../../consensus/trace-events.js';
import { membershipInvariant } from '../ballots/membership-tracker.js';

/**
 * VoteListed (`RULES.md` §4.5): an acceptor votes only at ballots whose membership configuration lists it with its current generation (data
 * directory ID). An acceptor listed only in the previous configuration may promise, but not vote.
 */
export const voteListed = membershipInvariant({ name: 'VoteListed', recalls: ['acceptor'] }, (members, report) => ({
  traces: ['promise', 'vote'],
  traced: (node, traced) => {
    const { event, ballot } = traced as PromiseEvent | VoteEvent;
    const generation = members.present(node);
    const era = eraOf(ballot);
    const counts =
      members.lists(era, 'acceptor', node, generation) || (event === 'promise' && members.lists(era - 1, 'acceptor', node, generation));
    if (!counts) report(`${node} ${event}s at ${formatBallot(ballot)}, but is not a member of that era with generation ${generation}`);
  },
}));
