import { formatBallot } from '../../../consensus/ballot.js';
import { configPhaseOf } from '../../../consensus/membership/config-phase.js';
import type { Invariant } from '../../../consensus/observer.js';
import type { ProposeEvent } from '../../../consensus/register/events.js';

/**
 * The InTerm invariant (`RULES.md` §3.6): a proposer proposes only in its current term. Acceptors that promised it a ballot of an earlier
 * term may no longer count.
 */
export const inTerm: Invariant = {
  name: 'InTerm',
  watch: (report) => ({
    traces: ['propose'],
    traced: (node, traced) => {
      const { key, ballot, term } = traced as ProposeEvent;
      if (configPhaseOf(ballot.round) !== term)
        report(
          `${node}: ${JSON.stringify(key)} is proposed at ballot ${formatBallot(ballot)}, and its proposer is in ${term === undefined ? 'no term' : `term ${term}`}`,
        );
    },
  }),
};
