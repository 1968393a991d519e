import type { Address } from '../../../../actor/address.js';
import { ApplyError } from '../../../../replication/apply-errors.js';
import { Kind } from '../../messages/kinds.js';
import { isMajority } from '../../shared/majority.js';
import type { CatchUpClient } from '../catch-up/catch-up-client.js';
import type { HealthContext } from './health-context.js';
import { Poll } from './poll.js';

/** Max time in ms that a damaged replica waits for a majority to confirm that they executed the slot at which it failed. */
const CONFIRMATION_TIMEOUT_MS = 10_000;
/** Time in ms without a snapshot fragment after which a replica abandons a tie-break, and serves from its own state again. */
const TIE_BREAK_TIMEOUT_MS = 5000;
/** Pause in ms between two steps of saving a state, so that the node can do its other work. */
const SAVE_PAUSE_MS = 1;

/**
 * Fetches the snapshot that a replica needs according to its health. It uses only catch-up messages, so nodes of every version can supply
 * the snapshot. (`RULES.md` §13)
 */
export class ReplicaRepair {
  /** Damage that the state machine has reported, until a majority has executed every slot that this learner attempted, and so is intact. */
  #damage: { readonly error: unknown; readonly reason: string; readonly poll: Poll<'intact'> } | undefined;
  /** Number of snapshot requests made for a repair so far. Used to ask the learners that can supply the snapshot in turn. */
  #round = 0;
  /** The remaining steps of saving the state that will be replaced. No snapshot is fetched until they are done. */
  #saving: Iterator<void> | undefined;
  /** The number of snapshot fragments received so far, and when the repair last made progress. */
  #progress = { fragments: 0, at: 0 };

  constructor(
    private readonly shared: HealthContext,
    private readonly catchUp: Pick<CatchUpClient, 'isFetching' | 'fetchSnapshotFrom' | 'fetchedFragments' | 'abandonSnapshot'>,
    private readonly host: { stateBytes(): number; abandoned(): void },
  ) {}

