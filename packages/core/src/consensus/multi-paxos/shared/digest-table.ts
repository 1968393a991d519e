import { DigestSeries } from '../../../replication/divergence/digest-series.js';
import { type Vote, vote } from './learner-majority.js';
import type { MembershipView } from './membership-view.js';

/** The recent digests of one kind that each learner has reported, by log position. Only members are compared. */
export class DigestTable<Digest> {
  readonly #series = new Map<string, DigestSeries<Digest>>();
  /** The highest position that each learner has reported while its state was a copy. */
  readonly #copiedUpTo = new Map<string, number>();

  /** `capacity` is the max number of digests per learner. */
  constructor(
    private readonly membershipView: Pick<MembershipView, 'learners'>,
    private readonly capacity: number,
  ) {}

  of(node: string): DigestSeries<Digest> {
    let series = this.#series.get(node);
    if (series !== undefined) return series;
    for (const known of this.#series.keys()) if (!this.membershipView.learners.includes(known)) this.#series.delete(known);
    this.#series.set(node, (series = new DigestSeries(this.capacity)));
    return series;
  }

  /** Withdraws the votes of `node` up to `position`. Reports may arrive in any order, so only a later position restores its vote. */
  markCopy(node: string, position: number): void {
    this.#copiedUpTo.set(node, Math.max(position, this.#copiedUpTo.get(node) ?? 0));
  }

  /** Returns the first position from `from` on at which another learner contradicts `node`. */
  firstDispute(node: string, from: number): number | undefined {
    const [own, { learners }] = [this.of(node), this.membershipView];
    if (own.end <= from || !learners.includes(node)) return undefined;
    const first = Math.min(...learners.map((other) => (other === node ? Infinity : own.firstDifference(this.of(other), from))));
    return first < Infinity ? first : undefined;
  }

  vote(position: number): Vote {
    return vote(
      this.membershipView,
      (node) => this.#series.get(node)?.at(position),
      (node) => position <= (this.#copiedUpTo.get(node) ?? -1),
    );
  }
}
