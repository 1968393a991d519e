import { type Observable, Subject } from 'rxjs';
import { DirectSubject } from '../actor/direct-subject.js';
import type { Logger } from '../actor/logger.js';
import { DropCounter } from './drop-counter.js';
import type { TransportStatus } from './transport.js';

/** How much larger than a frame its buffer may be, as a fraction of the frame and in bytes for a header. */
const MAX_EXCESS = { fraction: 1 / 8, bytes: 128 };

/**
 * Copies a frame that is a view of a larger buffer, such as one read from a socket. The log retains parts of frames until the next snapshot,
 * and the memory budget counts only those. `Buffer`'s own `slice` would not copy, and `Buffer.from` would share a pool.
 */
const compact = (frame: Uint8Array): Uint8Array =>
  frame.buffer.byteLength - frame.length > frame.length * MAX_EXCESS.fraction + MAX_EXCESS.bytes
    ? Uint8Array.prototype.slice.call(frame)
    : frame;

/** For transports: provides the `inbound$` and `status$` streams, and a `DropCounter` that counts dropped frames. */
export class TransportStreams {
  readonly #inbound = new DirectSubject<Uint8Array>();
  readonly #status = new Subject<TransportStatus>();
  readonly inbound$: Observable<Uint8Array> = this.#inbound.asObservable();
  readonly status$: Observable<TransportStatus> = this.#status.asObservable();
  readonly tally = new DropCounter((status) => this.reportStatus(status));

  /** `transport` is the transport's name in log messages. */
  constructor(
    private readonly transport: string,
    private readonly logger: Logger,
  ) {}

  /**
   * Emits an incoming frame, or a copy if it would keep a larger buffer alive. An error thrown by a subscriber is logged and does not reach
   * the connection.
   */
  deliver(frame: Uint8Array): void {
    try {
      this.#inbound.next(compact(frame));
    } catch (error) {
      this.logger.error(`${this.transport}: a subscriber of inbound$ threw`, { error });
    }
  }

  reportStatus(status: TransportStatus): void {
    this.#status.next(status);
  }

  /** Reports the remaining drop counts and completes both streams. */
  close(): void {
    this.tally.close();
    this.#inbound.complete();
    this.#status.complete();
  }
}
