import type { Envelope } from '../../actor/envelope.js';
import type { Outbox } from '../../actor/system-parts.js';
import type { ClusterIdentity } from './cluster-identity.js';

/**
 * Max number of messages buffered. A node that sends more without receiving the cluster id has evidently found peers that do not know it
 * either.
 */
const MAX_BUFFERED_MESSAGES = 100;

/**
 * Buffers the messages sent before this node knew its cluster id, which nodes that know theirs have rejected. Resending them costs a client
 * or a joining node one round trip instead of a retry timeout. A node that did accept them gets duplicates, as it may from any network.
 */
export class ResendBuffer<Sent> {
  /** The buffered messages; undefined once it is certain that they are not needed. */
  #sent: Sent[] | undefined = [];

  constructor(private readonly identity: Pick<ClusterIdentity, 'known'>) {}

  note(sent: Sent): void {
    if (this.#sent === undefined) return;
    this.#sent.push(sent);
    if (this.identity.known !== undefined || this.#sent.length > MAX_BUFFERED_MESSAGES) this.#sent = undefined;
  }

  /** Returns the messages to resend, and stops buffering. Call this when the node has adopted the cluster id. */
  taken(): readonly Sent[] {
    const sent = this.#sent ?? [];
    this.#sent = undefined;
    return sent;
  }
}

/** An outbox that can resend the messages sent before the cluster id was known. */
export class ResendingOutbox implements Outbox {
  readonly #first: ResendBuffer<Envelope>;

  constructor(
    private readonly outbox: Outbox,
    identity: Pick<ClusterIdentity, 'known'>,
  ) {
    this.#first = new ResendBuffer(identity);
  }

  push(envelope: Envelope): void {
    this.outbox.push(envelope);
    this.#first.note(envelope);
  }

  flush(): void {
    this.outbox.flush();
  }

  sendAgain(): void {
    for (const envelope of this.#first.taken()) this.outbox.push(envelope);
    this.outbox.flush();
  }
}
