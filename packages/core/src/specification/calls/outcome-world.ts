import type { BoundedModel } from '../explore.js';
import type { State, Steps, Told } from './outcome-specification.js';

const REPORTED_OUTCOMES: readonly Told[] = ['done', 'never', 'unknown'];
/** Max number of executions to explore. A second one already violates the specification. */
const MAX_EXECUTIONS = 2;

/** Bounded model for checking `outcomeSpecification`. */
export const outcomeWorld: BoundedModel<State, Steps> = {
  tries: {
    send: () => [{}],
    execute: ({ happened }) => (happened < MAX_EXECUTIONS ? [{}] : []),
    end: () => [{}],
    forget: () => [{}],
    // Bound the history of reports, since only its end matters.
    tell: ({ told }) => (told.length <= REPORTED_OUTCOMES.length ? REPORTED_OUTCOMES.map((outcome) => ({ outcome })) : []),
  },
};
