import type { Invariant } from '@synod/core/simulation';
import { Observers } from '../../../packages/core/src/simulation/observer-dispatcher.js';

/** Returns observers that throw at the first step that violates one of these invariants. */
export const observersOf = (invariants: readonly Invariant[]): Observers =>
  new Observers(
    invariants.map(({ name, watch }) =>
      watch((violation) => {
        throw new Error(`${name}: ${violation}`);
      }),
    ),
  );
