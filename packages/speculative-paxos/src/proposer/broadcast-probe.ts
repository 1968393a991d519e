import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import type { ProbeReply, SpeculativeMessage } from '../messages.js';

/** The probe interval, as a multiple of the reply timeout. */
const PROBE_INTERVAL_FACTOR = 5;

/**
 * Probes whether all acceptors receive this proposer's broadcasts, in which case a broker can order the commands. It probes periodically,
 * since an acceptor may lose its connection to the broker, or restart with an older version.
 */
export class BroadcastProbe {
  readonly #everywhere: Address | undefined;
  /** Sequence number of the last probe. */
  #number = 0;
  #askedAt = Number.NEGATIVE_INFINITY;
  readonly #heardBy = new Set<string>();
  #areHeard = false;

  /** `patience` is the reply timeout in ms. */
  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'everywhere'>,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly members: readonly string[],
    private readonly patience: number,
  ) {
    // A single member needs no broker to order its commands.
    if (members.length > 1) this.#everywhere = context.everywhere?.('acceptor');
  }

  /** The broadcast address of the acceptors, or undefined unless every acceptor receives broadcasts. */
  get address(): Address | undefined {
    if (!this.#isAnswered && this.#age >= this.patience) this.#areHeard = false;
    return this.#areHeard ? this.#everywhere : undefined;
  }

  /**
   * True while replies to the first probe are pending. Commands wait for them, because using two routes at once would produce two orders.
   */
  get isUnclear(): boolean {
    return this.#number === 1 && !this.#isAnswered && this.#age < this.patience;
  }

  /** Sends a probe if one is due. Call this while there are commands to send. */
  probe(): void {
    if (this.#age >= PROBE_INTERVAL_FACTOR * this.patience) this.#ask();
  }

  /** Probes again because a command timed out, unless the last probe is still unanswered. */
  doubt(): void {
    if (this.#isAnswered) this.#ask();
  }

  heard({ number }: ProbeReply, node: string): void {
    if (number !== this.#number) return;
    this.#heardBy.add(node);
    if (this.#isAnswered) this.#areHeard = true;
  }

  #ask(): void {
    if (this.#everywhere === undefined) return;
    // If broadcasts are in use, keep using them until this probe times out.
    this.#areHeard = this.address !== undefined;
    this.#heardBy.clear();
    this.#askedAt = this.context.now();
    this.effects.send(this.#everywhere, { kind: 'probe', number: ++this.#number });
  }

  get #isAnswered(): boolean {
    return this.#heardBy.size === this.members.length;
  }

  /** Time in ms since the last probe. */
  get #age(): number {
    return this.context.now() - this.#askedAt;
  }
}
