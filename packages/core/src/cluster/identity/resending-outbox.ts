import type { Envelope } from '../../actor/envelope.js';
import type { Outbox } from '../../actor/system-dependencies.js';
import type { ClusterIdentity } from './cluster-identity.js';

/**
 * Max number of messages kept for resending once the cluster id is known. If a node sends more without learning the id, its peers evidently
 * do not know the id either.
 */
const MAX_BUFFERED_MESSAGES = 100;

/**
 * Buffers the messages sent before this node knew its cluster id, which nodes that know theirs have rejected. Resending them costs a client
 * or a joining node one round trip instead of a retry timeout. A node that did accept them gets duplicates, as it may from any network.
 */
export class ResendBuffer<Sent> {
  /**
   * The messages sent so far without a cluster id, kept for resending. Undefined once buffering has stopped, because the id is known or
   * there were too many.
   */
  #sent: Sent[] | undefined = [];

  constructor(private readonly identity: Pick<ClusterIdentity, 'bootstrapSet'>) {}

  record(sent: Sent): void {
    if (this.#sent === undefined) return;
    this.#sent.push(sent);
    if (this.identity.bootstrapSet !== undefined || this.#sent.length > MAX_BUFFERED_MESSAGES) this.#sent = undefined;
  }

  /** Returns the messages to resend, and stops buffering. Call this when the node has adopted the cluster id. */
  drain(): readonly Sent[] {
    const sent = this.#sent ?? [];
    this.#sent = undefined;
    return sent;
  }
}

/** An outbox that can resend the messages sent before the cluster id was known. */
export class ResendingOutbox implements Outbox {
  readonly #buffer: ResendBuffer<Envelope>;

  constructor(
    private readonly outbox: Outbox,
    identity: Pick<ClusterIdentity, 'bootstrapSet'>,
  ) {
    this.#buffer = new ResendBuffer(identity);
  }

  push(envelope: Envelope): void {
    this.outbox.push(envelope);
    this.#buffer.record(envelope);
  }

  flush(): void {
    this.outbox.flush();
  }

  sendAgain(): void {
    for (const envelope of this.#buffer.drain()) this.outbox.push(envelope);
    this.outbox.flush();
  }
}
