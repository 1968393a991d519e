import { formatBallot } from '../../../consensus/ballot.js';
import { configPhaseOf } from '../../../consensus/membership/reconfiguration-phase-numbering.js';
import type { ProposeEvent } from '../../../consensus/register/events.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';

/**
 * The InTerm invariant (`RULES.md` §3.6): a proposer proposes only at ballots of its current term (phase of a membership change). Acceptors
 * that promised it a ballot of an earlier term may no longer count towards a quorum.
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
