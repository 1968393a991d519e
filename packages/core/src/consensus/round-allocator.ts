import type { ActorContext } from '../actor/actor.js';
import type { Address } from '../actor/address.js';
import type { Effects } from '../actor/effect.js';
import type { CheckpointDurable } from './eager-checkpointer.js';
import { Enrolment } from './enrolment/enrolment.js';
import type { DataDirectoryRecorded, RecordDataDirectory, RecordDataDirectoryRetryTimer } from './enrolment/messages.js';
import { RoundLog } from './round-log.js';

/**
 * Allocates ballot round numbers for a leader or proposer, never the same one twice. It first registers the node's data directory id with
 * the acceptors, so that losing the disk, and with it the used rounds, is detected. The role that owns this object must forward to it the
 * messages that it has methods for.
 */
export class RoundAllocator {
  readonly #log: RoundLog;
  readonly #enrolment: Enrolment;

  /** `retry` is the time in ms before an unanswered request is resent. */
  constructor(
    context: ActorContext,
    effects: Effects<RecordDataDirectory | RecordDataDirectoryRetryTimer | CheckpointDurable>,
    acceptors: readonly string[],
    retry: number,
  ) {
    this.#log = new RoundLog(effects, context.recovered);
    this.#enrolment = new Enrolment(context, effects, acceptors, 'either', retry);
  }

  start(): void {
    this.onRetryTimer();
  }

  /**
   * True once this node's data directory has been registered with the acceptors, in this run or an earlier one, so that it may use ballots.
   * The first record in the round log persists this, even if no round was used.
   */
  get canAllocate(): boolean {
    return this.#log.isInitialized;
  }

  /** @internal True if an acceptor has another data directory on record for this node. */
  get isRefused(): boolean {
    return !this.canAllocate && this.#enrolment.refused;
  }

  /** @internal Returns true if this node still has to register, and too few of its acceptors are among `founders` to confirm that. */
  lacksFounders(founders: readonly string[]): boolean {
    return !this.canAllocate && this.#enrolment.lacksFounders(founders);
  }

  /**
   * Allows allocating rounds without first registering with the acceptors. Call when the group's log lists this node with the id of its
   * data directory (its generation), which is equivalent to that registration.
   */
  enableWithoutEnrolment(): void {
    if (this.canAllocate) return;
    this.#log.initialize();
    this.#enrolment.grantWithoutReplies();
  }

  /** The last round used; 0 if there was none. */
  get last(): number {
    return this.#log.used;
  }

  /** Allocates a never-used ballot round above `seen`, which is durable before any later message is sent. Requires `canAllocate`. */
  allocate(seen: number): number {
    return this.#log.reserveRound(seen);
  }

  onDataDirectoryRecorded(response: DataDirectoryRecorded, { node }: Address): void {
    if (this.canAllocate) return;
    this.#enrolment.onAcceptorReply(node, response);
    if (this.#enrolment.granted) this.#log.initialize();
  }

  onRetryTimer(): void {
    if (!this.canAllocate) this.#enrolment.requestFromAcceptors();
  }

  onCheckpointDurable(): void {
    this.#log.checkpointed();
  }
}
