import { isLegacyFormat } from '../../../../replication/format-rules.js';
import { Kind } from '../../messages/kinds.js';
import type { DivergenceHandler } from '../divergence/divergence-handler.js';
import type { StateHasher } from '../divergence/state-hasher.js';
import type { HealthContext } from '../health/health-context.js';

/**
 * Schedules the periodic hashes of a state machine with `repair` in log formats 1 to 9, which have no marks. Learners hash at the same slot
 * without coordinating: the first whose timestamp falls in a new interval, and the last of an idle log. A lost hash only postpones the
 * comparison to the next interval.
 */
export class UnmarkedAudit {
  /** The replica's log time divided by `intervalMs`. A scan starts when it changes. */
  #period = 0;
  /** The replica's position at the previous timer. If it is unchanged at the next, the log is idle. */
  #idleCheckSlot: number;

  constructor(
    private readonly healthContext: HealthContext,
    private readonly intervalMs: number,
    private readonly hasher: StateHasher,
    private readonly handler: Pick<DivergenceHandler, 'hashes' | 'onHash' | 'publish'>,
  ) {
    this.#idleCheckSlot = healthContext.replica.next;
    this.startPeriod();
  }

  /** Call after the state was replaced. */
  startPeriod(): void {
    this.#period = Math.floor(this.healthContext.replica.time / this.intervalMs);
  }

  afterSlot(): void {
    if (this.#hasMarks) return;
    const before = this.#period;
    this.startPeriod();
    if (this.#period !== before && before > 0) this.#hash(false);
  }

  /** Handles the audit timer. Returns false in a later format. */
  onTimer(): boolean {
    if (this.#hasMarks) return false;
    const { next } = this.healthContext.replica;
    if (next === this.#idleCheckSlot && next > 0) this.#hash(true);
    this.#idleCheckSlot = next;
    return true;
  }

  get #hasMarks(): boolean {
    return !isLegacyFormat(this.healthContext.replica.format);
  }

  #hash(isIdle: boolean): void {
    const { self, replica, peers } = this.healthContext;
    if (this.hasher.isBusy || !replica.health.isTrusted || peers.length === 0) return;
    const [at, { hashes }] = [replica.next, this.handler];
    this.hasher.hash((digest) => {
      if (!replica.health.isTrusted) return;
      // On an idle log, learners hash the same slot at different times. If this replica's hash has changed, wait for fresh hashes from all:
      // the replica that a repair would copy from may have been damaged meanwhile too.
      if (isIdle && hashes.of(self).at(at) !== digest) for (const node of peers) hashes.of(node).dropFrom(at);
      if (replica.health.current.isCopy) return this.handler.publish(at, digest);
      this.healthContext.sendToLearners({ kind: Kind.legacyStateDigest, at, digest });
      this.handler.onHash({ at, digest, isCopy: false }, self);
    });
  }
}
