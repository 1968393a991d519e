import { nodesOf, type Situation } from '../../../packages/playground/src/regions/comparison-input.js';
import { programFor } from '../../../packages/playground/src/regions/example-program.js';
import { type Contender, contendersIn } from '../../../packages/playground/src/regions/protocol-configurations.js';

/** Four zones of one region, where every protocol is applicable. */
export const ZONES: Situation = {
  places: ['zone 1', 'zone 2', 'zone 3', 'zone 4'].map((name) => ({ name, writes: 5 })),
  roundTrips: [[], [1], [1, 1], [1, 1, 1]],
  shared: 5,
};

/** The programs that the page shows for `ZONES`: one for each protocol, and one with custom quorums. */
export const REGION_PROGRAMS: readonly (Contender & { readonly program: string })[] = contendersIn(ZONES)
  .slice(ZONES.places.length)
  .map((contender) => ({ ...contender, program: programFor(contender.choice, nodesOf(ZONES)) }));
