import { headerOf } from '../../../replication/drafts/draft-encoding.js';
import type { Entry } from '../../../replication/log/entry.js';

/**
 * The drafts in the votes of some copies, by the drafts that they build on. With too few copies, a fast vote may have lost. The later drafts
 * then show which entry has won, or that it is missing. (`RULES.md` §4.14)
 */
export class DraftLineage {
  /** By id, the length of the longest chain of drafts that builds on a draft. */
  readonly #heights = new Map<number, number>();
  readonly #ids = new Set<number>();
  readonly #lost = new Set<number>();

  /** `votes` are the entries of all copies, with their slots. `stateId` is that of the snapshot from which the replay starts. */
  constructor(votes: readonly { readonly slot: number; readonly entry: Entry }[], stateId: number) {
    this.#ids.add(stateId);
    for (const { entry } of votes.toSorted((a, b) => b.slot - a.slot)) {
      const header = headerOf(entry.draft);
      if (header === undefined) continue;
      this.#ids.add(header.id);
      this.#heights.set(header.base, Math.max(this.#heights.get(header.base) ?? 0, this.#heightOf(entry) + 1));
    }
  }

  #heightOf({ draft }: Entry): number {
    return this.#heights.get(headerOf(draft)?.id ?? Number.NaN) ?? 0;
  }

  /** Returns the rival on which the most later drafts build, or `picked` if none has more than that. */
  select(picked: Entry, rivals: readonly Entry[]): Entry {
    return rivals.reduce((best, rival) => (this.#heightOf(rival) > this.#heightOf(best) ? rival : best), picked);
  }

  /** Records an entry that the replay has found outdated. It may have taken effect if its base is missing. */
  onOutdated({ draft }: Entry): void {
    const header = headerOf(draft);
    if (header === undefined || header.base <= 0) return;
    if (this.#lost.has(header.base) || !this.#ids.has(header.base)) this.#lost.add(header.id);
  }

  /** The number of drafts that may have taken effect, and could not be applied. */
  get lostCount(): number {
    return this.#lost.size;
  }
}
