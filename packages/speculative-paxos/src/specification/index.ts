/** `@synod/speculative-paxos/specification`: an executable specification of Speculative Paxos, and bounded models for exploring it. */

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { type SpeculativePaxosWorld, speculativePaxosWorld } from './model.js';
/** @internal */
export { type State, type Steps, speculativePaxosSpecification } from './specification.js';
