import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import { DeterminismCheck } from '../../../../replication/divergence/determinism-check.js';
import { allDivergedMessage, divergenceError, resultsDivergedMessage } from '../../../../replication/divergence/divergence-report.js';
import type { Finding } from '../../../../replication/health/health-transition.js';
import { impliesCapability } from '../../../../replication/legacy/peer-capabilities.js';
import type { Replica } from '../../../../replication/replica.js';
import { majorityOf } from '../../health/majority.js';
import type { MembershipView } from '../../members/membership-view.js';
import type { DigestMismatch, MultiPaxosMessage, SnapshotFragment } from '../../messages.js';
import type { RecentLog } from '../../parts.js';
import { PeerStateFetcher } from './peer-state-fetcher.js';
import { type MajorityVerdict, StateComparator } from './state-comparator.js';

/** Max time in ms to wait for the states of other nodes. */
const STATE_FETCH_TIMEOUT_MS = 2000;
/**
 * Poll interval in ms while a suspected divergence is investigated. By the first poll, this node's earlier messages have been sent and the
 * clocks have advanced.
 */
const POLL_INTERVAL_MS = 5;

/** A divergence under investigation. */
interface Investigation extends DigestMismatch {
  readonly since: number;
  /** The state comparison. Undefined if the states are too large, or no additional state machine can be created. */
  readonly comparator: StateComparator | undefined;
  /** Creates a copy of this node's state as it was when the divergence was first suspected. */
  readonly copy: () => Replica | undefined;
  readonly repeat: (() => Replica) | undefined;
}

/**
 * Investigates whether this learner's replica has diverged from the others. The majority's state decides, not its command results: a result
 * may contain a clock reading although the state is right.
 *
 * If a majority contradicts this node, it stays silent until the states are compared. It then continues, or stops and reports where its
 * state differs and the cause. If the state machine has `repair`, it starts a repair instead of stopping.
 */
