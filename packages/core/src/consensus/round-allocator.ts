import type { ActorContext } from '../actor/actor.js';
import type { Address } from '../actor/address.js';
import type { Effects } from '../actor/effect.js';
import type { Checkpointed } from './eager-checkpointer.js';
import { Enrolment } from './enrolment/enrolment.js';
import type { Enrol, Enrolled, EnrolTimer } from './enrolment/messages.js';
import { RoundLog } from './round-log.js';

/**
 * Allocates rounds for a node that owns ballots. The node may use rounds only once enough acceptors have recorded its generation, so that a
 * later loss of its data, and with it of the used rounds, is detected. The owning role must forward the messages that this class has
 * methods for.
 */
export class RoundAllocator {
  readonly #log: RoundLog;
  readonly #enrolment: Enrolment;

  /** `retry` is the time in ms before an unanswered request is resent. */
  constructor(context: ActorContext, effects: Effects<Enrol | EnrolTimer | Checkpointed>, acceptors: readonly string[], retry: number) {
    this.#log = new RoundLog(effects, context.recovered);
    this.#enrolment = new Enrolment(context, effects, acceptors, 'either', retry);
  }

  start(): void {
    this.enrolTimer();
  }

  /**
   * True if the node's generation was recorded, in this or an earlier incarnation. From then on the round log holds a round, even if only
   * 0.
   */
  get mayBeTaken(): boolean {
    return this.#log.begun;
  }

  /**
   * Enables rounds without enrolment. Call when the group's log lists this node with its generation, which is equivalent to the acceptors'
   * records.
   */
  begin(): void {
    if (this.mayBeTaken) return;
    this.#log.begin();
    this.#enrolment.end();
  }

  /** The last round used; 0 if there was none. */
  get last(): number {
    return this.#log.used;
  }

  /** Allocates an unused round above `seen`. Call only if `mayBeTaken`. The round is durable before any later message is sent. */
  take(seen: number): number {
    return this.#log.take(seen);
  }

  enrolled(answer: Enrolled, { node }: Address): void {
    if (this.mayBeTaken) return;
    this.#enrolment.answered(node, answer);
    if (this.#enrolment.granted) this.#log.begin();
  }

  enrolTimer(): void {
    if (!this.mayBeTaken) this.#enrolment.ask();
  }

  checkpointed(): void {
    this.#log.checkpointed();
  }
}
