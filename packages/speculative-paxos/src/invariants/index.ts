import type { TraceEvent } from '@synod/core/consensus';
import { type Coverage, eventCoverage, type Invariant } from '@synod/core/simulation';
import type { SpeculativeEvent } from '../events.js';
import { asSpecified } from './as-specified.js';
import { chosenSame } from './chosen-same.js';

/** The invariants of Speculative Paxos, for any state machine. */
export const speculativePaxosInvariants: readonly Invariant[] = [asSpecified, chosenSame];

type Event<Name extends SpeculativeEvent['event']> = TraceEvent & Extract<SpeculativeEvent, { readonly event: Name }>;

/** Coverage goals: the situations that simulated histories should contain. */
export const speculativePaxosCoverage: readonly Coverage[] = [
  eventCoverage<Event<'told'>>('told by a fast quorum', 'told', ({ needs }) => needs === 'fast quorum'),
  eventCoverage<Event<'told'>>('told by a majority', 'told', ({ needs }) => needs === 'majority'),
  eventCoverage<Event<'begin'>>('view ordered by the network', 'begin', ({ order }) => order === 'network'),
  eventCoverage<Event<'begin'>>('view ordered by its leader', 'begin', ({ order }) => order === 'leader'),
  eventCoverage('commands taken back', 'take back'),
  eventCoverage('state of another', 'install'),
];
