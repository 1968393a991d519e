let totalBytes = 0;
const collected = new FinalizationRegistry<{ bytes: number }>(({ bytes }) => {
  totalBytes -= bytes;
});

/**
 * Memory that V8 does not know about, such as that of a native library or a child process. It counts towards the memory budget until its
 * owner sets it to 0, or is garbage collected.
 */
export class NativeMemory {
  readonly #size = { bytes: 0 };

  constructor() {
    collected.register(this, this.#size);
  }

  /** The sum of all instances in this thread. */
  static get totalBytes(): number {
    return totalBytes;
  }

  get bytes(): number {
    return this.#size.bytes;
  }

  set bytes(bytes: number) {
    totalBytes += bytes - this.#size.bytes;
    this.#size.bytes = bytes;
  }
}
