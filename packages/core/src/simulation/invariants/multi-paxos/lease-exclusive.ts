import { type Ballot, compareBallots, formatBallot, higherBallot, NO_BALLOT } from '../../../consensus/ballot.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';

/**
 * LeaseExclusive (`RULES.md` §4.3 c): while a leader serves reads under its lease, no node has started leading with a higher ballot. Such a
 * node might have got a value chosen that the reads miss.
 */
export const leaseExclusive: Invariant = {
  name: 'LeaseExclusive',
  watch: (report) => {
    let highest: Ballot = NO_BALLOT;
    return {
      traces: ['lead', 'read by lease'],
      traced: (node, traced) => {
        const event = traced as ConsensusEvent;
        if (event.event === 'lead') highest = higherBallot(highest, event.ballot);
        else if (event.event === 'read by lease' && compareBallots(event.ballot, highest) < 0)
          report(`${node} reads by the lease of ${formatBallot(event.ballot)}, and ${formatBallot(highest)} leads`);
      },
    };
  },
};
