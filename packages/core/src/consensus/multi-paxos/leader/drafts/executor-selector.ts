import type { ActorContext } from '../../../../actor/actor.js';
import type { MultiPaxosOptions } from '../../shared/options.js';
import { isKnownDown } from '../../shared/peer-liveness.js';
import type { Placement } from '../../shared/role-placement.js';

/** Time in ms for which one slow drafting step makes the leader expect others. */
const SLOW_STEP_TTL_MS = 60_000;
/** Time in ms for which an executor that has not responded is the last choice. */
const PENALTY_MS = 5000;
/** Max factor by which timeouts in a row extend the next one. */
const MAX_TIMEOUT_FACTOR = 256;

/**
 * Selects the learner that drafts a leader's entries. It outlives ballots, because a step that blocks the leader's node for too long ends
 * the ballot. These rules affect only liveness. (`RULES.md` §4.14)
 */
export class ExecutorSelector {
  /** True from the decision to activate a version until its migration is drafted. */
  isMigrationWanted = false;
  /** The time in ms that the slowest trial of that migration has taken. */
  migrationMs = 0;
  /** The time until which no other node may propose, so that a large or unlucky write gets its turn. */
  reservedUntil = Number.NEGATIVE_INFINITY;
  #slowStep = { ms: 0, at: Number.NEGATIVE_INFINITY };
  readonly #timedOutAt = new Map<string, number>();
  #timeoutFactor = 1;

  constructor(
    private readonly context: ActorContext,
    private readonly options: Pick<MultiPaxosOptions, 'retry' | 'election'>,
  ) {}

  onSlowStep(ms: number): void {
    const now = this.context.now();
    if (ms >= this.expectedMs(now) / 2) this.#slowStep = { ms, at: now };
  }

  /** Returns the time for which drafting batches may block an executor, or 0 if no recent step was slow. */
  expectedMs(now: number): number {
    return now < this.#slowStep.at + SLOW_STEP_TTL_MS ? this.#slowStep.ms : 0;
  }

  /** Returns the time after which an executor is replaced. */
  timeoutMs(expectedMs: number): number {
    return this.options.retry * this.#timeoutFactor + 2 * expectedMs;
  }

  onTimeout(node: string): void {
    this.#timedOutAt.set(node, this.context.now());
    this.#timeoutFactor = Math.min(2 * this.#timeoutFactor, MAX_TIMEOUT_FACTOR);
  }

  onDrafted(): void {
    this.#timeoutFactor = 1;
  }

  /** Returns the learners that may draft, best first: this node's, those of other voters, and then read replicas. */
  candidates({ learners, acceptors }: Placement, excluded: ReadonlySet<string>): readonly string[] {
    const { context } = this;
    const now = context.now();
    for (const [node, at] of this.#timedOutAt)
      if (now >= at + PENALTY_MS + this.timeoutMs(0) || !learners.includes(node)) this.#timedOutAt.delete(node);
    const timedOutAt = (node: string): number => this.#timedOutAt.get(node) ?? Number.MIN_SAFE_INTEGER;
    const rank = (node: string): number => (node === context.self.node ? 0 : acceptors.includes(node) ? 1 : 2);
    const reachable = learners.filter((node) => !isKnownDown(context, node));
    return (reachable.length > 0 ? reachable : learners)
      .filter((node) => !excluded.has(node))
      .sort((a, b) => timedOutAt(a) - timedOutAt(b) || rank(a) - rank(b));
  }

  /** Returns the executor for a step of `expectedMs`, or undefined if there is none for now. */
  select(placement: Placement, excluded: ReadonlySet<string>, expectedMs: number): string | undefined {
    const { context } = this;
    const own = context.self.node;
    const fitsLeader = expectedMs <= this.options.election.max / 2;
    if (fitsLeader && excluded.size === 0 && this.#timedOutAt.size === 0 && placement.learners.includes(own)) return own;
    const candidates = this.candidates(placement, excluded);
    if (fitsLeader || !candidates.includes(own)) return candidates[0];
    // No announcement keeps the followers from electing another leader during such a step.
    const isSpare = (node: string, isUp: (voter: string) => boolean): boolean =>
      node !== own && placement.quorum.isPhase2(new Set(placement.acceptors.filter((voter) => voter !== node && isUp(voter))));
    const spare = candidates.find((node) => isSpare(node, (voter) => !isKnownDown(context, voter)));
    // A node that seems to be down may still be running an earlier attempt.
    const mayGetSpare =
      context.now() < this.#slowStep.at + this.#slowStep.ms && placement.learners.some((node) => isSpare(node, () => true));
    return spare ?? (mayGetSpare ? undefined : own);
  }
}
