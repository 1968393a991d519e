import type { Membership } from '../../../replication/log/membership.js';
import type { Phase2Context } from '../leader/phase-2/phase-2-context.js';

/** Interval in ms between requests that a learner take a snapshot. */
const SNAPSHOT_REQUEST_INTERVAL_MS = 1000;

/**
 * Completes a reconfiguration (leaves the joint configuration). Once enough learners of the new configuration have durable snapshots of all
 * slots below the leader's barrier, the old acceptors are not needed. The log then records the era as settled, and they may be shut down.
 * (`RULES.md` §4.5, E1)
 */
export class ReconfigurationFinalizer {
  #askedAt = Number.NEGATIVE_INFINITY;
  #missing: readonly string[] = [];
  #done = false;

  constructor(private readonly leader: Phase2Context) {}

  /** The learners whose snapshots are still outstanding. */
  get missing(): readonly string[] {
    return this.#missing;
  }

  /**
   * Returns the settled era and floor to write to the log once enough snapshots exist; until then, requests the missing ones. Called on
   * each heartbeat after the barrier in slot `floor` is chosen. `held` returns the first slot not covered by a learner's durable snapshot.
   */
  look(era: number, floor: number, held: (node: string) => number): Membership['settled'] | undefined {
    if (this.#done) return undefined;
    const { context, effects, placement } = this.leader;
    const { learners, needed } = placement.snapshots;
    this.#missing = learners.filter((node) => held(node) < floor);
    if (learners.length - this.#missing.length >= needed) {
      this.#done = true;
      this.#missing = [];
      return { era, floor };
    }
    const now = context.now();
    if (now - this.#askedAt < SNAPSHOT_REQUEST_INTERVAL_MS) return undefined;
    this.#askedAt = now;
    for (const node of this.#missing) effects.send(context.address('learner', node), { kind: 'saveBelow', below: floor });
    return undefined;
  }
}
