import type { Address } from '../../../../actor/address.js';
import { StorageError } from '../../../../errors.js';
import type { ReplicaRestoring } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { SnapshotFragment } from '../../messages.js';
import { isMajority } from '../../shared/learner-majority.js';
import type { HealthContext } from '../health/health-context.js';
import type { ProgressReporter } from '../progress-reporter.js';
import type { SnapshotWriter } from '../snapshots/snapshot-writer.js';
import type { CatchUpClient } from './catch-up-client.js';

/** The pause after an attempt that has failed. It doubles with each one. */
const [MIN_BACKOFF_MS, MAX_BACKOFF_MS] = [1000, 300_000];
/** The time for which an offer shows that its sender is intact. */
const OFFER_TTL_MS = 10_000;
/** Max number of snapshots that a paused replica requests while its donors are behind it. */
const MAX_STALE_SNAPSHOTS = 3;
const PAUSE_POLL_MS = 100;

interface SnapshotAdmissionParts {
  readonly catchUp: Pick<CatchUpClient, 'abandonSnapshot' | 'fetchSnapshotFrom' | 'isFetching' | 'onFragment' | 'sizeAtStart'>;
  readonly reports: Pick<ProgressReporter, 'repaired' | 'repairing'>;
  readonly snapshots: Pick<SnapshotWriter, 'next'>;
}

/**
 * Decides when a state on disk receives a copy. A copy needs room beside the old state. A state with a damaged record needs a copy although
 * it does not lag. It serves until a donor has begun to send one, and then pauses, so that the copy is not older than itself.
 */
export class SnapshotAdmission {
  /** The latest offer of each peer. A peer that is untrusted, stalled or damaged makes none. */
  readonly #offers = new Map<string, { readonly next: number; readonly at: number }>();
  /** The size of the last snapshot for which there was no room. */
  #refusedBytes: number | undefined;
  #notBefore = 0;
  #backoffMs = MIN_BACKOFF_MS;
  #round = 0;
  /** Present while the replica is paused. `donors` are the peers that it asks before it resumes. */
  #pause: { readonly donors: string[]; staleSnapshots: number } | undefined;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly parts: SnapshotAdmissionParts,
  ) {}

  /** A replica that starts with damage first asks each peer, because the read that has stopped it is likely to be repeated. */
  start(): void {
    const { peers } = this.healthContext;
    if (!this.#needsCopy || peers.length === 0) return;
    this.#beginPause().donors.push(...peers);
    this.poll();
  }

  get holdsQueries(): boolean {
    return this.#pause !== undefined || this.healthContext.replica.defect === 'discarded';
  }

  /** Records an offer. Returns false if there is no room for it, or if it is older than a state that this node has lost. */
  admitsOffer(next: number, { node }: Address): boolean {
    const { context, replica } = this.healthContext;
    const { catchUp } = this.parts;
    if (next < replica.lostNext) return false;
    this.#offers.set(node, { next, at: context.now() });
    if (this.#refusedBytes === undefined) return true;
    return !catchUp.isFetching && context.now() >= this.#notBefore && this.#makeRoom(this.#refusedBytes);
  }

  /** Passes a fragment to the transfer, or abandons that. Returns the restored state after the last fragment. */
  receive(fragment: SnapshotFragment, peer: Address): ReplicaRestoring | undefined {
    const { context } = this.healthContext;
    const { catchUp } = this.parts;
    const bytes = catchUp.sizeAtStart(fragment, peer);
    if (bytes !== undefined && !(this.#makeRoom(bytes) && this.#pauseFor(fragment, peer))) return void catchUp.abandonSnapshot();
    try {
      return catchUp.onFragment(fragment, peer);
    } catch (error) {
      if (!(error instanceof StorageError && error.code === 'STORAGE_FAILED')) throw error;
      context.logger.warn(`${error.message}. This node keeps its own state, and fetches that of another node again later`);
      catchUp.abandonSnapshot();
      this.#refusedBytes = 0;
      this.#backOff();
      return undefined;
    }
  }

  installed(): void {
    this.#backoffMs = MIN_BACKOFF_MS;
    this.#resume();
  }

  /** Returns true while no entry may be executed. */
  holdsExecution(): boolean {
    if (this.#pause === undefined) return false;
    if (this.#pause.donors.length === 0 && !this.parts.catchUp.isFetching) this.#resume();
    else this.healthContext.effects.startTimer('busy', PAUSE_POLL_MS, { kind: Kind.continueExecution });
    return this.#pause !== undefined;
  }

  /** Asks the peers in turn for a copy, while the state has a defect. Called periodically. */
  poll(): void {
    const { healthContext } = this;
    const { context, replica } = healthContext;
    const { catchUp } = this.parts;
    if (this.#pause !== undefined) this.#pollSoon();
    if (catchUp.isFetching) return;
    const queued = this.#needsCopy ? this.#pause?.donors.shift() : undefined;
    if (queued !== undefined) return catchUp.fetchSnapshotFrom(queued, replica.next);
    this.#resume();
    if (!this.#needsCopy || context.now() < this.#notBefore) return;
    const { peers } = healthContext;
    const donor = peers[this.#round++ % peers.length];
    if (donor === undefined) return;
    if (this.#round % peers.length === 0) this.#backOff();
    catchUp.fetchSnapshotFrom(donor, replica.next);
  }

  get #needsCopy(): boolean {
    const { defect, health } = this.healthContext.replica;
    return defect !== undefined && health.isServing;
  }

  #makeRoom(bytes: number): boolean {
    const { healthContext } = this;
    const { context, replica } = healthContext;
    const offers = healthContext.peers.flatMap((node) => this.#offers.get(node) ?? []);
    const ahead = offers.filter(({ next, at }) => next > replica.next && context.now() - at < OFFER_TTL_MS);
    const hasRoom = replica.makeRoomForCopy(bytes, isMajority(ahead.length, healthContext.membershipView));
    this.#refusedBytes = hasRoom ? undefined : bytes;
    if (!hasRoom) this.#notBefore = Math.max(this.#notBefore, context.now() + MIN_BACKOFF_MS);
    return hasRoom;
  }

  /** Pauses a damaged replica at the first fragment of a copy. Returns false if the copy is older than the replica. */
  #pauseFor({ next }: SnapshotFragment, { node }: Address): boolean {
    if (!this.#needsCopy) return true;
    const pause = this.#pause ?? this.#beginPause();
    if (next >= this.healthContext.replica.next) return true;
    if (++pause.staleSnapshots < MAX_STALE_SNAPSHOTS) pause.donors.push(node);
    return false;
  }

  #beginPause() {
    // A leader on this node then lets another replica answer.
    this.parts.reports.repairing();
    this.#pollSoon();
    return (this.#pause = { donors: [] as string[], staleSnapshots: 0 });
  }

  #pollSoon(): void {
    this.healthContext.effects.startTimer('copy', this.healthContext.retryMs, { kind: Kind.progressReportTimer });
  }

  #resume(): void {
    const { healthContext } = this;
    const { replica } = healthContext;
    const { reports, snapshots } = this.parts;
    if (this.#pause === undefined) return;
    this.#pause = undefined;
    if (!replica.health.needsSnapshot) reports.repaired(snapshots.next);
    healthContext.wake();
  }

  #backOff(): void {
    this.#notBefore = this.healthContext.context.now() + this.#backoffMs;
    this.#backoffMs = Math.min(MAX_BACKOFF_MS, 2 * this.#backoffMs);
  }
}
