import type { Invariant } from '@synod/core/simulation';
import { Observers } from '../../../packages/core/src/simulation/observer-dispatcher.js';

/** What watches a transcript: throws at the first step that breaks one of these. */
export const observersOf = (invariants: readonly Invariant[]): Observers =>
  new Observers(
    invariants.map(({ name, watch }) =>
      watch((violation) => {
        throw new Error(`${name}: ${violation}`);
      }),
    ),
  );
