import type { Address } from '../../../../actor/address.js';
import { ApplyError } from '../../../../replication/apply-errors.js';
import { Kind } from '../../messages/kinds.js';
import { isMajority } from '../../shared/learner-majority.js';
import { withoutDownNodes } from '../../shared/peer-liveness.js';
import type { CatchUpClient } from '../catch-up/catch-up-client.js';
import type { HealthContext } from './health-context.js';
import { Poll } from './poll.js';
import type { StateSaver } from './state-saver.js';

/** Max time in ms that a damaged replica waits for a majority to confirm that they executed the slot at which it failed. */
const CONFIRMATION_TIMEOUT_MS = 10_000;
/** Time in ms without a message from the donor after which a replica abandons the operator's repair, and serves from its own state again. */
const DONOR_TIMEOUT_MS = 5000;

/** Fetches the snapshot that a replica needs according to its health, through the messages of catch-up. (`RULES.md` §13) */
export class ReplicaRepair {
  /** Damage that the state machine has reported, until a majority has executed every slot that this learner attempted, and so is intact. */
  #damage: { readonly error: unknown; readonly reason: string; readonly poll: Poll<'intact'> } | undefined;
  /** Number of snapshot requests made for a repair so far. Used to ask the learners that can supply the snapshot in turn. */
  #round = 0;
  /** The number of snapshot fragments received so far, and when the repair last made progress. */
  #progress = { fragments: 0, at: 0 };

  constructor(
    private readonly healthContext: HealthContext,
    private readonly catchUp: Pick<CatchUpClient, 'isFetching' | 'fetchSnapshotFrom' | 'fetchedFragments' | 'abandonSnapshot'>,
    private readonly saver: Pick<StateSaver, 'prepare' | 'failure'>,
    private readonly host: { abandoned(): void; donors?(): readonly string[] | undefined },
  ) {}

