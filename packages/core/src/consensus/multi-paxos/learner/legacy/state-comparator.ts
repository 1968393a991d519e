import type { Address } from '../../../../actor/address.js';
import { formatDifference } from '../../../../replication/divergence/divergence-report.js';
import type { Difference } from '../../../../replication/divergence/first-difference.js';
import { hasExactSnapshots } from '../../../../replication/format-rules.js';
import type { Entry } from '../../../../replication/log/entry.js';
import { impliesCapability } from '../../../../replication/peer-capabilities.js';
import type { Replica } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { DigestMismatch, SnapshotFragment } from '../../messages.js';
import { majorityOf } from '../../shared/learner-majority.js';
import type { DivergenceHandler, StateVerdict } from '../divergence/divergence-handler.js';
import type { HealthContext } from '../health/health-context.js';
import type { RecentLog } from '../recent-log.js';
import { PeerStateFetcher } from './peer-state-fetcher.js';

/** Max time in ms to wait for the states of other nodes. */
const STATE_FETCH_TIMEOUT_MS = 2000;

/** Poll interval in ms during a comparison. By the first poll, this node's earlier messages have been sent. */
const POLL_INTERVAL_MS = 5;

/** Settles a dispute in log formats 1 to 9, whose nodes may run releases that hash no state: fetches the others' states, if they are small. */
export class StateComparator {
  /** `comparator` is undefined if the states cannot be compared. */
  #current: { dispute: DigestMismatch; readonly comparator: FetchedStates | undefined; readonly since: number } | undefined;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly log: RecentLog,
    private readonly handler: Pick<DivergenceHandler, 'suspendIfOutvoted' | 'conclude' | 'reportSplit'>,
  ) {}

  /** Starts a comparison, or updates the running one. */
  compare(dispute: DigestMismatch): void {
    if (dispute.most === 'differed earlier') return;
    this.#current ??= { dispute, comparator: this.#fetch(dispute.others), since: this.healthContext.context.now() };
    if (dispute.most !== 'differ') this.#current.dispute = dispute;
    this.#wait(this.#current.dispute);
  }

  cancel(): void {
    this.#current = undefined;
  }

  onSnapshotFragment(fragment: SnapshotFragment, { node }: Address): void {
    this.#current?.comparator?.onFragment(fragment, node);
  }

  /** Concludes the comparison if its verdict is known, or if it has timed out. */
  onLegacyComparisonRetryTimer(): void {
    if (this.#current === undefined) return;
    const { dispute, comparator, since } = this.#current;
    const polled = comparator === undefined ? 'unknown' : comparator.poll();
    const { found, majority } = comparator ?? {};
    const voters = majority?.filter((node) => !dispute.copies?.includes(node)) ?? [];
    const verdict = polled === 'minority' && voters.length < majorityOf(this.healthContext.membershipView) ? 'split' : polled;
    const isKnown = verdict !== undefined || (dispute.most === 'hold another state' && found !== undefined);
    if (!isKnown && this.healthContext.context.now() - since < STATE_FETCH_TIMEOUT_MS) {
      comparator?.requestFragments();
      return this.#wait(dispute);
    }
    this.#current = undefined;
    // Only a format whose snapshots preserve the whole state proves a difference. Other nodes may run a release whose snapshots do not.
    const isProven = verdict !== 'minority' || hasExactSnapshots(this.healthContext.replica.format);
    this.handler.conclude((isProven && verdict) || 'unknown', dispute, majority, found && formatDifference(found, found.node));
    if (verdict === 'split' && hasExactSnapshots(this.healthContext.replica.format)) this.handler.reportSplit();
  }

  #wait(dispute: DigestMismatch): void {
    this.handler.suspendIfOutvoted(dispute);
    this.healthContext.effects.startTimer('doubt', POLL_INTERVAL_MS, { kind: Kind.legacyComparisonRetryTimer });
  }

  #fetch(others: readonly string[]): FetchedStates | undefined {
    const { context, effects, membershipView, replica } = this.healthContext;
    const [own, { another }] = [copyOf(replica), replica];
    if (own === undefined || another === undefined) return undefined;
    const kind = impliesCapability(replica.format, 'stateComparison') ? Kind.comparisonStateRequest : Kind.snapshotRequest;
    const states = others.map((node) => new PeerStateFetcher(context, effects, node, another(), kind));
    const comparator = new FetchedStates(own, states, majorityOf(membershipView), (slot) => this.log.entryAt(slot));
    comparator.requestFragments();
    return comparator;
  }
}

/** Returns a copy of a replica with a small state, or undefined if it is large or the state machine cannot read its own snapshot. */
const copyOf = (replica: Replica): Replica | undefined => {
  if (!replica.isCheapToCopy) return undefined;
  try {
    const copy = replica.another?.();
    copy?.restore(Array.from(replica.snapshotOfLiveState(), (chunk) => chunk.slice()));
    return copy;
  } catch {
    return undefined;
  }
};

