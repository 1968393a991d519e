import type { Specified } from '@synod/core/internal/simulation';
import { fastPaxosSpecification } from '../specification/specification.js';

/**
 * Returns the Fast Paxos specification against which the `AsSpecified` invariant checks simulated nodes. `steps` is the number of fast
 * rounds (steps) per ballot.
 */
export const specifiedWith = (steps: number): Specified => ({
  specification: (electorate) => fastPaxosSpecification(electorate, steps),
  steps: ['open'],
  hasFastSteps: true,
});
