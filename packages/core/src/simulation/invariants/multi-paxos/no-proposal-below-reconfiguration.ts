import { type Ballot, compareBallots, formatBallot } from '../../../consensus/ballot.js';
import type { Invariant } from '../../../consensus/simulation-observer-types.js';
import type { ConsensusEvent } from '../../../consensus/trace-events.js';
import { EntryType } from '../../../replication/log/entry.js';
import { settledIn } from '../../../replication/log/member-entries.js';

/**
 * FloorKept (`RULES.md` §4.5, P2): once a membership change is complete, no later ballot proposes anything below the slot from which the
 * new acceptors hold the log (the floor). Those slots are all chosen, but look free to the new acceptors, which never voted there.
 */
export const floorKept: Invariant = {
  name: 'FloorKept',
  watch: (report) => {
    /**
     * For each membership configuration, by number, the log entry (`Settled`) that completed the change to it. A leader that is unaware of
     * that entry may log a second one; only the first counts.
     */
    const settled = new Map<number, { readonly slot: number; readonly ballot: Ballot; readonly floor: number }>();
    return {
      traces: ['choose', 'lead'],
      traced: (node, traced) => {
        const event = traced as ConsensusEvent;
        if (event.event === 'choose') {
          for (const [i, entry] of event.entries.entries()) {
            if (entry.type !== EntryType.Settled) continue;
            const { era, floor } = settledIn(entry);
            const slot = event.first + i;
            if (slot < (settled.get(era)?.slot ?? Number.POSITIVE_INFINITY)) settled.set(era, { slot, ballot: event.ballot, floor });
          }
        } else if (event.event === 'lead') {
          for (const { ballot, floor } of settled.values())
            if (event.from < floor && compareBallots(event.ballot, ballot) > 0)
              report(`${node} leads with ${formatBallot(event.ballot)} from slot ${event.from}, below the floor ${floor} of a settled era`);
        }
      },
    };
  },
};