export class DivergenceHandler {
  #investigation: Investigation | undefined;
  /**
   * Set once this replica has diverged and its node must stop. `repetition` executes commands again first, to test them for nondeterminism.
   */
  #pendingStop: { readonly repetition: DeterminismCheck | undefined } | undefined;
  /** The kinds of difference between replicas already reported to the operator: in command results (`answers`) or in `states`. */
  readonly #reported = new Set<'answers' | 'states'>();

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<MembershipView, 'learners' | 'mayLead'>,
    private readonly replica: Replica,
    private readonly log: RecentLog,
  ) {}

  /** Abandons the investigation of a suspected divergence, because this replica's state is being replaced. */
  cancel(): void {
    this.#investigation = undefined;
  }

  contradicted(message: DigestMismatch): void {
    if (message.most === 'hold the same') {
      this.replica.discardReportedDigests();
      return this.#reportOnce('answers', resultsDivergedMessage(this.#formatNodes(message), this.#formatSlots(message)));
    }
    const { replica } = this;
    const isOutvoted = message.most !== 'differ';
    if (isOutvoted) replica.health.report({ kind: 'suspected', ...this.#findingOf(message) });
    if (this.#investigation !== undefined) {
      if (isOutvoted) this.#investigation = { ...this.#investigation, ...message };
      return;
    }
    const repeat = replica.isCheapToCopy ? replica.prepareReplay() : undefined;
    const state =
      replica.isCheapToCopy && replica.another !== undefined
        ? Array.from(replica.snapshotOfLiveState(), (chunk) => chunk.slice())
        : undefined;
    const copy = (): Replica | undefined => state && this.#copyOf(state);
    this.#investigation = {
      ...message,
      since: this.context.now(),
      comparator: this.#startComparison(copy(), message.others),
      copy,
      repeat,
    };
    this.#schedulePoll();
  }

  /** Restores `state` into a new replica. Returns undefined if the state machine cannot read its own snapshot. */
  #copyOf(state: readonly Uint8Array[]): Replica | undefined {
    try {
      const copy = this.replica.another?.();
      copy?.restore(state);
      return copy;
    } catch {
      return undefined;
    }
  }

  #startComparison(own: Replica | undefined, others: readonly string[]): StateComparator | undefined {
    const { another } = this.replica;
    if (own === undefined || another === undefined) return undefined;
    const kind = impliesCapability(this.replica.format, 'stateComparison') ? 'stateToCompare' : 'snapshotRequest';
    const states = others.map((node) => new PeerStateFetcher(this.context, this.effects, node, another(), kind));
    const comparator = new StateComparator(own, states, majorityOf(this.roster), (slot) => this.log.entryAt(slot));
    comparator.requestFragments();
    return comparator;
  }

  /** Handles a fragment of another learner's state, which was requested to compare it with this node's rather than to catch up. */
  snapshotFragment(fragment: SnapshotFragment, node: string): void {
    this.#investigation?.comparator?.received(fragment, node);
  }

  /**
   * Timer handler: checks whether the state comparison has decided if this replica diverged, and acts on the verdict.
   */
  poll(): void {
    const found = this.#investigation;
    if (found === undefined) return;
    if (this.#pendingStop !== undefined) return this.#stop(found, this.#pendingStop.repetition);
    const { most, comparator, since } = found;
    const verdict = comparator === undefined ? 'cannot be told' : comparator.poll();
    const isKnown = verdict !== undefined || (most === 'hold another state' && comparator?.found !== undefined);
    if (!isKnown && this.context.now() - since < STATE_FETCH_TIMEOUT_MS) {
      comparator?.requestFragments();
      return this.#schedulePoll();
    }
    if (!this.#hasDiverged(found, verdict)) return this.#resume(found, verdict);
    if (this.replica.repair !== undefined) {
      const donors = comparator?.majority ?? found.others;
      return this.replica.health.report({ kind: 'confirmed', ...this.#findingOf({ ...found, others: donors }), donors });
    }
    this.replica.health.report({ kind: 'suspected', ...this.#findingOf(found) });
    const state = found.repeat && found.copy();
    this.#pendingStop = { repetition: found.repeat && state && new DeterminismCheck(state, found.repeat) };
    this.#schedulePoll();
  }

  /**
   * Returns true if this node's replica has diverged from the majority. The `verdict` of the state comparison decides or, if the states
   * could not be compared, the digests that the learners reported.
   */
  #hasDiverged({ most }: Investigation, verdict: MajorityVerdict | undefined): boolean {
    if (verdict === 'the same' || verdict === 'no state in common') return false;
    // If no reported digest has a majority, a differing state proves divergence only in log formats whose snapshots preserve the whole
    // state. In older formats, other nodes may run a release whose snapshots do not.
    return most !== 'differ' || (verdict === 'another state' && this.replica.rules.hasExactSnapshots);
  }

  #stop(found: Investigation, determinismCheck: DeterminismCheck | undefined): void {
    const error = divergenceError({
      where: this.#formatSlots(found),
      others: found.others,
      found: found.comparator?.found,
      cause: determinismCheck?.cause,
      queries: this.replica.queries,
    });
    this.replica.health.report({ kind: 'confirmed', ...this.#findingOf(found), donors: found.others, error });
  }

  #findingOf(found: Pick<DigestMismatch, 'from' | 'to' | 'others'>): Finding {
    const reason = `this node executed ${this.#formatSlots(found)} differently from ${found.others.join(' and ')}`;
    return { cause: 'outvoted', slot: found.from, reason };
  }

  #resume(found: Investigation, verdict: MajorityVerdict | undefined): void {
    this.#investigation = undefined;
    const [nodes, where] = [this.#formatNodes(found), this.#formatSlots(found)];
    if (verdict === 'the same') this.#reportOnce('answers', resultsDivergedMessage(nodes, where));
    else this.#reportOnce('states', allDivergedMessage(nodes, where, found.comparator?.found?.path));
    for (const node of this.roster.mayLead) this.effects.send(this.context.address('leader', node), { kind: 'goesOn' });
    this.replica.discardReportedDigests();
    if (this.replica.health.isTrusted) return;
    this.replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    this.effects.send(this.context.self, { kind: 'proceed' });
  }

  #formatNodes({ others }: Pick<DigestMismatch, 'others'>): string {
    return [this.context.self.node, ...others].sort().join(', ');
  }

  #formatSlots({ from, to }: Pick<DigestMismatch, 'from' | 'to'>): string {
    const what = this.log.describe(from, to);
    return `${from === to ? `slot ${from}` : `slots ${from} to ${to}`}${what === '' ? '' : ` (${what})`}`;
  }

  /**
   * Reports to the operator that replicas differ in results or in state, once for each of the two: repeats presumably have the same cause.
   */
  #reportOnce(what: 'answers' | 'states', reason: string): void {
    if (this.#reported.has(what)) return;
    this.#reported.add(what);
    this.effects.notify({ event: 'replicas differ', reason });
    this.context.logger.error(reason);
  }

  #schedulePoll(): void {
    this.effects.startTimer('doubt', POLL_INTERVAL_MS, { kind: 'doubtTimer' });
  }
}
