import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { ResultDigests } from '../../../../replication/divergence/digest-log.js';
import { formatSlots } from '../../../../replication/divergence/divergence-report.js';
import { DigestTable } from '../../health/digest-table.js';
import { reportDifference } from '../../health/health-context.js';
import type { Vote } from '../../health/majority.js';
import type { MembershipView } from '../../members/membership-view.js';
import type { DigestMismatch, MultiPaxosMessage } from '../../messages.js';

/**
 * Time in ms for which results are not compared, after differing results caused a comparison of states. Results that contain a clock
 * reading always differ, and would trigger it constantly. If the writes differed, later differences in writes wait as long.
 */
const COOLDOWN_MS = 600_000;
/** Max number of slot digests per learner. A learner that lags further behind cannot be compared with it. */
const MAX_SLOT_DIGESTS = 12_288;
const MAX_STATE_DIGESTS = 4;
/** Time in ms after which a difference is logged although too few learners have reported to settle it. */
const UNSETTLED_TIMEOUT_MS = 10_000;

/** The two halves of a slot's digest. */
const PARTS = ['writes', 'results'] as const;
type Part = (typeof PARTS)[number];

/**
 * Compares the digests that learners report of their results, their writes and, where that is cheap, their states. Notifies this node's
 * learner if it differs from the majority, or if there is no majority. If another learner differs, warns the operator once.
 */
