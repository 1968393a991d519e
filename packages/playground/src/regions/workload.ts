import type { Caller, SeededRandom } from '@synod/core/simulation';
import { nodesOf, type Situation } from './comparison-input.js';

/** The mean number of writes per region in a workload, and the max duration of a workload in ms. */
const [WRITES_PER_REGION, MAX_WORKLOAD_MS] = [100, 40_000];
/** The min expected number of writes in a region that has any. */
const MIN_WRITES_PER_REGION = 8;

/** Picks the key of a node's next write: the key that all regions share, in `shared` percent of cases, and otherwise the node's own. */
export const keyOf = ({ shared }: Situation, node: string, random: SeededRandom): string =>
  random.chance(10 * shared) ? 'everybody' : node;

/** Returns the callers, which write at random times at each region's rate, and the duration. A very low rate is raised, to get samples. */
export const loadIn = (situation: Situation): { readonly callers: readonly Caller[]; readonly durationMs: number } => {
  const nodes = nodesOf(situation);
  const total = situation.places.reduce((sum, { writes }) => sum + writes, 0);
  const durationMs = Math.min(MAX_WORKLOAD_MS, (1000 * WRITES_PER_REGION * nodes.length) / total);
  const callers = situation.places.flatMap(({ writes }, i) =>
    writes > 0 ? { node: nodes[i] as string, perSecond: Math.max(writes, (1000 * MIN_WRITES_PER_REGION) / durationMs) } : [],
  );
  return { callers, durationMs };
};
