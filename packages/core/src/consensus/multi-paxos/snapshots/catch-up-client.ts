import type { ActorContext } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effects } from '../../../actor/effect.js';
import type { Replica } from '../../../replication/replica.js';
import type { Restoring } from '../../../replication/state-machine.js';
import type { Roster } from '../members/roster.js';
import type { FragmentKept, MultiPaxosMessage, SnapshotFragment, SnapshotSize } from '../messages.js';
import { EtaEstimator } from './eta-estimator.js';
import { LagDetector } from './lag-detector.js';
import { type FetchedState, SnapshotFetcher } from './snapshot-fetcher.js';

/**
 * Catch-up for a lagging learner. Requests the missing entries from the other learners and then the acceptors, one at a time. A learner
 * that no longer has the entries offers a snapshot instead, which `SnapshotFetcher` transfers. (`RULES.md` §4.2)
 */
export class CatchUpClient {
  #asked = 0;
  #commit: number;
  /** True while the catch-up timer is running; the missing entries may still be in flight. */
  #waiting = false;
  /** The replica's next slot when the timer was last started or a peer was last asked. */
  #before: number;
  /** The peer that last sent entries or a snapshot. It has the subsequent entries, which other peers may have truncated. */
  #source: Address | undefined;
  /** The error message describing how this node's on-disk state was lost, if it was. */
  #lost: string | undefined;
  readonly #snapshotFetcher: SnapshotFetcher;
  readonly #lagDetector = new LagDetector();
  readonly #etaEstimator = new EtaEstimator();

