import type { Invariant } from '@synod/core/simulation';
import { ObserverDispatcher } from '../../../packages/core/src/simulation/observer-dispatcher.js';

/** Returns observers that throw at the first step that violates one of these invariants. */
export const observersOf = (invariants: readonly Invariant[]): ObserverDispatcher =>
  new ObserverDispatcher(
    invariants.map(({ name, watch }) =>
      watch((violation) => {
        throw new Error(`${name}: ${violation}`);
      }),
    ),
  );
