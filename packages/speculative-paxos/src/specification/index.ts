/** `@synod/speculative-paxos/specification`: an executable specification of Speculative Paxos, and bounded models for exploring it. */

export { type SpeculativePaxosWorld, speculativePaxosWorld } from './model.js';
export { type State, type Steps, speculativePaxosSpecification } from './specification.js';
