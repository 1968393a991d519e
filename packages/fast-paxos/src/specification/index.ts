/**
 * An executable specification of Fast Paxos that follows the paper: for reading, model checking, and validating the real roles.
 * (`@synod/core/specification`)
 */

export { type FastDecreeWorld, fastDecreeWorld, fastLogWorld } from './models.js';
export { fastPaxosSpecification, type Steps as FastPaxosSteps } from './specification.js';
