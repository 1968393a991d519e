import { SeededRandom } from '@synod/core/simulation';
import { nodesOf, type Situation } from './comparison-input.js';
import type { Write } from './region-cluster.js';

/** The mean number of writes per region in a workload, and the max duration of a workload in ms. */
const [WRITES_PER_REGION, MAX_WORKLOAD_MS] = [100, 40_000];

/**
 * Returns a function that picks the key of a node's next write: the key that all regions share, in `shared` percent of cases, and otherwise
 * a key that only this node writes.
 */
export const keysOf =
  ({ shared }: Situation, random: SeededRandom): ((node: string) => string) =>
  (node) =>
    random.chance(10 * shared) ? 'everybody' : node;

/** Generates the workload: writes at random times, at each region's rate. A region with a low rate still writes once. */
export const writesIn = (situation: Situation): readonly Write[] => {
  const random = new SeededRandom(1);
  const keyOf = keysOf(situation, random);
  const nodes = nodesOf(situation);
  const total = situation.places.reduce((sum, { writes }) => sum + writes, 0);
  const durationMs = Math.min(MAX_WORKLOAD_MS, (1000 * WRITES_PER_REGION * nodes.length) / total);
  return situation.places
    .flatMap(({ writes }, i) =>
      Array.from({ length: Math.max(Math.sign(writes), Math.round((writes * durationMs) / 1000)) }, () => ({
        at: random.below(durationMs),
        node: nodes[i] as string,
      })),
    )
    .sort((one, other) => one.at - other.at)
    .map((write) => ({ ...write, key: keyOf(write.node) }));
};
