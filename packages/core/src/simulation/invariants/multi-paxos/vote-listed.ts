import { eraOf, formatBallot } from '../../../consensus/ballot.js';
import type { Invariant } from '../../../consensus/observer.js';
import type { PromiseEvent, VoteEvent } from '../../../consensus/trace-events.js';
import { type ChangingMembers, following, MembersInLog } from '../ballots/changing-members.js';

/**
 * VoteListed (`RULES.md` §4.5): an acceptor votes only at ballots whose configuration lists it with its current generation. An acceptor
 * listed in the previous era may promise.
 */
export const voteListed = (changes: ChangingMembers): Invariant => ({
  name: 'VoteListed',
  recalls: ['acceptor'],
  watch: (report) => {
    const members = new MembersInLog(changes);
    return following(members, {
      traces: ['promise', 'vote'],
      traced: (node, traced) => {
        const { event, ballot } = traced as PromiseEvent | VoteEvent;
        const data = members.present(node);
        const era = eraOf(ballot);
        const counts =
          members.lists(era, 'acceptor', node, data) || (event === 'promise' && members.lists(era - 1, 'acceptor', node, data));
        if (!counts) report(`${node} ${event}s at ${formatBallot(ballot)}, but is not a member of that era with generation ${data}`);
      },
    });
  },
});
