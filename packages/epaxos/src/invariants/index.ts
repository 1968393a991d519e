import type { TraceEvent } from '@synod/core/consensus';
import { type Coverage, eventCoverage, type Invariant } from '@synod/core/simulation';
import type { EPaxosEvent } from '../events.js';
import { asSpecified } from './as-specified.js';
import { conflictEdge } from './conflict-edge.js';
import { durableReply } from './durable-reply.js';
import { instanceAgree } from './instance-agree.js';
import { vbalHonest } from './reported-vote-honesty.js';
import { execSame } from './same-execution-order.js';

/** The invariants of Egalitarian Paxos, which hold for any state machine. */
export const epaxosInvariants: readonly Invariant[] = [asSpecified, instanceAgree, conflictEdge, execSame, vbalHonest, durableReply];

type Event<Name extends EPaxosEvent['event']> = TraceEvent & Extract<EPaxosEvent, { readonly event: Name }>;

/** Coverage goals: events that simulated histories should contain. */
export const epaxosCoverage: readonly Coverage[] = [
  eventCoverage('fast path', 'fast path'),
  eventCoverage('slow path', 'slow path'),
  eventCoverage<Event<'pick'>>('recovery of what may have been fast', 'pick', ({ rule }) => rule === 'fast'),
  eventCoverage<Event<'pick'>>('recovery of what was accepted', 'pick', ({ rule }) => rule === 'accepted'),
  eventCoverage<Event<'pick'>>('recovery of what was begun', 'pick', ({ rule }) => rule === 'begun'),
  eventCoverage<Event<'pick'>>('recovery as a no-op', 'pick', ({ rule }) => rule === 'nothing'),
  eventCoverage<Event<'execute'>>('circle of commands', 'execute', ({ circle }) => circle > 1),
  eventCoverage('state of another', 'install'),
  eventCoverage('command led for another node', 'carry'),
];
