import { type ChooseEvent, formatBallot, type ProposeEvent, type TraceEvent, type VoteEvent } from '@synod/core/consensus';
import { digestOf } from '@synod/core/internal/simulation';
import { type Coverage, eventCoverage } from '@synod/core/simulation';
import { SLOT } from '@synod/core/synod';

/** Coverage goal: a fast quorum chooses a value, either directly from a proposer or during uncoordinated recovery. */
const chosenFast = eventCoverage<ChooseEvent>('chosen at a fast step', 'choose', ({ ballot: { step = 0 } }) => step < 0);

/** Coverage goal: two different values receive votes at one fast step. */
const collision: Coverage = {
  name: 'collision',
  watch: (seen) => {
    const values = new Map<string, number>();
    return {
      traces: ['vote'],
      traced: (_node: string, event: TraceEvent) => {
        const { ballot, entries } = event as VoteEvent;
        if ((ballot.step ?? 0) === 0) return;
        const value = digestOf(entries[SLOT] as (typeof entries)[number]);
        if ((values.get(formatBallot(ballot)) ?? value) !== value) seen();
        values.set(formatBallot(ballot), value);
      },
    };
  },
};

/** Coverage goal for coordinated recovery: a coordinator opens a ballot to proposers, and then proposes a value at that ballot itself. */
const coordinated: Coverage = {
  name: 'coordinated recovery',
  watch: (seen) => {
    const opened = new Set<string>();
    return {
      traces: ['open', 'propose'],
      traced: (_node: string, event: TraceEvent) => {
        const ballot = formatBallot((event as ProposeEvent).ballot);
        if (event.event === 'open') opened.add(ballot);
        else if (opened.has(ballot)) seen();
      },
    };
  },
};

/** Coverage goal: an acceptor picks a value after a collision, and votes again. */
const uncoordinated = (firstStep: number): Coverage =>
  eventCoverage<VoteEvent>('uncoordinated recovery', 'vote', ({ ballot: { step = 0 } }) => step < 0 && step > firstStep);

/** Returns the coverage goals for histories in which acceptors make up to `attempts` attempts at uncoordinated recovery. */
export const fastSynodCoverage = (attempts = 0): readonly Coverage[] => [
  chosenFast,
  collision,
  coordinated,
  ...(attempts === 0 ? [] : [uncoordinated(-1 - attempts)]),
];
