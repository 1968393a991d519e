import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { ResultDigests } from '../../../replication/divergence/digest-log.js';
import { formatSlots } from '../../../replication/divergence/divergence-report.js';
import type { LearnerGauges } from '../../../status/log-gauges.js';
import { Kind } from '../messages/kinds.js';
import type { DigestMismatch, MultiPaxosMessage, ProgressReport, SuspectedLearnerResumed } from '../messages.js';
import { differenceReporter, type ReportDifference } from '../shared/difference-reporter.js';
import { DigestTable } from '../shared/digest-table.js';
import type { Vote } from '../shared/learner-majority.js';
import type { MembershipView } from '../shared/membership-view.js';

/** Min interval in ms between two comparisons of states for the same reason. Results that contain a clock reading always differ. */
const COOLDOWN_MS = 600_000;
/** Max number of slot digests per learner. A learner that lags further behind cannot be compared with it. */
const MAX_SLOT_DIGESTS = 12_288;
const MAX_STATE_DIGESTS = 4;
/** Min time in ms after which a difference is checked again, because the learner in question may not have noticed it. */
const RECHECK_AFTER_MS = 10_000;

/** The two halves of a slot's digest. */
const PARTS = ['writes', 'results'] as const;
type Part = (typeof PARTS)[number];

/**
 * Compares the digests that learners report of their results, their writes and, where that is cheap, their states. Notifies this node's
 * learner if it differs from the majority, or if there is no majority. Every node that sees a difference also has the states compared
 * later, so it is found although the diverged node lacks the others' digests, or restarts during a cooldown. (`RULES.md` §13)
 */
