import {
  type ActorContext,
  type Address,
  type AdmittedAmong,
  type Admitting,
  compareBallots,
  EagerCheckpointer,
  type Effects,
  formatBallot,
  VoterAdmission,
} from 'synod/core/consensus';
import { type AcceptorState, checkpointOf, recovered, storedRecord } from './acceptor-log.ts';
import type { AcceptorMessage, Query, RegisterMessage, Store } from './messages.ts';
import type { AtomicRegisterOptions } from './options.ts';

/** Stores the newest value that it received. The durability gate holds each reply back until the value is on disk. */
export class Acceptor implements Admitting<AcceptorMessage> {
  readonly #memory: AcceptorState;
  readonly #checkpointer: EagerCheckpointer;
  readonly admission: VoterAdmission;
  private readonly context: ActorContext;
  private readonly effects: Effects<RegisterMessage>;

  constructor(
    context: ActorContext,
    effects: Effects<RegisterMessage>,
    among: AdmittedAmong,
    { retry }: Pick<AtomicRegisterOptions, 'retry'>,
  ) {
    this.context = context;
    this.effects = effects;
    this.#memory = recovered(context.recovered);
    this.#checkpointer = new EagerCheckpointer(effects, () => checkpointOf(this.#memory));
    this.admission = new VoterAdmission(context, effects, among, retry, this.#memory.admission, this.#checkpointer);
  }

  start(): void {
    this.#updateGauges();
  }

  query({ operation }: Query, coordinator: Address): void {
    // With another node's data, or an old copy of its own, the acceptor may have lost values that it acknowledged.
    if (!this.admission.mayVote) return;
    this.effects.send(coordinator, { kind: 'held', operation, ...this.#memory.held });
  }

  store({ operation, tag, value }: Store, coordinator: Address): void {
    if (!this.admission.mayVote) return;
    const newer = compareBallots(tag, this.#memory.held.tag) > 0;
    if (newer) {
      // Copy the bytes, because the message is a view of a frame.
      this.#memory.held = { tag, value: value.slice() };
      this.effects.persist(storedRecord(this.#memory.held));
      this.admission.onPromiseOrVote();
      this.#checkpointer.persisted();
      this.#updateGauges();
    }
    if (this.context.tracing) this.effects.trace({ event: newer ? 'keep' : 'overtaken', tag });
    this.effects.send(coordinator, { kind: 'stored', operation });
  }

  checkpointed(): void {
    this.#checkpointer.checkpointed();
  }

  #updateGauges(): void {
    this.context.gauges.tag = formatBallot(this.#memory.held.tag);
  }
}
