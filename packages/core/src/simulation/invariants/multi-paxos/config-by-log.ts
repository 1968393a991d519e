import { type Ballot, eraOf, formatBallot } from '../../../consensus/ballot.js';
import { membershipInvariant } from '../ballots/membership-tracker.js';

/**
 * ConfigByLog (`RULES.md` §4.5): a ballot is used only after a log entry has decided its acceptors, and that entry builds on the previous
 * membership. The ballot's leader counts only these acceptors' votes, and only one reconfiguration is in progress at a time.
 */
export const configByLog = membershipInvariant({ name: 'ConfigByLog' }, (members, report) => ({
  traces: ['stand', 'promise', 'vote', 'lead'],
  traced: (node, traced) => {
    const { event, ballot, acceptors } = traced as unknown as { event: string; ballot: Ballot; acceptors?: readonly string[] };
    const decided = members.quorum(eraOf(ballot))?.members;
    if (event === 'lead' && acceptors !== undefined && decided !== undefined && !areSame(acceptors, decided))
      report(
        `${node} leads with ${formatBallot(ballot)} by the votes of ${acceptors.join(', ')}, but the votes of ${decided.join(', ')} count in that era`,
      );
    if (members.newest > members.settled + 1)
      report(`the log has decided on the members of era ${members.newest}, and only era ${members.settled} is settled`);
    if (eraOf(ballot) > members.newest)
      report(`${node} ${event}s at ${formatBallot(ballot)}, and the log has decided on the members of era ${members.newest} at most`);
  },
}));

const areSame = (some: readonly string[], others: readonly string[]): boolean =>
  some.length === others.length && some.every((one) => others.includes(one));
