/**
 * An executable specification of Fast Paxos that follows the paper: for reading, model checking, and validating the real roles.
 * (`@synod/core/specification`)
 */

// ── Internal: only Synod's own packages and tests need these.

/** @internal */
export { type FastDecreeWorld, fastDecreeWorld, fastLogWorld } from './models.js';
/** @internal */
export { fastPaxosSpecification, type Steps as FastPaxosSteps } from './specification.js';
/** @internal */
export { switchSpecification, switchWorld } from './switch-specification.js';
