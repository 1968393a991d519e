import { hasLegacyRules } from './behaviour-version.js';
import type { Databases } from './databases.js';
import type { Integer } from './integers.js';
import { Failure } from './reply.js';
import { chargeReads } from './work-counter.js';

type Random = Pick<Databases, 'nextRandom'>;

/**
 * A collection whose elements can be fetched by index, for random sampling. Their order must be the same at every replica, so that all
 * replicas pick the same elements.
 */
interface RankedCollection<T> {
  readonly size: number;
  at(rank: number): T | undefined;
}

const MAX_REPEATED_PICKS = 100_000;

/** True if Redis refuses the `count` of a random-sampling command even for a missing key, because the reply's length would overflow. */
export const overflowsReply = (count: Integer, withValues: boolean): boolean => {
  const limit = withValues ? 2 ** 62 : 2 ** 63;
  return count <= -limit || count >= limit;
};

/**
 * Validates the `count` of a random-sampling command such as HRANDFIELD, and returns an error if it is out of range. `withValues` means
 * that the reply has two items per pick.
 */
export const checkPickCount = (count: Integer, what: 'fields' | 'members', withValues: boolean): Failure | undefined => {
  if (count < -MAX_REPEATED_PICKS) return new Failure(`ERR value is out of range: at most ${MAX_REPEATED_PICKS} ${what}`);
  return overflowsReply(count, withValues) && !hasLegacyRules() ? new Failure('ERR value is out of range') : undefined;
};

/** The cost of picking one random element, as a number of element reads that count against a script's or transaction's work limit. */
const READS_PER_PICK = 10;

/**
 * Picks `count` distinct elements, or all if there are fewer. With a negative count, picks `-count` elements that may repeat. Each pick takes
 * logarithmic time.
 */
export const randomSample = <T>(from: RankedCollection<T>, count: number, random: Random): T[] => {
  const { size } = from;
  const length = count < 0 ? -count : Math.min(count, size);
  chargeReads(READS_PER_PICK * length);
  if (count < 0 || length === 1) return Array.from({ length }, () => from.at(random.nextRandom() % size)!);
  const remaining = new UndrawnIndexes(size);
  return Array.from({ length }, (_, taken) => from.at(remaining.take(random.nextRandom() % (size - taken)))!);
};

/**
 * The indexes that have not been drawn yet, for sampling without replacement. It is a sparse Fenwick tree, in which node `i` covers the `i
 * & -i` indexes below `i`.
 */
class UndrawnIndexes {
  /** A sparse Fenwick tree of the indexes already sampled: maps each tree node to the number of sampled indexes in its range. */
  readonly #taken = new Map<number, number>();

  constructor(private readonly size: number) {}

  /** Removes and returns the `nth` index among those that have not been drawn yet. */
  take(nth: number): number {
    let [rank, skip] = [0, nth];
    for (let width = 2 ** (31 - Math.clz32(this.size)); width > 0; width >>= 1) {
      const node = rank + width;
      if (node > this.size) continue;
      const taken = this.#taken.get(node) ?? 0;
      if (width - taken > skip) this.#taken.set(node, taken + 1);
      else {
        rank = node;
        skip -= width - taken;
      }
    }
    return rank;
  }
}
