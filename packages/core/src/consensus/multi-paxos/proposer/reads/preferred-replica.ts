import type { ActorContext } from '../../../../actor/actor.js';

/** Time in ms for which reads go elsewhere after the replica has not answered one in time. */
const AVOID_REPLICA_MS = 5000;

/** The replica that the node option `readFrom` names for `local` reads. */
export class PreferredReplica {
  #avoidedUntil = Number.NEGATIVE_INFINITY;
  #hasWarned = false;

  constructor(private readonly context: ActorContext) {}

  /** Returns the replica, unless it is unresponsive or not among `learners`. */
  among(learners: readonly string[]): string | undefined {
    const { readFrom, logger, self } = this.context;
    if (readFrom === undefined || this.context.now() < this.#avoidedUntil) return undefined;
    if (learners.includes(readFrom)) return readFrom;
    if (!this.#hasWarned)
      logger.warn(`readFrom is ${readFrom}, but the known replicas of group ${self.group} are ${learners.join(', ')}, so reads go there`);
    this.#hasWarned = true;
    return undefined;
  }

  onTimeout(): void {
    this.#avoidedUntil = this.context.now() + AVOID_REPLICA_MS;
  }
}