  /** Human-readable description of the active repair. */
  get status(): string | undefined {
    const { health } = this.healthContext.replica;
    if (!health.needsSnapshot) return undefined;
    if (this.#damage !== undefined) return 'its state is damaged, and it is waiting for a majority of intact replicas';
    if (this.saver.failure !== undefined) return `its state has diverged, and it cannot save that state first: ${this.saver.failure}`;
    const problem = health.current.status.cause === 'threw' ? 'it cannot execute a batch' : 'its state has diverged';
    return `${problem}, and it needs a snapshot from ${this.#donors.join(' or ') || 'a node that has the confirmed state'}`;
  }

  /** `isNew` is true if the state has just been found to be wrong. */
  start(isNew: boolean): void {
    const { context, effects, replica } = this.healthContext;
    const { cause, reason } = replica.health.current.status;
    if (context.tracing && isNew && cause === 'outvoted' && replica.repair === undefined && replica.health.needsSnapshot)
      effects.trace({ event: 'outvoted', reason });
    this.saver.prepare();
    this.noteProgress();
    effects.startTimer('repair', 0, { kind: Kind.repairRetryTimer });
  }

  /**
   * Reports any damage that the state machine has found, and returns true if the state is being replaced because it is wrong. Unless a
   * majority of the replicas turns out to be intact, the node stops with `error`, because a minority's state must not replace theirs.
   */
  checkDamage(error?: unknown): boolean {
    const { health, next, repair } = this.healthContext.replica;
    if (health.needsSnapshot && !health.isTrusted) return true;
    const damage = repair?.damage();
    if (damage === undefined || !isMajority(this.healthContext.peers.length, this.healthContext.membershipView)) return false;
    const reason = `the state of this node is damaged (${damage.message})`;
    health.report({ kind: 'suspected', cause: 'damaged', slot: next, reason });
    const stop = error ?? new ApplyError('STATE_NOT_KEPT', `the state of this node is damaged: ${damage.message}`, { cause: damage });
    if (health.needsSnapshot) this.#damage = { error: stop, reason, poll: new Poll(this.healthContext) };
    return true;
  }

  /**
   * Handles a peer's reply that it has executed all slots below `next`. If it is far enough ahead, it counts towards the majority that
   * confirms that only this replica is damaged, and may supply the snapshot.
   */
  peerReached(next: number, { node, role }: Address): void {
    const { health } = this.healthContext.replica;
    if (!health.needsSnapshot || role !== 'learner' || next < this.#minNext) return;
    if (this.#damage !== undefined) {
      const { poll, reason } = this.#damage;
      const donors = poll.set(node, 'intact').peersWith('intact');
      if (!isMajority(donors.length, this.healthContext.membershipView)) return;
      this.#damage = undefined;
      health.report({ kind: 'confirmed', cause: 'damaged', slot: this.healthContext.replica.next, reason, donors });
    } else if (this.#donors.includes(node) && !this.catchUp.isFetching && this.saver.prepare()) this.catchUp.fetchSnapshotFrom(node, next);
  }

  /** Returns false if a repair is unconfirmed, or needs a later snapshot than one of all slots below `next`. */
  accepts(next: number): boolean {
    // Spec rule "copy: the donor has executed the verdict, or the batch that it upholds"
    return this.#damage === undefined && next >= this.#minNext;
  }

  /** Timer handler: asks the learners that could supply a snapshot how far they have executed. */
  poll(): void {
    const { context, effects, replica } = this.healthContext;
    if (!replica.health.needsSnapshot) return;
    if (this.catchUp.fetchedFragments !== this.#progress.fragments) this.noteProgress();
    if (replica.health.current.status.cause === 'tied' && context.now() - this.#progress.at >= DONOR_TIMEOUT_MS) return this.abandon();
    const damage = this.#damage;
    if (damage !== undefined && damage.poll.ageMs >= CONFIRMATION_TIMEOUT_MS)
      return this.#failUnconfirmed(damage.poll.peersWith('intact'), damage.reason, damage.error);
    const donors = withoutDownNodes(context, this.#donors);
    const targets = damage === undefined ? donors.slice(this.#round++ % donors.length).slice(0, 1) : this.healthContext.peers;
    if (!this.catchUp.isFetching && this.saver.prepare())
      this.healthContext.sendToLearners({ kind: Kind.catchUpRequest, next: this.#minNext - 1 }, targets);
    effects.startTimer('repair', this.healthContext.retryMs, { kind: Kind.repairRetryTimer });
  }

  /** Ends the repair, after the snapshot from node `donor` has replaced the state. */
  installed(donor: string): void {
    this.healthContext.replica.health.report({ kind: 'installed' });
    this.healthContext.context.logger.warn(
      `this node has replaced its state with that of ${donor} at slot ${this.healthContext.replica.next}, and serves again`,
    );
  }

  /** Postpones the timeout of the operator's repair. */
  noteProgress(): void {
    this.#progress = { fragments: this.catchUp.fetchedFragments, at: this.healthContext.context.now() };
  }

  /** Ends the operator's repair without a copy. */
  abandon(): void {
    this.healthContext.context.logger.warn(
      `this node has not copied the state of ${this.#donors.join(' or ')}, and serves from its own again`,
    );
    this.catchUp.abandonSnapshot();
    this.healthContext.replica.health.report({ kind: 'cleared', cause: 'tied' });
    this.host.abandoned();
  }

  #failUnconfirmed(intact: readonly string[], reason: string, error: unknown): void {
    const found = intact.length === 0 ? 'no other replica' : `only ${intact.join(' and ')}`;
    this.healthContext.context.logger.error(
      `this node cannot be repaired, because ${found} confirmed executing slot ${this.#minNext - 1}, which is not a majority. If other nodes are down, start them and then this one. If a majority fails at this slot, a restart does not help: keep the data of all nodes, and restore a backup`,
    );
    this.healthContext.replica.health.report({ kind: 'fatal', cause: 'damaged', slot: this.healthContext.replica.next, reason, error });
  }

  /** The snapshot must cover all slots below this one. */
  get #minNext(): number {
    const { source, record } = this.healthContext.replica.health.current;
    return Math.max(1, (source ?? record)?.next ?? 0, this.healthContext.replica.next);
  }

  /**
   * The learners from which the snapshot may be fetched: the confirmed donors or, if all of them have left the cluster, also any other
   * learner. Former members stay candidates, because all current ones may be under repair.
   */
  get #donors(): readonly string[] {
    const { source, status } = this.healthContext.replica.health.current;
    const donors = source?.donors ?? [];
    if (status.cause === 'tied') return donors;
    const eligible = this.host.donors?.();
    if (eligible !== undefined) return eligible;
    const remaining = this.healthContext.peers.filter((node) => donors.includes(node));
    return remaining.length > 0 ? remaining : [...donors, ...this.healthContext.peers];
  }
}
