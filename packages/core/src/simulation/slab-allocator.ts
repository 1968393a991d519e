const SLAB_BYTES = 65_536;

/**
 * Makes independent copies of byte arrays. Small copies are allocated from a shared slab, because allocating a separate array buffer costs
 * ten times as much as the copy.
 */
export class SlabAllocator {
  #slab = new Uint8Array(SLAB_BYTES);
  #used = 0;

  copy(bytes: Uint8Array): Uint8Array {
    const { length } = bytes;
    if (length > SLAB_BYTES / 8) return bytes.slice();
    if (this.#used + length > SLAB_BYTES) {
      this.#slab = new Uint8Array(SLAB_BYTES);
      this.#used = 0;
    }
    const copy = this.#slab.subarray(this.#used, this.#used + length);
    copy.set(bytes);
    this.#used += length;
    return copy;
  }
}
