import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Role } from '../../../../actor/role.js';
import type { Replica } from '../../../../replication/replica.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage, SnapshotIdleTimer, StateRequest } from '../../messages.js';
import { SnapshotSender } from '../catch-up/snapshot-transfer.js';

/**
 * Time in ms without a request after which an open snapshot is dropped, because it retains in memory the values changed since it was taken.
 */
const SNAPSHOT_IDLE_TIMEOUT_MS = 60_000;

/** Serves a learner's whole state to clients. Each gets a point-in-time snapshot, one fragment per request. */
export class StateStreamServer implements Role<StateRequest | SnapshotIdleTimer> {
  readonly #sender: SnapshotSender;
  #isTimerRunning = false;
  #timesSetAside = 0;
  #loadedEnd = 0;
  /** True if the snapshot has failed during the current request. */
  #hasFailed = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly replica: Pick<Replica, 'next' | 'snapshot' | 'health' | 'stallReason' | 'timesSetAside'>,
  ) {
    this.#sender = new SnapshotSender(context.random, SNAPSHOT_IDLE_TIMEOUT_MS, () => (this.#hasFailed = true));
  }

  stateRequest({ transfer, fragment, atLeast }: StateRequest, requester: Address): void {
    const reader = `${requester.node} ${transfer}`;
    if (fragment === undefined) return this.#sender.end(reader);
    // Catch-up can replace unconfirmed writes too, without having found them to be wrong.
    const [{ timesSetAside }, { loadedEnd }] = [this.replica, this.replica.health.current];
    if (this.#timesSetAside !== timesSetAside || this.#loadedEnd !== loadedEnd) this.#sender.endAll();
    [this.#timesSetAside, this.#loadedEnd] = [timesSetAside, loadedEnd];
    // Ignore the request while this replica may have diverged, or is behind the requested slot. The reader retries.
    if (!this.replica.health.isTrusted || this.replica.stallReason !== undefined || (fragment === 0 && this.replica.next < atLeast)) return;
    const takeSnapshot = () => ({ next: this.replica.next, pieces: this.replica.snapshot() });
    this.#hasFailed = false;
    const found = this.#sender.fragment(reader, transfer, fragment, this.context.now(), takeSnapshot);
    if (found !== undefined) this.effects.send(requester, found);
    else if (this.#sender.transferTo(reader) === undefined)
      this.effects.send(requester, { kind: Kind.stateRefused, transfer, why: fragment === 0 && !this.#hasFailed ? 'busy' : 'gone' });
    this.#armIdleTimer();
  }

  [Kind.snapshotIdleTimer](): void {
    this.#isTimerRunning = false;
    this.#sender.releaseIdle(this.context.now());
    this.#armIdleTimer();
  }

  #armIdleTimer(): void {
    if (this.#isTimerRunning || this.#sender.size === 0) return;
    this.#isTimerRunning = true;
    this.effects.startTimer('letGo', SNAPSHOT_IDLE_TIMEOUT_MS / 4, { kind: Kind.snapshotIdleTimer });
  }
}
