import { setTimeout as sleep } from 'node:timers/promises';

/** Length of the WAL from which new snapshots wait for its reset. A checkpoint starts at half of it. */
const LONG_WAL_FRAMES = 8192;
/** Max time in ms that they wait at this length. The time grows in proportion to the length. */
const WAIT_MS = 1000;
const POLL_INTERVAL_MS = 10;

/**
 * Delays new snapshots while the WAL is long. SQLite resets the WAL only at a moment without readers, which overlapping snapshots never
 * leave. If a long snapshot outlasts the wait, the next attempt is at twice the length, and waits twice as long.
 */
export class WalResetGate {
  #limit = LONG_WAL_FRAMES;
  #attempt: Promise<void> | undefined;

  constructor(private readonly wal: { readonly walFrames: number; checkpointNow(): void }) {}

  /** Resolves when a snapshot may be opened, and at the latest after `maxMs`. */
  async waitUntilOpen(maxMs: number): Promise<void> {
    const frames = this.wal.walFrames;
    if (frames < LONG_WAL_FRAMES) this.#limit = LONG_WAL_FRAMES;
    if (frames < this.#limit) return;
    this.#attempt ??= this.#awaitReset(frames).finally(() => {
      this.#attempt = undefined;
    });
    await Promise.race([this.#attempt, sleep(maxMs, undefined, { ref: false })]);
  }

  async #awaitReset(frames: number): Promise<void> {
    const end = performance.now() + (WAIT_MS * frames) / LONG_WAL_FRAMES;
    while (this.wal.walFrames >= frames && performance.now() < end) {
      this.wal.checkpointNow();
      await sleep(POLL_INTERVAL_MS);
    }
    this.#limit = this.wal.walFrames >= frames ? 2 * frames : LONG_WAL_FRAMES;
  }
}
