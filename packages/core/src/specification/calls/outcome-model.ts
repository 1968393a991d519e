import type { BoundedModel } from '../model-checker.js';
import type { State, Steps, Told } from './outcome-specification.js';

const REPORTED_OUTCOMES: readonly Told[] = ['done', 'never', 'unknown'];
/**
 * Max number of times that the model lets one command execute. Two suffice, because a second execution already violates the specification.
 */
const MAX_EXECUTIONS = 2;

/** Bounded model for checking `outcomeSpecification`. */
export const outcomeWorld: BoundedModel<State, Steps> = {
  tries: {
    send: () => [{}],
    execute: ({ happened }) => (happened < MAX_EXECUTIONS ? [{}] : []),
    end: () => [{}],
    forget: () => [{}],
    // Stop reporting outcomes to the caller after a few reports, to keep the model finite. Only the last reports affect what is allowed
    // next.
    tell: ({ told }) => (told.length <= REPORTED_OUTCOMES.length ? REPORTED_OUTCOMES.map((outcome) => ({ outcome })) : []),
  },
};
