import type { Specified } from '@synod/core/simulation';
import { fastPaxosSpecification } from '../specification/specification.js';

/** Returns the specification against which AsSpecified checks the roles, for the given number of fast steps per ballot. */
export const specifiedWith = (steps: number): Specified => ({
  specification: (electorate) => fastPaxosSpecification(electorate, steps),
  steps: ['open'],
  hasFastSteps: true,
});
