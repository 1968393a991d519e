/** `@synod/speculative-paxos/specification`: an executable specification of Speculative Paxos, and bounded models for exploring it. */
export { type State, type Steps, speculativePaxosSpecification } from './specification.js';
export { type SpeculativePaxosWorld, speculativePaxosWorld } from './world.js';