  /** `retry` is in ms. `snapshotBytes` is the amount of log between two snapshots. */
  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly roster: Pick<Roster, 'holders'>,
    private readonly retry: number,
    private readonly replica: Pick<Replica, 'next' | 'restoring'>,
    /**
     * Returns the first slot whose entry is not available locally. Earlier entries may be present but unexecuted, waiting for a later log
     * entry.
     */
    private readonly missing: () => number = () => replica.next,
    snapshotBytes = 0,
    /** The records that must survive when fetched fragments are released. */
    retained?: Iterable<Uint8Array>,
  ) {
    this.#snapshotFetcher = new SnapshotFetcher(context, effects, replica, retry, snapshotBytes, (ms) => this.#wait(ms), retained);
    this.#commit = replica.next;
    this.#before = replica.next;
  }

  /** The highest known commit index, which is the target of the catch-up. */
  get commit(): number {
    return this.#commit;
  }

  /** Records that all slots below `commit` are chosen. */
  learnCommit(commit: number): void {
    this.#commit = Math.max(this.#commit, commit);
    this.#look();
  }

  /** Records the commit index of a newly seen leader. */
  hearLeader(commit: number): void {
    this.learnCommit(commit);
    this.#lagDetector.hearLeader(commit, this.replica.next, this.context.now());
  }

  /** Updates the lag detector, so that it knows when the learner caught up. Call after executing entries. */
  executed(): void {
    this.#lagDetector.look(this.#commit, this.replica.next, this.context.now());
  }

  lostState(how: string): void {
    this.#lost = how;
  }

  get behind(): number {
    return Math.max(0, this.#commit - this.replica.next);
  }

  get hasFragmentsOnDisk(): boolean {
    return this.#snapshotFetcher.hasFragmentsOnDisk;
  }

  /** Total number of snapshot fragments received, across all transfers. */
  get fetched(): number {
    return this.#snapshotFetcher.fetched;
  }

  /** Human-readable description of what this learner must still fetch to catch up; undefined if it is keeping up. */
  get lacks(): string | undefined {
    this.#look();
    if (this.#snapshotFetcher.isUnderWay) return this.#snapshotFetcher.lacks;
    if (this.#lost !== undefined && this.replica.next === 0)
      return `${this.#lost}, and no other node has offered the state yet. If none has it, put it back and start that node again, or restore a backup`;
    if (!this.#lagDetector.isBehind(this.context.now())) return undefined;
    if (!this.#lagDetector.isLagging) return 'it has just reached the known end of the log, and must keep up for a moment';
    const time = this.#etaEstimator.untilNone(this.behind, this.context.now());
    return `it lacks ${this.behind} slots of the log${time ? `, which takes ${time}` : ''}`;
  }

  #look(): void {
    const now = this.context.now();
    this.#lagDetector.look(this.#commit, this.replica.next, now);
    if (this.#lagDetector.isLagging && !this.#snapshotFetcher.isUnderWay) this.#etaEstimator.look(this.behind, now);
    else this.#etaEstimator.forget();
  }

  /** Schedules a catch-up request after a short delay, since the missing entries usually arrive without one. */
  askSoon(): void {
    if (this.#waiting || this.behind === 0) return;
    this.#wait(this.retry / 6);
  }

  /** Requests more entries from `source`, which answered the previous request. */
  goOn(source: Address): void {
    this.#source = source;
    this.ask(source);
    this.#wait(this.retry);
  }

  /** Prefers `source` for the next request, because it has the entries that will be missing. */
  askFirst(source: Address): void {
    this.#source ??= source;
  }

  askNext(): void {
    const others = (role: string, nodes: readonly string[]): readonly Address[] =>
      nodes.filter((node) => node !== this.context.self.node).map((node) => this.context.address(role, node));
    const { learners, acceptors } = this.roster.holders;
    const peers = [...others('learner', learners), ...others('acceptor', acceptors)];
    const peer = peers[this.#asked++ % peers.length];
    if (peer !== undefined) this.ask(peer);
    else if (acceptors.includes(this.context.self.node)) this.ask(this.context.address('acceptor'));
  }

  ask(peer: Address): void {
    this.#before = this.replica.next;
    this.effects.send(peer, { kind: 'catchUp', next: this.missing() });
  }

  /** Handles the catch-up timer: retries if the response did not arrive or was insufficient. */
  askAgain(): void {
    this.#waiting = false;
    // If the donor has stopped responding, abandon the transfer and try another peer.
    if (this.#snapshotFetcher.isUnderWay && this.#snapshotFetcher.askAgain()) return;
    const source = this.#source;
    this.#source = undefined;
    if (this.behind === 0) return;
    // Entries are arriving, from the local acceptor after a restart. Keep waiting, since peers may have truncated them and would offer a
    // full snapshot.
    if (source === undefined && this.replica.next > this.#before) return this.askSoon();
    this.#lagDetector.fallBehind(this.#commit, this.context.now());
    if (source === undefined) {
      this.askNext();
      return this.askSoon();
    }
    // Retry the last source once before trying the other peers.
    this.ask(source);
    this.#wait(this.retry);
  }

  /** Handles a learner's offer of a snapshot of all slots below `next`. */
  offered(next: number, { node }: Address): void {
    if (next <= this.replica.next || this.#snapshotFetcher.isUnderWay) return;
    if (this.#source !== undefined && this.#source.node !== node) return;
    if (this.#source === undefined && this.replica.next > this.#before) return this.askSoon();
    this.fetchFrom(node, next);
  }

  /** Starts to fetch a snapshot from `node`, which has executed all slots below `next`. */
  fetchFrom(node: string, next: number): void {
    this.effects.notify({ event: 'snapshot transfer', from: node, next });
    this.#snapshotFetcher.begin(node);
  }

  get isFetching(): boolean {
    return this.#snapshotFetcher.isUnderWay;
  }

  /** Ends the current snapshot transfer, if any, and releases its fragments. */
  abandon(): void {
    this.#snapshotFetcher.drop();
  }

  /** Resumes the snapshot transfer that an earlier incarnation started. Returns the state if all its fragments are already on disk. */
  resume(): FetchedState | undefined {
    return this.#snapshotFetcher.resume();
  }

  /** Handles a snapshot fragment. Returns the restored state if the fragment was the last one. */
  received(fragment: SnapshotFragment, { node }: Address): Restoring | undefined {
    const state = this.#snapshotFetcher.received(fragment, node);
    if (state === undefined) return undefined;
    this.#waiting = false;
    this.effects.stopTimer('catchUp');
    return state;
  }

  fragmentKept(message: FragmentKept): void {
    this.#snapshotFetcher.kept(message);
  }

  snapshotSize(message: SnapshotSize, { node }: Address): void {
    if (!this.#snapshotFetcher.isGone(message, node)) return;
    this.#waiting = false;
    this.askSoon();
  }

  /** Releases the fetched fragments, once this learner's state is in a durable snapshot or is ahead of the fetched one. */
  saved(): void {
    if (!this.#snapshotFetcher.isUnderWay) this.#snapshotFetcher.drop();
  }

  #wait(ms: number): void {
    this.#waiting = true;
    this.#before = this.replica.next;
    this.effects.startTimer('catchUp', ms, { kind: 'catchUpTimer' });
  }
}
