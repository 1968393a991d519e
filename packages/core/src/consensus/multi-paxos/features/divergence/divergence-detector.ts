import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { ResultDigests } from '../../../../replication/divergence/result-digests.js';
import { isMajority } from '../../health/majority.js';
import type { MembershipView } from '../../members/membership-view.js';
import type { DigestMismatch, MultiPaxosMessage } from '../../messages.js';
import { type DigestGroups, type DigestPart, LearnerDigestTable } from './learner-digest-table.js';

/**
 * Time in ms for which replicas' results are not compared, after differing results caused a comparison of their states. Results that contain
 * a clock reading always differ, and would trigger it constantly. The comparison of writes pauses only if the writes differed.
 */
const COMPARISON_COOLDOWN_MS = 600_000;

/**
 * Detects diverged replicas by comparing the digests that learners report of their results, their writes and, where available, their states.
 * Notifies this node's learner if it differs from the majority, or if there is no majority; the learner then decides by comparing states.
 * If another learner diverges, warns the operator once.
 */
export class DivergenceDetector {
  readonly #reported: LearnerDigestTable;
  /** The slot at which two learners' state digests last matched. A later divergence is reported as starting here. */
  #equalBelow = 0;
  #isWarned = false;
  #cooldownUntil = { results: Number.NEGATIVE_INFINITY, writes: Number.NEGATIVE_INFINITY };
  /** The part of the digests in which the last difference was found. */
  #differing: DigestPart = 'results';
  /**
   * The nodes whose replicas differ from this node's, each with the slots in question, for the node's status. They stop if the majority has
   * this node's state.
   */
  readonly #diverged = new Map<string, string>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<MembershipView, 'learners'>,
  ) {
    this.#reported = new LearnerDigestTable(roster);
  }

  /** Handles a learner's report of digests. */
  onDigests(node: string, resultDigests: ResultDigests): void {
    const at = resultDigests.first + resultDigests.digests.length;
    // Remove the reporting learner from the list of diverged nodes. It has either recovered, or the comparison below detects it again.
    this.#clearDiverged([node]);
    for (const { states, ...slots } of this.#reported.add(node, resultDigests)) {
      const part = (['writes', 'results'] as const).find((each) => slots[each] !== undefined && !this.#isCoolingDown(each));
      const slot = part && slots[part];
      if (part !== undefined || states === 'other') this.#differing = part ?? 'results';
      if (states === 'other' && this.#statesDiffer(slot ?? Math.min(this.#equalBelow, at - 1), slot ?? at - 1, at)) return;
      if (slot !== undefined) return this.#answersDiffer(slot);
      if (states === 'other') return;
      if (states === 'same') this.#equalBelow = at;
    }
  }

  /**
   * Notes that a learner suspected of divergence keeps running, because only its command results differ or no state has a majority. Pauses
   * the comparison of results for a while.
   */
  onLearnerContinues(node: string): void {
    this.#coolDown();
    this.#clearDiverged([node]);
  }

  /** Notes that this node's replica was repaired: discards its old digests, and resumes comparing command results immediately. */
  repaired(): void {
    this.#cooldownUntil = { results: Number.NEGATIVE_INFINITY, writes: Number.NEGATIVE_INFINITY };
    this.#reported.delete(this.#own);
  }

  /**
   * Handles learners whose state digests differ at slot `at`, after a divergence in the slots `from` to `to`. Returns false if too few have
   * reported to know the majority's state.
   */
  #statesDiffer(from: number, to: number, at: number): boolean {
    const groups = this.#reported.byState(at);
    if (!this.#isMajority(groups[0]) && groups.flat().length < this.roster.learners.length) return false;
    this.#onDivergence(from, to, groups, 'hold another state');
    return true;
  }

  #answersDiffer(slot: number): void {
    const groups = this.#reported.bySlot(slot, this.#differing);
    const sameState = this.#reported.sameStateAfter(slot);
    const isKnown = this.#isMajority(sameState);
    if (isKnown && groups.flat().every((node) => sameState.includes(node))) {
      this.#clearDiverged(sameState);
      return this.#notifyLearner(slot, slot, groups, 'hold the same');
    }
    // A node that has the majority's state is correct, even if its command results differ.
    const isRight = isKnown && sameState.includes(this.#own);
    if (!isRight || groups[0]?.includes(this.#own)) this.#onDivergence(slot, slot, groups, 'answered otherwise');
  }

  #onDivergence(from: number, to: number, groups: DigestGroups, others: 'hold another state' | 'answered otherwise'): void {
    const [largestGroup = []] = groups;
    const hasMajority = this.#isMajority(largestGroup);
    const known = groups.flat();
    // Spec rule "outvote: a majority has another digest"
    if (hasMajority && known.includes(this.#own) && !largestGroup.includes(this.#own))
      return this.#notifyLearner(from, to, [largestGroup], others);
    const slots = from === to ? `slot ${from}` : `slots ${from} to ${to}`;
    // List the nodes that differ from this one as diverged right away, because they may stop before enough reports arrive to show a
    // majority.
    const same = groups.find((nodes) => nodes.includes(this.#own)) ?? largestGroup;
    for (const node of known) if (!same.includes(node)) this.#diverged.set(node, slots);
    this.#updateGauge();
    if (hasMajority)
      return this.#warn(known.filter((node) => !largestGroup.includes(node)).join(' and '), slots, largestGroup.join(' and '));
    // Conclude that no digest has a majority only once all learners have reported, because a missing report could still create one.
    if (known.length === this.roster.learners.length && !this.#isCoolingDown(this.#differing))
      this.#notifyLearner(from, to, groups, 'differ');
  }

  #warn(minority: string, slots: string, majority: string): void {
    if (this.#isWarned) return;
    this.#isWarned = true;
    const reason = `${minority} diverged from ${majority} at ${slots}. A replica whose state differs from the majority stops, and logs the cause`;
    this.effects.notify({ event: 'replicas differ', reason });
    this.context.logger.error(reason);
  }

  /**
   * Notifies this node's learner that its digests of the slots `from` to `to` differ from other learners'. The learner then checks whether
   * it has diverged, and stops or continues.
   */
  #notifyLearner(from: number, to: number, groups: DigestGroups, majorityStatus: DigestMismatch['most']): void {
    if (majorityStatus !== 'hold another state') this.#coolDown();
    const others = groups.flat().filter((node) => node !== this.#own);
    if (this.roster.learners.includes(this.#own))
      this.effects.send(this.context.address('learner'), { kind: 'contradicted', from, to, others, most: majorityStatus });
  }

  get #own(): string {
    return this.context.self.node;
  }

  #coolDown(): void {
    this.#cooldownUntil.results = this.#cooldownUntil[this.#differing] = this.context.now() + COMPARISON_COOLDOWN_MS;
  }

  #isCoolingDown(part: DigestPart): boolean {
    return this.context.now() < this.#cooldownUntil[part];
  }

  #isMajority(nodes: readonly string[] = []): boolean {
    return isMajority(nodes.length, this.roster);
  }

  #clearDiverged(nodes: readonly string[]): void {
    if (nodes.filter((node) => this.#diverged.delete(node)).length > 0) this.#updateGauge();
  }

  /** Exposes the diverged nodes to operators, since a stopped node cannot report itself. */
  #updateGauge(): void {
    this.context.gauges.alone = this.#diverged.size > 0 ? Object.fromEntries(this.#diverged) : undefined;
  }
}