export class DivergenceDetector {
  readonly #slots: Readonly<Record<Part, DigestTable<number>>>;
  readonly #states: DigestTable<string>;
  readonly #reportDifference: ReportDifference;
  /** The slot after each learner's last report. */
  readonly #reportedEnd = new Map<string, number>();
  /** The position at which two learners' states last matched. A later divergence is reported as starting here. */
  #equalBelow = 0;
  /** The part in which the last difference was found. */
  #differing: Part = 'results';
  #cooldownUntil: Partial<Record<Part | 'recheck', number>> = {};
  /** The oldest difference that has not been checked again. */
  #recheck: { readonly slot: number; readonly part: Part; readonly at: number } | undefined;
  /** The nodes that differ from this one, with the slots in question. The status shows them, since a stopped node cannot report itself. */
  readonly #diverged = new Map<string, string>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly membershipView: Pick<MembershipView, 'learners'>,
    /** Has the states compared if this node leads. It is needed only if the node has no learner, which would ask for that. */
    private readonly writeMark?: () => void,
  ) {
    this.#slots = { results: new DigestTable(membershipView, MAX_SLOT_DIGESTS), writes: new DigestTable(membershipView, MAX_SLOT_DIGESTS) };
    this.#states = new DigestTable(membershipView, MAX_STATE_DIGESTS);
    this.#reportDifference = differenceReporter(context, effects);
  }

  onProgressReport({ answers, writes, ofCopy }: ProgressReport, { node }: Address): void {
    if (answers !== undefined) this.onDigests(node, { ...answers, writes });
    if (ofCopy !== undefined) this.#onDigestsOfCopy(node, ofCopy);
    this.recheck();
  }

  #onDigestsOfCopy(node: string, report: ResultDigests): void {
    const end = report.first + report.digests.length;
    for (const part of PARTS) this.#slots[part].markCopy(node, end - 1);
    this.#states.markCopy(node, end);
    this.onDigests(node, report);
  }

  onDigests(node: string, { first, digests, writes = [], state }: ResultDigests): void {
    // The learner has either recovered, or the comparison detects it again.
    this.#setDiverged([node], undefined);
    const end = first + digests.length;
    let slot: number | undefined;
    for (const part of PARTS) {
      const series = this.#slots[part].of(node);
      // After a gap or an overlap, the earlier digests may stem from a state that was replaced.
      if (this.#reportedEnd.get(node) !== first) series.dropFrom(0);
      for (const [i, digest] of (part === 'writes' ? writes : digests).entries()) if (digest !== 0) series.set(first + i, digest);
      const disputed = this.#slots[part].firstDispute(node, first);
      if (disputed === undefined || (part === 'results' && this.#isCoolingDown(part))) continue;
      this.#recheck ??= { slot: disputed, part, at: this.context.now() + RECHECK_AFTER_MS };
      if (slot === undefined && !this.#isCoolingDown(part)) [slot, this.#differing] = [disputed, part];
    }
    this.#reportedEnd.set(node, end);
    if (state !== '') this.#states.of(node).set(end, state);
    const states = this.#states.vote(end);
    const isStateDisputed = states.voters.includes(node) && states.groups.length > 1;
    if (isStateDisputed && !states.isDecided)
      this.#recheck ??= { slot: end - 1, part: 'writes', at: this.context.now() + RECHECK_AFTER_MS };
    if (isStateDisputed && states.isDecided)
      this.#onDispute(slot ?? Math.min(this.#equalBelow, end - 1), slot ?? end - 1, states, 'state outvoted');
    else if (slot !== undefined) this.#onSlotDispute(slot);
    else if (states.groups.length === 1 && states.voters.length > 1) this.#equalBelow = end;
  }

  /** Has the states compared after an earlier difference, since no later digest need reveal it again. Call periodically. */
  recheck(): void {
    if (this.#recheck === undefined || this.context.now() < this.#recheck.at) return;
    if (this.#isCoolingDown('results') || this.#isCoolingDown('recheck')) return;
    const { slot, part } = this.#recheck;
    const { voters, groups, isDecided } = this.#slots[part].vote(slot);
    this.#recheck = undefined;
    this.#cooldownUntil.recheck = this.context.now() + COOLDOWN_MS;
    this.#notifyLearner(slot, slot, voters, 'recheck');
    const reason = `${voters.join(' and ')} executed ${formatSlots(slot, slot)} differently, and no majority has reported which is right, so they keep running. Start the other nodes, and check that all run the same program`;
    if (groups.length > 1 && !isDecided) this.#reportDifference(reason, 'undecided');
  }

  /** Notes that a suspected learner keeps running, because it has the majority's state, or no state has a majority. */
  onSuspectedLearnerResumed(_: SuspectedLearnerResumed, { node }: Address): void {
    this.#coolDown();
    this.#setDiverged([node], undefined);
  }

  /** Discards the digests of this node's replica, which was repaired, and resumes all comparisons. */
  onLocalReplicaRepaired(): void {
    this.#cooldownUntil = {};
    for (const table of [this.#slots.results, this.#slots.writes, this.#states]) table.of(this.context.self.node).dropFrom(0);
  }

  /** Handles differing digests of a slot. A learner that is known to have the majority's state at a later position is correct. */
  #onSlotDispute(slot: number): void {
    const own = this.context.self.node;
    const digests = this.#slots[this.#differing].vote(slot);
    const positions = this.membershipView.learners.flatMap((node) => this.#states.of(node).entries(slot + 1));
    const correct = positions.flatMap(([at]) => this.#states.vote(at).majority ?? []);
    if (digests.voters.every((node) => correct.includes(node))) {
      this.#setDiverged(correct, undefined);
      this.#notifyLearner(slot, slot, digests.voters, 'only results differ');
    } else if (!correct.includes(own) || digests.groups[0]?.includes(own)) this.#onDispute(slot, slot, digests, 'results outvoted');
  }

  #onDispute(from: number, to: number, { groups, voters, copies, majority, isDecided }: Vote, finding: DigestMismatch['finding']): void {
    const own = this.context.self.node;
    // Spec rule "outvote: a majority has another digest"
    if (majority !== undefined && voters.includes(own) && !majority.includes(own))
      return this.#notifyLearner(from, to, majority, finding, copies);
    // List the nodes that differ from this one right away, because they may stop before enough reports arrive to show a majority.
    const same = groups.find((nodes) => nodes.includes(own)) ?? groups[0];
    const differing = voters.filter((node) => !same?.includes(node));
    this.#setDiverged(differing, formatSlots(from, to));
    if (majority !== undefined) {
      const reason = `${differing.join(' and ')} diverged from ${majority.join(' and ')} at ${formatSlots(from, to)}. A replica whose state differs from the majority logs the cause, and copies their state`;
      this.#reportDifference(reason, 'outvoted');
    } else if (isDecided && !this.#isCoolingDown(this.#differing)) this.#notifyLearner(from, to, voters, 'no majority', copies);
  }

  #notifyLearner(from: number, to: number, nodes: readonly string[], finding: DigestMismatch['finding'], copies?: readonly string[]): void {
    const own = this.context.self.node;
    if (finding !== 'state outvoted' && finding !== 'recheck') this.#coolDown();
    const others = nodes.filter((node) => node !== own);
    if (this.membershipView.learners.includes(own))
      this.effects.send(this.context.address('learner'), { kind: Kind.digestMismatch, from, to, others, finding, copies });
    else this.writeMark?.();
  }

  #coolDown(): void {
    this.#cooldownUntil.results = this.#cooldownUntil[this.#differing] = this.context.now() + COOLDOWN_MS;
  }

  #isCoolingDown(reason: Part | 'recheck'): boolean {
    return this.context.now() < (this.#cooldownUntil[reason] ?? Number.NEGATIVE_INFINITY);
  }

  #setDiverged(nodes: readonly string[], slots: string | undefined): void {
    if (slots === undefined && this.#diverged.size === 0) return;
    for (const node of nodes) slots === undefined ? this.#diverged.delete(node) : this.#diverged.set(node, slots);
    const gauges: LearnerGauges = this.context.gauges;
    gauges.alone = this.#diverged.size > 0 ? Object.fromEntries(this.#diverged) : undefined;
  }
}
