/** `@synod/epaxos/specification`: an executable specification of Egalitarian Paxos, and bounded models for exploring it. */

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { type ForgettingState, type ForgettingSteps, forgettingSpecification, forgettingWorld } from './compaction.js';
/** @internal */
export { type EgalitarianPaxosWorld, egalitarianPaxosWorld } from './model.js';
/** @internal */
export { egalitarianPaxosSpecification, type State, type Steps } from './specification.js';
