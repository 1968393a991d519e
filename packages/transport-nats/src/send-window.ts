/** The window takes about 50 ms on a link of 5 Mbit/s at its smallest, and fills 1 Gbit/s with a round trip of 130 ms at its largest. */
const MIN_WINDOW_BYTES = 32 * 1024;
const MAX_WINDOW_BYTES = 16 * 1024 * 1024;
/** A step is the size of a fragment, and the distance between two requests for a confirmation. */
const STEPS_PER_WINDOW = 8;
const MIN_STEP_BYTES = 8 * 1024;
/** Time in ms without traffic, after which the measurements no longer describe the link. */
const MAX_IDLE_MS = 10_000;

export interface SendWindowOptions {
  /** The time in ms for which the bytes in flight should wait for the link, besides its round trip. */
  readonly queueMs: number;
  /** Resolves once everything that was published before the call has crossed the link. */
  confirm(): Promise<unknown>;
  onConfirmed(): void;
  /** Called if the bytes in flight will never be confirmed. */
  onFailure(): void;
}

/**
 * Limits the unconfirmed bytes on a link to what it carries in a short time, because every later message waits for them. The limit is twice
 * the bytes that were confirmed in half of that time. It thus also opens for a busy receiver, whose confirmations are late, but arrive together.
 */
export class SendWindow {
  #windowBytes = MIN_WINDOW_BYTES;
  /** Positions in the stream of sent bytes. */
  #sent = 0;
  #requested = 0;
  #confirmed = 0;
  #requestedAt = Number.NEGATIVE_INFINITY;
  #minRoundTripMs = Number.POSITIVE_INFINITY;
  /** The recent confirmations, oldest first, each with the position that was confirmed before it. */
  readonly #recent: { readonly at: number; readonly from: number }[] = [];

  constructor(private readonly options: SendWindowOptions) {}

  /** Returns the max size of the next fragment, or 0 if the window is full. */
  nextFragmentBytes(): number {
    if (this.#confirmed === this.#requested && performance.now() - this.#requestedAt > MAX_IDLE_MS) {
      this.#windowBytes = MIN_WINDOW_BYTES;
      this.#minRoundTripMs = Number.POSITIVE_INFINITY;
    }
    return this.#sent - this.#confirmed < this.#windowBytes ? this.#stepBytes : 0;
  }

  onSent(bytes: number): void {
    this.#sent += bytes;
    this.#requestIfDue();
  }

  get #stepBytes(): number {
    return Math.max(MIN_STEP_BYTES, Math.floor(this.#windowBytes / STEPS_PER_WINDOW));
  }

  #requestIfDue(): void {
    if (this.#sent - this.#requested < this.#stepBytes) return;
    const position = (this.#requested = this.#sent);
    const requestedAt = (this.#requestedAt = performance.now());
    this.options.confirm().then(
      () => position > this.#confirmed && this.#onConfirmed(position, requestedAt),
      () => position > this.#confirmed && this.options.onFailure(),
    );
  }

  #onConfirmed(position: number, requestedAt: number): void {
    const now = performance.now();
    const roundTripMs = now - requestedAt;
    this.#minRoundTripMs = Math.min(this.#minRoundTripMs, roundTripMs);
    const targetMs = this.#minRoundTripMs + this.options.queueMs;
    const recent = this.#recent;
    recent.push({ at: now, from: this.#confirmed });
    while (recent[0]!.at < now - targetMs / 2) recent.shift();
    this.#confirmed = position;
    const measuredBytes = 2 * (position - recent[0]!.from);
    // A sender with little to send measures less than the link can carry, so only a late confirmation shrinks the window.
    const keptBytes = roundTripMs > targetMs ? this.#windowBytes / 2 : this.#windowBytes;
    this.#windowBytes = Math.min(MAX_WINDOW_BYTES, Math.max(MIN_WINDOW_BYTES, measuredBytes, keptBytes));
    this.#requestIfDue();
    this.options.onConfirmed();
  }
}
