/** `@synod/epaxos/specification`: an executable specification of Egalitarian Paxos, and bounded models for exploring it. */

export { type ForgettingState, type ForgettingSteps, forgettingSpecification, forgettingWorld } from './compaction.js';
export { type EgalitarianPaxosWorld, egalitarianPaxosWorld } from './model.js';
export { egalitarianPaxosSpecification, type State, type Steps } from './specification.js';
