import type { TraceEvent } from '../../../actor/effect.js';
import { formatBallot } from '../../../consensus/ballot.js';
import type { Coverage } from '../../../consensus/simulation-observer-types.js';
import type { ChooseEvent, LeadEvent } from '../../../consensus/trace-events.js';
import { eventCoverage } from '../ballots/event-coverage.js';

/** Coverage goal: one proposer preempts another with a higher ballot. */
const duel = eventCoverage('duel', 'preempted');

/** A proposer proposes the value that it found in phase 1 instead of its own. */
const voteAdopted = eventCoverage<LeadEvent>('vote adopted', 'lead', ({ adopted }) => adopted > 0);

/** Coverage goal: a value that was chosen at one ballot is chosen again at another. */
const chosenAgain: Coverage = {
  name: 'chosen at another ballot',
  watch: (seen) => {
    const ballots = new Set<string>();
    return {
      traces: ['choose'],
      traced: (_node: string, event: TraceEvent) => {
        const before = ballots.size;
        ballots.add(formatBallot((event as ChooseEvent).ballot));
        if (before > 0 && ballots.size > before) seen();
      },
    };
  },
};

/** Coverage goals: situations that simulated histories of the Synod should contain. */
export const synodCoverage: readonly Coverage[] = [duel, voteAdopted, chosenAgain];