export class DivergenceDetector {
  readonly #slots: Readonly<Record<Part, DigestTable<number>>>;
  readonly #states: DigestTable<string>;
  /** The slot after each learner's last report. */
  readonly #reportedEnd = new Map<string, number>();
  /** The position at which two learners' states last matched. A later divergence is reported as starting here. */
  #equalBelow = 0;
  #hasWarned = false;
  /** The oldest difference that waits for the digests of more learners. */
  #unsettled: { readonly slot: number; readonly part: Part; readonly voters: readonly string[]; readonly since: number } | undefined;
  #hasWarnedUnsettled = false;
  #cooldownUntil: Partial<Record<Part, number>> = {};
  /** The first slot at which this node's writes were outvoted during a cooldown. The states are compared after the cooldown. */
  #deferred: { readonly slot: number; readonly majority: readonly string[] } | undefined;
  /** The part in which the last difference was found. */
  #differing: Part = 'results';
  /** The nodes that differ from this one, with the slots in question. The status shows them, since a stopped node cannot report itself. */
  readonly #diverged = new Map<string, string>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<MembershipView, 'learners'>,
  ) {
    this.#slots = { results: new DigestTable(roster, MAX_SLOT_DIGESTS), writes: new DigestTable(roster, MAX_SLOT_DIGESTS) };
    this.#states = new DigestTable(roster, MAX_STATE_DIGESTS);
  }

  onDigests(node: string, report: ResultDigests): void {
    const at = this.#store(node, report);
    // The learner has either recovered, or the comparison detects it again.
    this.#setDiverged([node], undefined);
    if (!this.roster.learners.includes(node)) return;
    if (this.#isCoolingDown('writes')) this.#deferDispute(node, report.first);
    const disputes = PARTS.map((part) => (this.#isCoolingDown(part) ? undefined : this.#slots[part].firstDispute(node, report.first)));
    const [part, slot] = [PARTS.find((_, i) => disputes[i] !== undefined), disputes[0] ?? disputes[1]];
    const states = this.#states.vote(at);
    const doStatesDiffer = report.state !== '' && states.groups.length > 1;
    if (part !== undefined || doStatesDiffer) this.#differing = part ?? 'results';
    if (doStatesDiffer && (states.majority !== undefined || states.isComplete))
      this.#onDispute(slot ?? Math.min(this.#equalBelow, at - 1), slot ?? at - 1, states, 'hold another state');
    else if (slot !== undefined) this.#onSlotDispute(slot);
    else if (!doStatesDiffer && states.voters.length > 1) this.#equalBelow = at;
  }

  /** Logs a difference that no majority has settled in time, as when a learner is down. That learner may never execute the slot itself. */
  checkUnsettled(): void {
    if (this.#unsettled === undefined || this.context.now() - this.#unsettled.since < UNSETTLED_TIMEOUT_MS) return;
    const { slot, part, voters } = this.#unsettled;
    this.#unsettled = undefined;
    const { majority, isComplete } = this.#slots[part].vote(slot);
    if (majority !== undefined || isComplete || this.#isCoolingDown(part) || this.#hasWarnedUnsettled) return;
    this.#hasWarnedUnsettled = true;
    const reason = `${voters.join(' and ')} executed ${formatSlots(slot, slot)} differently, and no majority has reported which is right, so they keep running. Start the other nodes, and check that all run the same program`;
    reportDifference({ context: this.context, effects: this.effects }, reason);
  }

  /** Starts the comparison of states that a cooldown has deferred. No later digest need reveal that difference again. */
  checkDeferred(): void {
    if (this.#deferred === undefined || this.#isCoolingDown('writes')) return;
    const { slot, majority } = this.#deferred;
    this.#deferred = undefined;
    this.#differing = 'writes';
    // With 'differ', only the state hashes can stop the learner. The majority may be down by now, and the difference harmless.
    this.#notifyLearner(slot, slot, majority, 'differ');
  }

  /** Notes that a suspected learner keeps running, because it has the majority's state, or no state has a majority. */
  onLearnerContinues(node: string): void {
    this.#coolDown();
    this.#setDiverged([node], undefined);
  }

  /** Discards the digests of this node's replica, which was repaired, and resumes all comparisons. */
  repaired(): void {
    this.#cooldownUntil = {};
    this.#deferred = undefined;
    for (const table of [this.#slots.results, this.#slots.writes, this.#states]) table.of(this.context.self.node).dropFrom(0);
  }

  /** Returns the slot after the report. */
  #store(node: string, { first, digests, writes = [], state }: ResultDigests): number {
    for (const part of PARTS) {
      const series = this.#slots[part].of(node);
      // After a gap or an overlap, the earlier digests may stem from a state that was replaced.
      if (this.#reportedEnd.get(node) !== first) series.dropFrom(0);
      for (const [i, digest] of (part === 'writes' ? writes : digests).entries()) if (digest !== 0) series.set(first + i, digest);
    }
    const end = first + digests.length;
    this.#reportedEnd.set(node, end);
    if (state !== '') this.#states.of(node).set(end, state);
    return end;
  }

  #deferDispute(node: string, from: number): void {
    const slot = this.#slots.writes.firstDispute(node, from);
    if (slot === undefined) return;
    const own = this.context.self.node;
    const { voters, majority } = this.#slots.writes.vote(slot);
    if (majority !== undefined && voters.includes(own) && !majority.includes(own)) this.#deferred ??= { slot, majority };
  }

  /** Handles differing digests of a slot. A learner that is known to have the majority's state at a later position is correct. */
  #onSlotDispute(slot: number): void {
    const own = this.context.self.node;
    const digests = this.#slots[this.#differing].vote(slot);
    const positions = this.roster.learners.flatMap((node) => this.#states.of(node).entries(slot + 1));
    const correct = positions.flatMap(([at]) => this.#states.vote(at).majority ?? []);
    if (digests.voters.every((node) => correct.includes(node))) {
      this.#setDiverged(correct, undefined);
      this.#notifyLearner(slot, slot, digests.voters, 'hold the same');
    } else if (!correct.includes(own) || digests.groups[0]?.includes(own)) this.#onDispute(slot, slot, digests, 'answered otherwise');
  }

  #onDispute(from: number, to: number, { groups, voters, majority, isComplete }: Vote, most: DigestMismatch['most']): void {
    const own = this.context.self.node;
    if (majority !== undefined || isComplete) this.#unsettled = undefined;
    else this.#unsettled ??= { slot: from, part: this.#differing, voters, since: this.context.now() };
    // Spec rule "outvote: a majority has another digest"
    if (majority !== undefined && voters.includes(own) && !majority.includes(own)) return this.#notifyLearner(from, to, majority, most);
    // List the nodes that differ from this one right away, because they may stop before enough reports arrive to show a majority.
    const same = groups.find((nodes) => nodes.includes(own)) ?? groups[0];
    const differing = voters.filter((node) => !same?.includes(node));
    this.#setDiverged(differing, formatSlots(from, to));
    if (majority === undefined && isComplete && !this.#isCoolingDown(this.#differing)) this.#notifyLearner(from, to, voters, 'differ');
    if (majority === undefined || this.#hasWarned) return;
    this.#hasWarned = true;
    const reason = `${differing.join(' and ')} diverged from ${majority.join(' and ')} at ${formatSlots(from, to)}. A replica whose state differs from the majority stops, and logs the cause`;
    reportDifference({ context: this.context, effects: this.effects }, reason);
  }

  #notifyLearner(from: number, to: number, nodes: readonly string[], most: DigestMismatch['most']): void {
    const own = this.context.self.node;
    if (most !== 'hold another state') this.#coolDown();
    const others = nodes.filter((node) => node !== own);
    if (this.roster.learners.includes(own))
      this.effects.send(this.context.address('learner'), { kind: 'contradicted', from, to, others, most });
  }

  #coolDown(): void {
    this.#cooldownUntil.results = this.#cooldownUntil[this.#differing] = this.context.now() + COOLDOWN_MS;
  }

  #isCoolingDown(part: Part): boolean {
    return this.context.now() < (this.#cooldownUntil[part] ?? Number.NEGATIVE_INFINITY);
  }

  #setDiverged(nodes: readonly string[], slots: string | undefined): void {
    if (slots === undefined && this.#diverged.size === 0) return;
    for (const node of nodes) slots === undefined ? this.#diverged.delete(node) : this.#diverged.set(node, slots);
    this.context.gauges.alone = this.#diverged.size > 0 ? Object.fromEntries(this.#diverged) : undefined;
  }
}
