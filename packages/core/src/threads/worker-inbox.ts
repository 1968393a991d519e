import type { Envelope } from '../actor/envelope.js';
import type { FrameCodec } from '../transport/frame-codec.js';

/**
 * Max number of messages queued for one worker thread. The limit applies separately to messages from other nodes and to those from this
 * node.
 */
const MAX_QUEUED_MESSAGES = 65_536;
/** Max total size in bytes of the messages from other nodes that are queued for one worker. */
const MAX_QUEUED_BYTES = 32 * 1024 * 1024;

/** Queues messages in the main thread until the worker has acknowledged the previous batch. */
export class WorkerInbox {
  /** Messages from other nodes in arrival order, grouped into runs by sender. */
  #remote: { readonly from: string; readonly messages: Uint8Array[] }[] = [];
  #remoteCount = 0;
  #remoteBytes = 0;
  #local: Envelope[] = [];
  #localCount = 0;

  /** Queues a message from another node. Returns false if the queue is full and the message is dropped, as a network might drop it. */
  addRemote(from: string, message: Uint8Array): boolean {
    if (this.#remoteCount >= MAX_QUEUED_MESSAGES || this.#remoteBytes >= MAX_QUEUED_BYTES) return false;
    this.#remoteCount++;
    this.#remoteBytes += message.length;
    const last = this.#remote.at(-1);
    if (last?.from === from) last.messages.push(message);
    else this.#remote.push({ from, messages: [message] });
    return true;
  }

  /**
   * Queues a message between two roles of this node. These are never dropped; `isFull` applies backpressure to callers instead. Without
   * `envelope`, only counts a message that is queued elsewhere.
   */
  addLocal(envelope?: Envelope): void {
    this.#localCount++;
    if (envelope !== undefined) this.#local.push(envelope);
  }

  get isFull(): boolean {
    return this.#localCount >= MAX_QUEUED_MESSAGES;
  }

  /** Empties the queue, and returns its messages encoded as frames to post to the worker. */
  drain(self: string, codec: FrameCodec): Uint8Array[] {
    const frames = this.#remote.splice(0).map(({ from, messages }) => codec.frameOfForwarded(from, messages));
    const local = this.#local.splice(0);
    this.#remoteCount = this.#remoteBytes = this.#localCount = 0;
    if (local.length > 0)
      codec.encode(
        self,
        local,
        Number.POSITIVE_INFINITY,
        (frame) => frames.push(frame),
        () => {},
      );
    return frames;
  }
}