/** A difference between this node's state and that of `node`. */
interface StateDifference extends Difference {
  readonly node: string;
}

interface SameStateGroup {
  readonly replica: Replica;
  readonly nodes: string[];
  /** Where this node's state differs from the group's. */
  readonly found?: StateDifference | undefined;
}

/**
 * Compares this learner's state with other learners' states, to decide which has diverged. It works on copies, and first replays the log on
 * them up to the slot of the furthest one, so the learners need not be at the same slot.
 */
class FetchedStates {
  /** The fetched states that have not failed to decode. */
  #readable: readonly PeerStateFetcher[];
  /** The first known difference between this node's state and the most common state that differs from it. */
  found: StateDifference | undefined;
  /** The other learners that hold identical states, if they are a majority of all learners; otherwise undefined. */
  majority: readonly string[] | undefined;
  #cached: { readonly slot: number; readonly states: number; readonly verdict: StateVerdict | undefined } | undefined;

  /**
   * `own` is a copy of this node's state, `others` fetch the states to compare it with, and `majoritySize` learners are a majority.
   * `entryAt` returns a chosen entry, if available locally, for advancing the copies to the same slot.
   */
  constructor(
    private readonly own: Replica,
    private readonly others: readonly PeerStateFetcher[],
    private readonly majoritySize: number,
    private readonly entryAt: (slot: number) => Entry | undefined,
  ) {
    this.#readable = others;
  }

  requestFragments(): void {
    for (const other of this.#readable) other.requestNext();
  }

  onFragment(fragment: SnapshotFragment, node: string): void {
    const sender = this.#readable.find((other) => other.node === node);
    if (sender !== undefined) this.#excludeOnError(sender, () => sender.onFragment(fragment));
  }

  /** Returns whether the majority shares this node's state, or undefined if the states fetched so far do not show that. */
  poll(): StateVerdict | undefined {
    if (this.#readable.length === 0) return 'unknown';
    const complete = this.#readable.filter(({ isComplete }) => isComplete);
    const slot = Math.max(this.own.next, ...complete.map(({ replica }) => replica.next));
    if (!this.#advanceTo(this.own, slot)) return undefined;
    const advanced = complete.filter((other) => this.#excludeOnError(other, () => this.#advanceTo(other.replica, slot)) === true);
    if (this.#cached?.slot !== slot || this.#cached.states !== advanced.length)
      this.#cached = { slot, states: advanced.length, verdict: this.#compare(advanced) };
    return this.#cached.verdict;
  }

  #compare(advanced: readonly PeerStateFetcher[]): StateVerdict | undefined {
    const [own, ...groups] = this.#groupByState(advanced);
    groups.sort((a, b) => b.nodes.length - a.nodes.length);
    this.found = groups.find(({ found }) => found !== undefined)?.found;
    const isMajority = ({ nodes }: SameStateGroup): boolean => nodes.length >= this.majoritySize;
    if (isMajority(own)) return 'majority';
    this.majority = groups.find(isMajority)?.nodes;
    if (this.majority !== undefined) return 'minority';
    if (advanced.length < this.#readable.length) return undefined;
    const compared = groups.reduce((sum, { nodes }) => sum + nodes.length, own.nodes.length - 1);
    return compared === this.others.length ? 'split' : 'unknown';
  }

  /** Groups the learners by state. The first group is this node's, and includes it. A state that cannot be compared is in no group. */
  #groupByState(others: readonly PeerStateFetcher[]): readonly [SameStateGroup, ...SameStateGroup[]] {
    const groups: [SameStateGroup, ...SameStateGroup[]] = [{ replica: this.own, nodes: ['this one'] }];
    for (const { node, replica } of others) {
      const comparisons = groups.map((group) => group.replica.compareWith(replica));
      const same = comparisons.findIndex(({ is }) => is === 'same');
      const first = comparisons[0]?.first;
      if (same >= 0) groups[same]?.nodes.push(node);
      else if (comparisons.every(({ is }) => is === 'other')) groups.push({ replica, nodes: [node], found: first && { ...first, node } });
    }
    return groups;
  }

  /** Advances a replica to `slot`. Returns false if an entry is not available locally, or if the state machine throws on one. */
  #advanceTo(replica: Replica, slot: number): boolean {
    while (replica.next < slot) {
      const entry = this.entryAt(replica.next);
      if (entry === undefined || replica.execute(entry)?.outcome === 'threw') return false;
    }
    return true;
  }

  /**
   * Runs `work`, in which application code reads another learner's `state`. Another program version may have written that state, so an
   * exception only excludes it from the comparison.
   */
  #excludeOnError<Result>(state: PeerStateFetcher, work: () => Result): Result | undefined {
    try {
      return work();
    } catch {
      this.#readable = this.#readable.filter((other) => other !== state);
      return undefined;
    }
  }
}
