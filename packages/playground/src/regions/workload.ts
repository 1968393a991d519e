import { SeededRandom } from '@synod/core/simulation';
import type { Write } from './cluster.js';
import { nodesOf, type Situation } from './situation.js';

/** The mean number of writes per region in a workload, and the max duration of a workload in ms. */
const [WRITES_PER_REGION, MAX_WORKLOAD_MS] = [100, 40_000];

/** Returns a function that picks the key of a node's next write: the shared key, or the node's own. */
export const keysOf =
  ({ shared }: Situation, random: SeededRandom): ((node: string) => string) =>
  (node) =>
    random.chance(10 * shared) ? 'everybody' : node;

/** Generates the workload: writes at random times, at each region's rate. */
export const writesIn = (situation: Situation): readonly Write[] => {
  const random = new SeededRandom(1);
  const keyOf = keysOf(situation, random);
  const nodes = nodesOf(situation);
  const total = situation.places.reduce((sum, { writes }) => sum + writes, 0);
  const ends = Math.min(MAX_WORKLOAD_MS, (1000 * WRITES_PER_REGION * nodes.length) / total);
  return situation.places
    .flatMap(({ writes }, i) =>
      Array.from({ length: Math.round((writes * ends) / 1000) }, () => ({ at: random.below(ends), node: nodes[i] as string })),
    )
    .sort((one, other) => one.at - other.at)
    .map((write) => ({ ...write, key: keyOf(write.node) }));
};