  /** Human-readable description of the active repair. */
  get status(): string | undefined {
    const { health } = this.shared.replica;
    if (!health.needsSnapshot) return undefined;
    if (this.#damage !== undefined) return 'its state is damaged, and it is waiting for a majority of intact replicas';
    const problem = health.current.status.cause === 'threw' ? 'it cannot execute a batch' : 'its state has diverged';
    return `${problem}, and it needs a snapshot from ${this.#donors.join(' or ')}`;
  }

  /** With `savesState`, the state is first saved for diagnosis, unless the state machine's `repair` does that. */
  start(savesState: boolean): void {
    const { context, effects, replica } = this.shared;
    const { cause, reason } = replica.health.current.status;
    if (savesState && replica.repair === undefined && replica.health.needsSnapshot) {
      this.#saving ??= this.#save();
      if (context.tracing && cause === 'outvoted') effects.trace({ event: 'outvoted', reason });
    }
    this.#noteProgress();
    effects.startTimer('repair', 0, { kind: Kind.repairRetryTimer });
  }

  /**
   * Reports any damage that the state machine has found, and returns true if the state is being replaced because it is wrong. Unless a
   * majority of the replicas turns out to be intact, the node stops with `error`, because a minority's state must not replace theirs.
   */
  checkDamage(error?: unknown): boolean {
    const { health, next, repair } = this.shared.replica;
    if (health.needsSnapshot && !health.isTrusted) return true;
    const damage = repair?.damage();
    if (damage === undefined || !isMajority(this.shared.peers.length, this.shared.membershipView)) return false;
    const reason = `the state of this node is damaged (${damage.message})`;
    health.report({ kind: 'suspected', cause: 'damaged', slot: next, reason });
    const stop = error ?? new ApplyError('STATE_NOT_KEPT', `the state of this node is damaged: ${damage.message}`, { cause: damage });
    if (health.needsSnapshot) this.#damage = { error: stop, reason, poll: new Poll(this.shared) };
    return true;
  }

  /**
   * Handles a peer's reply that it has executed all slots below `next`. If it is far enough ahead, it counts towards the majority that
   * confirms that only this replica is damaged, and may supply the snapshot.
   */
  peerReached(next: number, { node, role }: Address): void {
    const { health } = this.shared.replica;
    if (!health.needsSnapshot || this.#saving !== undefined || role !== 'learner' || next < this.#minNext) return;
    if (this.#damage !== undefined) {
      const { poll, reason } = this.#damage;
      const donors = poll.set(node, 'intact').peersWith('intact');
      if (!isMajority(donors.length, this.shared.membershipView)) return;
      this.#damage = undefined;
      health.report({ kind: 'confirmed', cause: 'damaged', slot: this.shared.replica.next, reason, donors });
    } else if (this.#donors.includes(node) && !this.catchUp.isFetching) this.catchUp.fetchSnapshotFrom(node, next);
  }

  /** Returns false if a repair is unconfirmed, or needs a later snapshot than one of all slots below `next`. */
  accepts(next: number): boolean {
    // Spec rule "copy: the donor has executed the verdict, or the batch that it upholds"
    return this.#damage === undefined && next >= this.#minNext;
  }

  /** Timer handler: asks the learners that could supply a snapshot how far they have executed. */
  poll(): void {
    const { context, effects, replica } = this.shared;
    if (!replica.health.needsSnapshot) return;
    if (this.#saving !== undefined || this.catchUp.fetchedFragments !== this.#progress.fragments) this.#noteProgress();
    if (this.#saving?.next().done) this.#saving = undefined;
    if (this.#saving !== undefined) return effects.startTimer('repair', SAVE_PAUSE_MS, { kind: Kind.repairRetryTimer });
    if (replica.health.current.status.cause === 'tied' && context.now() - this.#progress.at >= TIE_BREAK_TIMEOUT_MS) return this.#abandon();
    const damage = this.#damage;
    if (damage !== undefined && damage.poll.ageMs >= CONFIRMATION_TIMEOUT_MS)
      return this.#failUnconfirmed(damage.poll.peersWith('intact'), damage.reason, damage.error);
    const donors = this.#donors;
    const targets = damage === undefined ? donors.slice(this.#round++ % donors.length).slice(0, 1) : this.shared.peers;
    if (!this.catchUp.isFetching) this.shared.sendToLearners({ kind: Kind.catchUpRequest, next: this.#minNext - 1 }, targets);
    effects.startTimer('repair', this.shared.retryMs, { kind: Kind.repairRetryTimer });
  }

  /** Ends the repair, after the snapshot from node `donor` has replaced the state. */
  installed(donor: string): void {
    this.shared.replica.health.report({ kind: 'installed' });
    this.shared.context.logger.warn(
      `this node has replaced its state with that of ${donor} at slot ${this.shared.replica.next}, and serves again`,
    );
  }

  #noteProgress(): void {
    this.#progress = { fragments: this.catchUp.fetchedFragments, at: this.shared.context.now() };
  }

  /** Saves the state, if the storage allows it. A failure does not prevent the repair. */
  *#save(): Generator<void> {
    const { context, replica } = this.shared;
    if (replica.archive === undefined) return;
    try {
      // The snapshot that replaces the state needs space too, first in fragments and then as a checkpoint.
      if ((context.freeBytes?.() ?? Number.POSITIVE_INFINITY) < 3 * this.host.stateBytes()) throw new Error('the disk is nearly full');
      const state = { next: replica.next, logTime: replica.time, chunks: () => replica.snapshotOfLiveState() };
      context.logger.warn(`this node has saved its state in ${yield* replica.archive.save(state, context.wallClock())}`);
    } catch (error) {
      context.logger.warn(`this node cannot save its state first: ${error instanceof Error ? error.message : String(error)}`);
    }
  }

  #abandon(): void {
    this.shared.context.logger.warn(`${this.#donors.join(' or ')} has not sent its state, so this node serves from its own again`);
    this.catchUp.abandonSnapshot();
    this.shared.replica.health.report({ kind: 'cleared', cause: 'tied' });
    this.host.abandoned();
  }

  #failUnconfirmed(intact: readonly string[], reason: string, error: unknown): void {
    const found = intact.length === 0 ? 'no other replica' : `only ${intact.join(' and ')}`;
    this.shared.context.logger.error(
      `this node cannot be repaired, because ${found} confirmed executing slot ${this.#minNext - 1}, which is not a majority. If other nodes are down, start them and then this one. If a majority fails at this slot, a restart does not help: keep the data of all nodes, and restore a backup`,
    );
    this.shared.replica.health.report({ kind: 'fatal', cause: 'damaged', slot: this.shared.replica.next, reason, error });
  }

  /** The snapshot must cover all slots below this one. */
  get #minNext(): number {
    const { source, record } = this.shared.replica.health.current;
    return Math.max(1, (source ?? record)?.next ?? 0, this.shared.replica.next);
  }

  /**
   * The learners from which the snapshot may be fetched: the confirmed donors or, if all of them have left the cluster, also any other
   * learner. Former members stay candidates, because all current ones may be under repair.
   */
  get #donors(): readonly string[] {
    const donors = this.shared.replica.health.current.source?.donors ?? [];
    const remaining = this.shared.peers.filter((node) => donors.includes(node));
    return remaining.length > 0 ? remaining : [...donors, ...this.shared.peers];
  }
}
