import type { ResultDigests } from '../../../../replication/divergence/result-digests.js';
import type { Roster } from '../../members/roster.js';

/**
 * Min number of slots retained per learner, which is how far the others may lag behind it. Up to twice as many are kept, so that trimming
 * is rare.
 */
const MIN_RETAINED_SLOTS = 8192;
/** Number of state digests retained per learner. */
const MAX_STATE_DIGESTS = 4;

/** The digests that one learner has reported. */
interface LearnerDigests {
  first: number;
  readonly digests: number[];
  /** State digests, each taken after all slots below `at`. */
  readonly states: readonly { readonly at: number; readonly digest: string }[];
}

/** Learners grouped by equal digest, largest group first. Learners without a known digest are omitted. */
export type DigestGroups = readonly (readonly string[])[];

/** The result of comparing a learner's report with another learner's. */
export interface DigestComparison {
  /** The first slot in which their answers differ. */
  readonly slot: number | undefined;
  /** How their states compare after the report's last slot. Undefined unless both are known. */
  readonly states: 'same' | 'other' | undefined;
}

/** Stores the recent answer digests and state digests that each learner has reported. */
export class LearnerDigestTable {
  readonly #told = new Map<string, LearnerDigests>();

  constructor(private readonly roster: Pick<Roster, 'learners'>) {}

  /** Stores a report, and compares it with the reports of each other learner. */
  add(node: string, { first, digests, state }: ResultDigests): readonly DigestComparison[] {
    const at = first + digests.length;
    const before = this.#told.get(node);
    const goesOn = before !== undefined && before.first + before.digests.length === first;
    const all = goesOn ? before.digests : [];
    all.push(...digests);
    if (all.length >= 2 * MIN_RETAINED_SLOTS) all.splice(0, all.length - MIN_RETAINED_SLOTS);
    // A repaired learner reports another state for the same slot.
    const earlier = (before?.states ?? []).filter((known) => known.at !== at || known.digest === state || state === '');
    const states = [...earlier.slice(1 - MAX_STATE_DIGESTS), ...(state === '' ? [] : [{ at, digest: state }])];
    this.#told.set(node, { first: at - all.length, digests: all, states });
    const others = [...this.#told].filter(([other]) => other !== node);
    return others.map(([, known]) => {
      const there = stateOf(known, at);
      const isKnown = there !== undefined && state !== '';
      return { slot: differingSlot({ first, digests }, known), states: isKnown ? (there === state ? 'same' : 'other') : undefined };
    });
  }

  forget(node: string): void {
    this.#told.delete(node);
  }

  byAnswer(slot: number): DigestGroups {
    return this.#groupsBy(({ first, digests }) => digests[slot - first] || undefined);
  }

  /** Groups the learners by their state after all slots below `at`. */
  byState(at: number): DigestGroups {
    return this.#groupsBy((told) => stateOf(told, at));
  }

  /** Returns the largest group of learners known to have the same state at some point after `slot`. */
  alikeAfter(slot: number): readonly string[] {
    const places = new Set([...this.#told.values()].flatMap(({ states }) => states.map(({ at }) => at).filter((at) => at > slot)));
    const parties = Array.from(places, (at) => this.byState(at)[0] ?? []);
    return parties.sort((a, b) => b.length - a.length)[0] ?? [];
  }

  #groupsBy(did: (told: LearnerDigests) => number | string | undefined): DigestGroups {
    const groups = new Map<number | string, string[]>();
    for (const node of this.roster.learners) {
      const told = this.#told.get(node);
      const done = told && did(told);
      if (done !== undefined) groups.set(done, [...(groups.get(done) ?? []), node]);
    }
    return [...groups.values()].sort((a, b) => b.length - a.length);
  }
}

const stateOf = ({ states }: LearnerDigests, at: number): string | undefined => states.find((one) => one.at === at)?.digest;

const differingSlot = ({ first, digests }: Pick<ResultDigests, 'first' | 'digests'>, known: LearnerDigests): number | undefined => {
  const end = Math.min(first + digests.length, known.first + known.digests.length);
  for (let slot = Math.max(first, known.first); slot < end; slot++) {
    const [one, two] = [digests[slot - first], known.digests[slot - known.first]];
    if (one !== 0 && two !== 0 && one !== two) return slot;
  }
  return undefined;
};
