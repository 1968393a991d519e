import type { ResultDigests } from '../../../../replication/divergence/result-digests.js';
import type { MembershipView } from '../../members/membership-view.js';

/**
 * Min number of slots whose result digests are kept per learner. A learner that lags further behind cannot be compared with it. Up to twice
 * as many are kept, so that trimming is rare.
 */
const MIN_RETAINED_SLOTS = 8192;
/** Number of state digests retained per learner. */
const MAX_STATE_DIGESTS = 4;

/** The two halves of a slot's digest. */
export type DigestPart = 'results' | 'writes';

/** Digests of consecutive slots, starting at `first`. An unknown digest is 0. */
type SlotRange = { readonly first: number } & Readonly<Record<DigestPart, number[]>>;

/** The digests that one learner has reported. */
interface LearnerDigests extends SlotRange {
  /** Recent hashes of this learner's state. Each was taken when the learner had executed exactly the slots below `at`. */
  readonly states: readonly { readonly at: number; readonly digest: string }[];
}

/** Learners grouped by equal digest, largest group first. Learners without a known digest are omitted. */
export type DigestGroups = readonly (readonly string[])[];

/** The result of comparing a learner's report with another learner's. */
export interface DigestComparison {
  /** The first slot in which the two learners' command results differ, if any. */
  readonly results: number | undefined;
  /** The first slot in which their writes differ, if any. */
  readonly writes: number | undefined;
  /** Whether the two learners have the same state after the last slot of the report. Undefined unless both state digests are known. */
  readonly states: 'same' | 'other' | undefined;
}

/** Stores the recent digests that each learner has reported of its results, its writes and its state, to detect diverged replicas. */
export class LearnerDigestTable {
  readonly #byLearner = new Map<string, LearnerDigests>();

  constructor(private readonly roster: Pick<MembershipView, 'learners'>) {}

  /** Stores a report, and compares it with those of the other learners. Nodes that have left or not yet joined are not compared. */
  add(node: string, { first, digests, writes, state }: ResultDigests): readonly DigestComparison[] {
    const at = first + digests.length;
    const before = this.#byLearner.get(node);
    const report: SlotRange = { first, results: [...digests], writes: digests.map((_, i) => writes?.[i] ?? 0) };
    const isContiguous = before !== undefined && before.first + before.results.length === first;
    const extended = (part: DigestPart): number[] => {
      const all = isContiguous ? before[part] : [];
      all.push(...report[part]);
      if (all.length >= 2 * MIN_RETAINED_SLOTS) all.splice(0, all.length - MIN_RETAINED_SLOTS);
      return all;
    };
    const results = extended('results');
    // Drop an earlier, different state digest for the same slot, because the learner may have been repaired since.
    const earlier = (before?.states ?? []).filter((known) => known.at !== at || known.digest === state || state === '');
    const states = [...earlier.slice(1 - MAX_STATE_DIGESTS), ...(state === '' ? [] : [{ at, digest: state }])];
    this.#byLearner.set(node, { first: at - results.length, results, writes: extended('writes'), states });
    const { learners } = this.roster;
    if (!learners.includes(node)) return [];
    const others = [...this.#byLearner].filter(([other]) => other !== node && learners.includes(other));
    return others.map(([, known]) => {
      const otherState = stateOf(known, at);
      const isKnown = otherState !== undefined && state !== '';
      return {
        results: differingSlot(report, known, 'results'),
        writes: differingSlot(report, known, 'writes'),
        states: isKnown ? (otherState === state ? 'same' : 'other') : undefined,
      };
    });
  }

  delete(node: string): void {
    this.#byLearner.delete(node);
  }

  bySlot(slot: number, part: DigestPart): DigestGroups {
    return this.#groupsBy((known) => known[part][slot - known.first] || undefined);
  }

  /** Groups the learners that reported the same state hash after executing all slots below `at`, largest group first. */
  byState(at: number): DigestGroups {
    return this.#groupsBy((learnerDigests) => stateOf(learnerDigests, at));
  }

  /** Returns the largest group of learners known to have the same state at some point after `slot`. */
  sameStateAfter(slot: number): readonly string[] {
    const positions = new Set([...this.#byLearner.values()].flatMap(({ states }) => states.map(({ at }) => at).filter((at) => at > slot)));
    const largestGroups = Array.from(positions, (at) => this.byState(at)[0] ?? []);
    return largestGroups.sort((a, b) => b.length - a.length)[0] ?? [];
  }

  #groupsBy(digestOf: (learnerDigests: LearnerDigests) => number | string | undefined): DigestGroups {
    const groups = new Map<number | string, string[]>();
    for (const node of this.roster.learners) {
      const learnerDigests = this.#byLearner.get(node);
      const groupKey = learnerDigests && digestOf(learnerDigests);
      if (groupKey !== undefined) groups.set(groupKey, [...(groups.get(groupKey) ?? []), node]);
    }
    return [...groups.values()].sort((a, b) => b.length - a.length);
  }
}

const stateOf = ({ states }: LearnerDigests, at: number): string | undefined => states.find((one) => one.at === at)?.digest;

const differingSlot = (report: SlotRange, known: SlotRange, part: DigestPart): number | undefined => {
  const end = Math.min(report.first + report[part].length, known.first + known[part].length);
  for (let slot = Math.max(report.first, known.first); slot < end; slot++) {
    const one = report[part][slot - report.first];
    const two = known[part][slot - known.first];
    if (one !== 0 && two !== 0 && one !== two) return slot;
  }
  return undefined;
};
