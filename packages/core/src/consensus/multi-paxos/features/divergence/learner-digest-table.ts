import type { ResultDigests } from '../../../../replication/divergence/result-digests.js';
import type { Roster } from '../../members/membership-view.js';

/**
 * Min number of slots whose result digests are kept per learner. A learner that lags further behind cannot be compared with it. Up to twice
 * as many are kept, so that trimming is rare.
 */
const MIN_RETAINED_SLOTS = 8192;
/** Number of state digests retained per learner. */
const MAX_STATE_DIGESTS = 4;

/** The digests that one learner has reported. */
interface LearnerDigests {
  first: number;
  readonly digests: number[];
  /** Recent hashes of this learner's state. Each was taken when the learner had executed exactly the slots below `at`. */
  readonly states: readonly { readonly at: number; readonly digest: string }[];
}

/** Learners grouped by equal digest, largest group first. Learners without a known digest are omitted. */
export type DigestGroups = readonly (readonly string[])[];

/** The result of comparing a learner's report with another learner's. */
export interface DigestComparison {
  /** The first slot in which the two learners' command results differ, if any. */
  readonly slot: number | undefined;
  /** Whether the two learners have the same state after the last slot of the report. Undefined unless both state digests are known. */
  readonly states: 'same' | 'other' | undefined;
}

/** Stores the recent digests that each learner has reported of its command results and of its state, to detect diverged replicas. */
export class LearnerDigestTable {
  readonly #byLearner = new Map<string, LearnerDigests>();

  constructor(private readonly roster: Pick<Roster, 'learners'>) {}

  /** Stores a report, and compares it with those of the other learners. Nodes that have left or not yet joined are not compared. */
  add(node: string, { first, digests, state }: ResultDigests): readonly DigestComparison[] {
    const at = first + digests.length;
    const before = this.#byLearner.get(node);
    const isContiguous = before !== undefined && before.first + before.digests.length === first;
    const all = isContiguous ? before.digests : [];
    all.push(...digests);
    if (all.length >= 2 * MIN_RETAINED_SLOTS) all.splice(0, all.length - MIN_RETAINED_SLOTS);
    // Drop an earlier, different state digest for the same slot, because the learner may have been repaired since.
    const earlier = (before?.states ?? []).filter((known) => known.at !== at || known.digest === state || state === '');
    const states = [...earlier.slice(1 - MAX_STATE_DIGESTS), ...(state === '' ? [] : [{ at, digest: state }])];
    this.#byLearner.set(node, { first: at - all.length, digests: all, states });
    const { learners } = this.roster;
    if (!learners.includes(node)) return [];
    const others = [...this.#byLearner].filter(([other]) => other !== node && learners.includes(other));
    return others.map(([, known]) => {
      const otherState = stateOf(known, at);
      const isKnown = otherState !== undefined && state !== '';
      return { slot: differingSlot({ first, digests }, known), states: isKnown ? (otherState === state ? 'same' : 'other') : undefined };
    });
  }

  delete(node: string): void {
    this.#byLearner.delete(node);
  }

  byAnswer(slot: number): DigestGroups {
    return this.#groupsBy(({ first, digests }) => digests[slot - first] || undefined);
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

const differingSlot = ({ first, digests }: Pick<ResultDigests, 'first' | 'digests'>, known: LearnerDigests): number | undefined => {
  const end = Math.min(first + digests.length, known.first + known.digests.length);
  for (let slot = Math.max(first, known.first); slot < end; slot++) {
    const one = digests[slot - first];
    const two = known.digests[slot - known.first];
    if (one !== 0 && two !== 0 && one !== two) return slot;
  }
  return undefined;
};
