import { DROP_REASONS, type DropCounter } from '@synod/core/transport';
import type { Dealer, Push } from 'zeromq';
import type { ZmqLimits } from './options.js';

/** Max frames queued for a disconnected peer: enough to cover connection setup, and few enough not to go stale. */
const MAX_DISCONNECTED_FRAMES = 64;

/** Delay in ms before retrying a send on a connected socket that was full, unless an event triggers the retry earlier. */
const SEND_RETRY_DELAY_MS = 2;

/**
 * The send queue for one peer. The socket holds a few frames plus one send in flight. Further frames wait here, bounded by count and bytes.
 * When the queue is full:
 *
 * - if the peer is connected, it is too slow, and the new frame is dropped;
 * - if the peer is disconnected, the oldest frame is dropped, so that it gets the newest ones when it returns.
 */
export class Outbox {
  readonly #queue: Uint8Array[] = [];
  #queuedBytes = 0;
  /** The frame whose send is in flight. The `zeromq` package allows only one send at a time per socket. */
  #sending: Uint8Array | undefined;
  /** True if the socket rejected the in-flight frame because its buffer was full. */
  #isBlocked = false;
  #retryTimer: ReturnType<typeof setTimeout> | undefined;
  #connected = false;
  #closed = false;
  #bytesSent = 0;

  constructor(
    private readonly node: string,
    private readonly socket: Push | Dealer,
    private readonly limits: Required<ZmqLimits>,
    private readonly dropCounter: DropCounter,
  ) {}

  /** Total bytes accepted for sending so far. */
  get bytesSent(): number {
    return this.#bytesSent;
  }

  /** Sends or queues a frame. Returns false if it was dropped. */
  send(frame: Uint8Array): boolean {
    if (this.#closed) return false;
    if (this.#sending === undefined) {
      this.#bytesSent += frame.length;
      this.#sendToSocket(frame);
      return true;
    }
    if (this.#connected && (this.#queue.length >= this.limits.queueFrames || this.#queuedBytes + frame.length > this.limits.queueBytes)) {
      this.dropCounter.dropped(this.node, 'queue full');
      return false;
    }
    this.#bytesSent += frame.length;
    this.#queue.push(frame);
    this.#queuedBytes += frame.length;
    if (!this.#connected) this.#dropStale();
    return true;
  }

  onConnected(): void {
    this.#connected = true;
    this.#retrySend();
  }

  onDisconnected(): void {
    this.#connected = false;
    this.#dropStale();
  }

  /** Closes the socket and returns the unsent frames, oldest first. */
  close(): readonly Uint8Array[] {
    this.#closed = true;
    clearTimeout(this.#retryTimer);
    const waiting = this.#sending === undefined ? [] : [this.#sending];
    waiting.push(...this.#queue.splice(0));
    this.socket.close();
    return waiting;
  }

  #dropStale(): void {
    let count = 0;
    for (
      ;
      this.#queue.length > Math.min(MAX_DISCONNECTED_FRAMES, this.limits.queueFrames) || this.#queuedBytes > this.limits.queueBytes;
      count++
    )
      this.#queuedBytes -= this.#queue.shift()!.length;
    if (count > 0) this.dropCounter.dropped(this.node, DROP_REASONS.notConnected, count);
  }

  /** Passes a frame to the socket. An idle socket accepts it immediately, and a full one once it has capacity. */
  #sendToSocket(frame: Uint8Array): void {
    this.#sending = frame;
    try {
      this.socket.send(frame).then(this.#onSent, this.#onSendFailed);
    } catch (error) {
      this.#onSendFailed(error as { code?: string });
    }
  }

  readonly #onSent = (): void => {
    this.#sending = undefined;
    const next = this.#queue.shift();
    if (next === undefined || this.#closed) return;
    this.#queuedBytes -= next.length;
    this.#sendToSocket(next);
  };

  readonly #onSendFailed = (error: { code?: string }): void => {
    if (this.#closed) return;
    if (error.code === 'EAGAIN') {
      this.#isBlocked = true;
      if (this.#connected) this.#retryTimer = setTimeout(this.#retrySend, SEND_RETRY_DELAY_MS).unref();
      return;
    }
    this.dropCounter.dropped(this.node, `the socket failed: ${error.code}`);
    this.#onSent();
  };

  readonly #retrySend = (): void => {
    clearTimeout(this.#retryTimer);
    if (!this.#isBlocked || this.#closed) return;
    this.#isBlocked = false;
    this.#sendToSocket(this.#sending!);
  };
}
