import { ballotName } from '@synod/core/internal';
import type { Invariant } from '@synod/core/simulation';
import type { ConflictingVoteEvent } from '../events.js';

/**
 * TallySound: a learner never finds two values of one acceptor in a tally. An acceptor votes once per slot and step (`OneVote`), so such a
 * tally combines the votes of different steps or ballots.
 */
export const tallySound: Invariant = {
  name: 'TallySound',
  watch: (report) => ({
    traces: ['conflictingVote'],
    traced: (node, event) => {
      const { ballot, slot, by } = event as ConflictingVoteEvent;
      report(`${node} counts a vote of ${by} in slot ${slot} at ${ballotName(ballot)} together with an earlier vote of ${by}`);
    },
  }),
};
