/** `@synod/durable-actors/specification`: the commit rule of durable actors as an executable specification, with a model of two owners. */

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { type CommitBounds, commitModel } from './commit-model.js';
/** @internal */
export { commitSpecification, type State as CommitState, type Steps as CommitSteps } from './commit-specification.js';
