import type { ActorContext } from '../../../../actor/actor.js';
import type { Effects } from '../../../../actor/effect.js';
import type { Replica } from '../../../../replication/replica.js';
import type { MultiPaxosMessage, SnapshotFragment } from '../../messages.js';
import { SnapshotReceiver } from '../../snapshots/snapshot-transfer.js';

/** Time in ms after which a fragment is requested again. */
const FRAGMENT_RETRY_MS = 250;
/** Max number of fragments to fetch. Only small states are compared. */
const MAX_FRAGMENTS = 16;

/**
 * Fetches another learner's state into a separate replica, for comparison. Versions without format 7 send it as an ordinary catch-up
 * snapshot.
 */
export class PeerStateFetcher {
  readonly #receiver: SnapshotReceiver;
  #askedAt = Number.NEGATIVE_INFINITY;
  #isWhole = false;

  constructor(
    private readonly context: ActorContext,
    private readonly effects: Effects<MultiPaxosMessage>,
    readonly node: string,
    readonly replica: Replica,
    private readonly kind: 'stateToCompare' | 'snapshotRequest',
  ) {
    this.#receiver = new SnapshotReceiver(node, context.random.uint32(), replica.restoring());
  }

  /** True once the state has been received completely and can be compared. */
  get isWhole(): boolean {
    return this.#isWhole;
  }

  /** Requests the next fragment, unless it may still be in flight. */
  ask(): void {
    const { transfer, expected: fragment } = this.#receiver;
    const now = this.context.now();
    if (this.#isWhole || fragment >= MAX_FRAGMENTS || now - this.#askedAt < FRAGMENT_RETRY_MS) return;
    this.#askedAt = now;
    this.effects.send(this.context.address('learner', this.node), { kind: this.kind, transfer, fragment });
  }

  /** Adds a fragment. Throws the state machine's error if it cannot read the state. */
  received(fragment: SnapshotFragment): void {
    if (this.#isWhole || !this.#receiver.take(fragment)) return;
    if (fragment.last) {
      this.#receiver.into.finish();
      this.#isWhole = true;
    }
    this.#askedAt = Number.NEGATIVE_INFINITY;
    this.ask();
  }
}
