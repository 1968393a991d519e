import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { ResultDigests } from '../../../../replication/divergence/result-digests.js';
import type { Roster } from '../../members/roster.js';
import type { Contradicted, MultiPaxosMessage } from '../../messages.js';
import { type DigestGroups, LearnerDigestTable } from './learner-digest-table.js';

/**
 * Time in ms for which answers are not compared after differing answers caused a state comparison. Answers that contain a clock reading
 * always differ.
 */
const COMPARISON_COOLDOWN_MS = 600_000;

/**
 * Divergence detection: compares the digests that learners report of their answers and, where available, their states. Notifies this node's
 * learner if it differs from the majority, or if there is no majority; the learner then decides by comparing states. If another learner
 * diverges, warns the operator once.
 */
export class DivergenceDetector {
  readonly #reported: LearnerDigestTable;
  /** All states compared below this slot were equal. */
  #same = 0;
  #isWarned = false;
  #quietUntil = Number.NEGATIVE_INFINITY;
  /** The nodes that diverged from this one, with the slots. They stop if the majority has this node's state. */
  readonly #alone = new Map<string, string>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<Roster, 'learners'>,
  ) {
    this.#reported = new LearnerDigestTable(roster);
  }

  /** Handles a learner's report of digests. */
  told(node: string, resultDigests: ResultDigests): void {
    const at = resultDigests.first + resultDigests.digests.length;
    // A node that reports has either recovered, or has not stopped yet and will diverge again.
    this.#letGo([node]);
    for (const { slot: answered, states } of this.#reported.add(node, resultDigests)) {
      const slot = answered === undefined || this.#isQuiet ? undefined : answered;
      if (states === 'other' && this.#statesDiffer(slot ?? Math.min(this.#same, at - 1), slot ?? at - 1, at)) return;
      if (slot !== undefined) return this.#answersDiffer(slot);
      if (states === 'other') return;
      if (states === 'same') this.#same = at;
    }
  }

  /** Notes that a contradicted learner continues, because only the answers differ or no state has a majority. */
  goesOn(node: string): void {
    this.#quietUntil = this.context.now() + COMPARISON_COOLDOWN_MS;
    this.#letGo([node]);
  }

  /** Notes that this node's learner has a new state, whose answers must be compared from now on. */
  repaired(): void {
    this.#quietUntil = Number.NEGATIVE_INFINITY;
    this.#reported.forget(this.#own);
  }

  /** Handles differing states. Returns false if the majority's state is not known yet. */
  #statesDiffer(from: number, to: number, at: number): boolean {
    const groups = this.#reported.byState(at);
    if (!this.#isMost(groups[0]) && groups.flat().length < this.roster.learners.length) return false;
    this.#differ(from, to, groups, 'hold another state');
    return true;
  }

  #answersDiffer(slot: number): void {
    const groups = this.#reported.byAnswer(slot);
    const alike = this.#reported.alikeAfter(slot);
    const isKnown = this.#isMost(alike);
    if (isKnown && groups.flat().every((node) => alike.includes(node))) {
      this.#letGo(alike);
      return this.#tellLearner(slot, slot, groups, 'hold the same');
    }
    // A node that has the majority's state is correct, regardless of its answers.
    const isRight = isKnown && alike.includes(this.#own);
    if (!isRight || groups[0]?.includes(this.#own)) this.#differ(slot, slot, groups, 'answered otherwise');
  }

  #differ(from: number, to: number, groups: DigestGroups, others: 'hold another state' | 'answered otherwise'): void {
    const [most = []] = groups;
    const isMost = this.#isMost(most);
    const known = groups.flat();
    if (isMost && known.includes(this.#own) && !most.includes(this.#own)) return this.#tellLearner(from, to, [most], others);
    const slots = from === to ? `slot ${from}` : `slots ${from} to ${to}`;
    // Record the divergence now, because the other node may stop before the majority is known here.
    const same = groups.find((nodes) => nodes.includes(this.#own)) ?? most;
    for (const node of known) if (!same.includes(node)) this.#alone.set(node, slots);
    this.#show();
    if (isMost) return this.#warn(known.filter((node) => !most.includes(node)).join(' and '), slots, most.join(' and '));
    // Wait for all reports, because a missing learner may agree with one of the groups.
    if (known.length === this.roster.learners.length && !this.#isQuiet) this.#tellLearner(from, to, groups, 'differ');
  }

  #warn(few: string, slots: string, most: string): void {
    if (this.#isWarned) return;
    this.#isWarned = true;
    const reason = `${few} executed ${slots} otherwise than ${most}. Whoever holds another state than most stops, and says in its own log what has changed it`;
    this.effects.notify({ event: 'replicas differ', reason });
    this.context.logger.error(reason);
  }

  /** Notifies this node's learner, which investigates once and then stops or continues. */
  #tellLearner(from: number, to: number, groups: DigestGroups, most: Contradicted['most']): void {
    if (most !== 'hold another state') this.#quietUntil = this.context.now() + COMPARISON_COOLDOWN_MS;
    const others = groups.flat().filter((node) => node !== this.#own);
    if (this.roster.learners.includes(this.#own))
      this.effects.send(this.context.address('learner'), { kind: 'contradicted', from, to, others, most });
  }

  get #own(): string {
    return this.context.self.node;
  }

  get #isQuiet(): boolean {
    return this.context.now() < this.#quietUntil;
  }

  #isMost(nodes: readonly string[] = []): boolean {
    return nodes.length > this.roster.learners.length / 2;
  }

  #letGo(nodes: readonly string[]): void {
    if (nodes.filter((node) => this.#alone.delete(node)).length > 0) this.#show();
  }

  /** Exposes the diverged nodes to operators, since a stopped node cannot report itself. */
  #show(): void {
    this.context.gauges.alone = this.#alone.size > 0 ? Object.fromEntries(this.#alone) : undefined;
  }
}
