import { type Coverage, eventCoverage } from '@synod/core/simulation';
import type { CollidedEvent } from '../events.js';

/** Coverage goals: events that Fast Paxos histories should contain, in addition to the goals of Multi-Paxos. */
export const fastPaxosCoverage: readonly Coverage[] = [
  eventCoverage('ballot opened', 'open'),
  eventCoverage('chosen at a fast step', 'fastChoose'),
  eventCoverage<CollidedEvent>('collision, pick forced', 'collided', ({ forced }) => forced),
  eventCoverage<CollidedEvent>('collision, pick free', 'collided', ({ forced }) => !forced),
  eventCoverage('loser proposed again', 'lost'),
  eventCoverage('fell back to classic', 'fallBack'),
  eventCoverage('acceptors recovered by themselves', 'recover'),
];
