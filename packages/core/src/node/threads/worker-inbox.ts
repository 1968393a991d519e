import type { Envelope } from '../../actor/envelope.js';
import type { FrameCodec } from '../../transport/frame.js';

/** Limits of the messages from other nodes that wait for one worker. The first also applies, separately, to those of this node. */
const MAX_MESSAGES = 65_536;
const MAX_BYTES = 32 * 1024 * 1024;

/** Messages that wait in the main thread until a worker has taken the previous batch. */
export class WorkerInbox {
  /** By sender, in order. */
  #remote: { readonly from: string; readonly messages: Uint8Array[] }[] = [];
  #remoteCount = 0;
  #remoteBytes = 0;
  #local: Envelope[] = [];
  #localCount = 0;

  /** Returns false if the message is dropped, as a network may do. */
  addRemote(from: string, message: Uint8Array): boolean {
    if (this.#remoteCount >= MAX_MESSAGES || this.#remoteBytes >= MAX_BYTES) return false;
    this.#remoteCount++;
    this.#remoteBytes += message.length;
    const last = this.#remote.at(-1);
    if (last?.from === from) last.messages.push(message);
    else this.#remote.push({ from, messages: [message] });
    return true;
  }

  /** Messages between the roles of one node are never dropped: `isFull` stops callers instead. Without `envelope`, counts one that is queued elsewhere. */
  addLocal(envelope?: Envelope): void {
    this.#localCount++;
    if (envelope !== undefined) this.#local.push(envelope);
  }

  get isFull(): boolean {
    return this.#localCount >= MAX_MESSAGES;
  }

  /** Removes all messages, and returns them as frames. */
  drain(self: string, codec: FrameCodec): Uint8Array[] {
    const frames = this.#remote.splice(0).map(({ from, messages }) => codec.handedOn(from, messages));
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
