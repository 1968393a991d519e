import type { ActorContext, Address, Effects } from '@synod/core/consensus';
import type { BroadcastProbeReply, SpeculativeMessage } from '../messages.js';

/** The interval between two tests of whether broadcasts reach all acceptors, as a multiple of the timeout for the acceptors' replies. */
const PROBE_INTERVAL_FACTOR = 5;

/**
 * Probes whether all acceptors receive this proposer's broadcasts, in which case a broker can order the commands. It probes periodically,
 * since an acceptor may lose its connection to the broker, or restart with an older version.
 */
export class BroadcastProbe {
  readonly #broadcastAddress: Address | undefined;
  /** Sequence number of the last test broadcast (probe), which the acceptors echo in their replies. */
  #sequence = 0;
  #probedAt = Number.NEGATIVE_INFINITY;
  readonly #repliedNodes = new Set<string>();
  #isBroadcastUsable = false;

  /** `timeoutMs` is how long to wait for all acceptors in `members` to answer a test broadcast (probe). */
  constructor(
    private readonly context: Pick<ActorContext, 'now' | 'everywhere'>,
    private readonly effects: Effects<SpeculativeMessage>,
    private readonly members: readonly string[],
    private readonly timeoutMs: number,
  ) {
    // Commands are broadcast through a message broker so that all acceptors receive them in the same order. A single acceptor needs no
    // broadcast.
    if (members.length > 1) this.#broadcastAddress = context.everywhere?.('acceptor');
  }

  /** The broadcast address of the acceptors, or undefined unless every acceptor receives broadcasts. */
  get address(): Address | undefined {
    if (!this.#isAnswered && this.#ageMs >= this.timeoutMs) this.#isBroadcastUsable = false;
    return this.#isBroadcastUsable ? this.#broadcastAddress : undefined;
  }

  /**
   * True while replies to the first probe are pending. Commands wait until then, because sending some by broadcast and others through the
   * leader would make acceptors receive them in different orders.
   */
  get isFirstProbePending(): boolean {
    return this.#sequence === 1 && !this.#isAnswered && this.#ageMs < this.timeoutMs;
  }

  /** Sends a probe if one is due. Call this while there are commands to send. */
  probe(): void {
    if (this.#ageMs >= PROBE_INTERVAL_FACTOR * this.timeoutMs) this.#sendProbe();
  }

  /** Probes again because a command timed out, unless the last probe is still unanswered. */
  reprobe(): void {
    if (this.#isAnswered) this.#sendProbe();
  }

  onReply({ number }: BroadcastProbeReply, node: string): void {
    if (number !== this.#sequence) return;
    this.#repliedNodes.add(node);
    if (this.#isAnswered) this.#isBroadcastUsable = true;
  }

  #sendProbe(): void {
    if (this.#broadcastAddress === undefined) return;
    // If commands are currently sent by broadcast, continue that until this new probe times out.
    this.#isBroadcastUsable = this.address !== undefined;
    this.#repliedNodes.clear();
    this.#probedAt = this.context.now();
    this.effects.send(this.#broadcastAddress, { kind: 'probe', number: ++this.#sequence });
  }

  get #isAnswered(): boolean {
    return this.#repliedNodes.size === this.members.length;
  }

  /** Time in ms since the last test broadcast (probe) was sent to the acceptors. */
  get #ageMs(): number {
    return this.context.now() - this.#probedAt;
  }
}
