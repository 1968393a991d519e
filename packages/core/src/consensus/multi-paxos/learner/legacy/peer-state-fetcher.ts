import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Replica } from '../../../../replication/replica.js';
import type { ComparisonStateRequest, MultiPaxosMessage, SnapshotFragment, SnapshotRequest } from '../../messages.js';
import { SnapshotReceiver } from '../catch-up/snapshot-transfer.js';

/** Time in ms after which an unanswered request for a fragment of another learner's state is repeated. */
const FRAGMENT_RETRY_MS = 250;
/** Max number of snapshot fragments to fetch from another learner for a divergence check. Larger states are not compared. */
const MAX_FRAGMENTS = 16;

/**
 * Fetches another learner's state into a separate replica, to compare it with this node's. In log formats below 7, peers may
 * run releases without a request for that purpose, so they are asked for an ordinary catch-up snapshot.
 */
export class PeerStateFetcher {
  readonly #receiver: SnapshotReceiver;
  #requestedAt = Number.NEGATIVE_INFINITY;
  isComplete = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    readonly node: string,
    readonly replica: Replica,
    private readonly kind: (ComparisonStateRequest | SnapshotRequest)['kind'],
  ) {
    this.#receiver = new SnapshotReceiver(node, context.random.uint32(), replica.restoring());
  }

  /** Asks the other learner for the next fragment of its state, unless the reply to a recent request may still be in flight. */
  requestNext(): void {
    const { transfer, expected: fragment } = this.#receiver;
    const now = this.context.now();
    if (this.isComplete || fragment >= MAX_FRAGMENTS || now - this.#requestedAt < FRAGMENT_RETRY_MS) return;
    this.#requestedAt = now;
    this.effects.send(this.context.address('learner', this.node), { kind: this.kind, transfer, fragment });
  }

  /** Adds a fragment. Throws the state machine's error if it cannot read the state. */
  onFragment(fragment: SnapshotFragment): void {
    if (this.isComplete || !this.#receiver.acceptFragment(fragment)) return;
    if (fragment.last) {
      this.#receiver.into.finish();
      this.isComplete = true;
    }
    this.#requestedAt = Number.NEGATIVE_INFINITY;
    this.requestNext();
  }
}
