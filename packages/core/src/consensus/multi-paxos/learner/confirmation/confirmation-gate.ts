import type { ActorContext } from '../../../../actor/actor.js';
import type { Address } from '../../../../actor/address.js';
import type { Effects } from '../../../../actor/effect.js';
import type { ChecksumChain } from '../../../../replication/divergence/checksum-chain.js';
import { Kind } from '../../messages/kinds.js';
import type { MultiPaxosMessage } from '../../messages.js';
import { ReplicaProbes } from '../../shared/replica-probes.js';

/** Limits on the withheld messages. Beyond them the oldest is dropped, and its recipient asks again. */
const MAX_WITHHELD_MESSAGES = 4096;
const MAX_WITHHELD_BYTES = 64 * 1024 * 1024;

interface Withheld {
  /** The slots below this one must be confirmed first. */
  readonly end: number;
  readonly bytes: number;
  release(): void;
}

/** Withholds everything that would show a state to a caller, until that state is confirmed. (`RULES.md` §4.13, rule 3) */
export class ConfirmationGate {
  #withheld: Withheld[] = [];
  #bytes = 0;

  /** `onWithheld` is called for each withheld message. Unlike a reader's, a reply's wait is known to the other replicas from the log. */
  constructor(
    private readonly effects: Effects<MultiPaxosMessage>,
    private readonly chain: ChecksumChain,
    private readonly onWithheld: (isReply: boolean) => void,
  ) {}

  get isWithholding(): boolean {
    return this.#withheld.length > 0;
  }

  /** Sends a message that was computed from the replica's current state. */
  send(to: Address, message: MultiPaxosMessage): void {
    // Spec rule "show: the state is confirmed"
    if (this.chain.isConfirmed) this.effects.send(to, message);
    else this.#withhold(() => this.effects.send(to, message), payloadBytesOf(message), message.kind === Kind.reply);
  }

  /** Runs `action` once the replica's current state is confirmed, and never if that state is replaced first. */
  whenConfirmed(action: () => void): void {
    if (this.chain.isConfirmed) action();
    else this.#withhold(action, 0, false);
  }

  #withhold(release: () => void, bytes: number, isReply: boolean): void {
    this.#withheld.push({ end: this.chain.head.next, bytes, release });
    this.#bytes += bytes;
    while (this.#withheld.length > MAX_WITHHELD_MESSAGES || this.#bytes > MAX_WITHHELD_BYTES) this.#shift();
    this.onWithheld(isReply);
  }

  /** Releases what is confirmed by now. Returns false if there was nothing. */
  release(): boolean {
    let hasReleased = false;
    for (; (this.#withheld[0]?.end ?? Number.POSITIVE_INFINITY) <= this.chain.confirmed.next; hasReleased = true) this.#shift().release();
    return hasReleased;
  }

  #shift(): Withheld {
    const oldest = this.#withheld.shift() as Withheld;
    this.#bytes -= oldest.bytes;
    return oldest;
  }

  /** Drops everything, because the state from which it was computed is replaced. */
  clear(): void {
    [this.#withheld, this.#bytes] = [[], 0];
  }
}

const payloadBytesOf = (message: MultiPaxosMessage): number => {
  if (message.kind === Kind.reply) return message.results.length;
  if (message.kind === Kind.queryResults) return message.outcomes.length;
  return 'bytes' in message && message.bytes instanceof Uint8Array ? message.bytes.length : 0;
};

/** Returns effects whose messages to proposers pass through the gate of the learner, for its features that serve callers. */
export const gatedEffects = (context: ActorContext, effects: Effects<MultiPaxosMessage>): Effects<MultiPaxosMessage> => {
  const gates = context.shared?.(ReplicaProbes).gates;
  const send = (to: Address, message: MultiPaxosMessage): void =>
    ((to.role === 'proposer' && gates?.get(context.self)) || effects).send(to, message);
  return Object.assign(Object.create(effects), { send });
};
