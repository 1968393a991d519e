/** `@synod/epaxos/specification`: an executable specification of Egalitarian Paxos, and bounded models for exploring it. */

export { type ForgettingState, type ForgettingSteps, forgettingSpecification, forgettingWorld } from './forgetting.js';
export { egalitarianPaxosSpecification, type State, type Steps } from './specification.js';
export { type EgalitarianPaxosWorld, egalitarianPaxosWorld } from './world.js';
