import type { World } from '../../specification/explore.js';
import type { State, Steps, Told } from './outcome-specification.js';

const TOLD: readonly Told[] = ['done', 'never', 'unknown'];
/** Max number of executions to explore. A second one already violates the specification. */
const MOST = 2;

/** Bounded model for checking `outcomeSpecification`. */
export const outcomeWorld: World<State, Steps> = {
  tries: {
    send: () => [{}],
    execute: ({ happened }) => (happened < MOST ? [{}] : []),
    end: () => [{}],
    forget: () => [{}],
    // Bound the history of reports, since only its end matters.
    tell: ({ told }) => (told.length <= TOLD.length ? TOLD.map((outcome) => ({ outcome })) : []),
  },
};
