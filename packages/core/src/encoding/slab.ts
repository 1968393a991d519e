/** Max size in bytes of a message that is allocated from a slab. A larger one gets its own buffer, so that it keeps no other data alive. */
export const MAX_SLAB_MESSAGE_BYTES = 1024;
/** Max size in bytes of a buffer that the small records of one role share. A node may have thousands of acceptors. */
export const MAX_RECORD_SLAB_BYTES = 2048;

/**
 * Allocates small messages from one buffer after another, which is much cheaper than a buffer for each. A message keeps its whole buffer
 * in memory, so the messages of one slab should have similar lifetimes. The buffers double in size, so a rarely used slab wastes little.
 */
export class Slab {
  /** Kept beside its view, because V8 does not inline the view's `buffer` getter. */
  buffer = new ArrayBuffer(0);
  view = new DataView(this.buffer);
  #capacity = 0;
  #used = 0;

  /** `maxBufferBytes` is at least `MAX_SLAB_MESSAGE_BYTES`. */
  constructor(private readonly maxBufferBytes: number) {}

  /** Reserves `size` bytes, and returns their offset in `buffer`, which may be a new one. */
  reserve(size: number): number {
    if (this.#used + size > this.#capacity) {
      this.#capacity = Math.min(this.maxBufferBytes, Math.max(size, 2 * this.#capacity));
      this.buffer = new ArrayBuffer(this.#capacity);
      this.view = new DataView(this.buffer);
      this.#used = 0;
    }
    return (this.#used += size) - size;
  }
}
