import type { Membership } from '../../../../replication/log/membership.js';
import { Kind } from '../../messages/kinds.js';
import type { Phase2Context } from '../phase-2/phase-2-context.js';

/** Interval in ms between requests that a learner take a snapshot. */
const SNAPSHOT_REQUEST_INTERVAL_MS = 1000;

/**
 * Completes a reconfiguration by leaving the joint configuration, like `LeaveJoint` in etcd.
 *
 * The old acceptors are needed until enough learners of the new configuration have durable snapshots of all slots below the leader's first
 * own entry (its barrier). The log then records the change as complete (settled), and they may be shut down. (`RULES.md` §4.5, E1)
 */
export class ReconfigurationFinalizer {
  #requestedAt = Number.NEGATIVE_INFINITY;
  #missing: readonly string[] = [];
  #done = false;

  constructor(private readonly leader: Phase2Context) {}

  get awaitedLearners(): readonly string[] {
    return this.#missing;
  }

  /**
   * Checks whether the change to configuration `era` is complete: enough learners must have durable snapshots of all slots below `floor`,
   * the slot of the leader's first own entry. If so, returns the record to write to the log; otherwise requests the missing snapshots.
   *
   * Called on each heartbeat once that slot is chosen. `snapshottedBelow` returns the first slot not covered by a learner's durable
   * snapshot.
   */
  tryFinalize(era: number, floor: number, snapshottedBelow: (node: string) => number): Membership['settled'] | undefined {
    if (this.#done) return undefined;
    const { context, effects, placement } = this.leader;
    const { learners, needed } = placement.snapshots;
    this.#missing = learners.filter((node) => snapshottedBelow(node) < floor);
    // Spec rule "settle: enough learners have reported a snapshot"
    if (learners.length - this.#missing.length >= needed) {
      this.#done = true;
      this.#missing = [];
      return { era, floor };
    }
    const now = context.now();
    if (now - this.#requestedAt < SNAPSHOT_REQUEST_INTERVAL_MS) return undefined;
    this.#requestedAt = now;
    for (const node of this.#missing)
      effects.send(context.address('learner', node), { kind: Kind.reconfigurationSnapshotRequest, below: floor });
    return undefined;
  }
}
