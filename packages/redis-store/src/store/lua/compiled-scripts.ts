import type { MemoryImage } from './interpreter.js';

/** Max total bytes of cached memory images. The image of a small script has about 300 KB. */
const MAX_CACHE_BYTES = 48 << 20;

/**
 * LRU cache of Lua memory images taken right after a script was compiled, keyed by source. Restoring an image is byte-for-byte identical to
 * compiling again, and takes a twentieth of the time. So the cache is not part of the replicated state, and may differ between replicas.
 */
export class CompiledScripts {
  /** The images by source, with the most recently used last. */
  readonly #images = new Map<string, MemoryImage>();
  #bytes = 0;

  get(source: string): MemoryImage | undefined {
    const image = this.#images.get(source);
    if (image === undefined) return undefined;
    this.#images.delete(source);
    this.#images.set(source, image);
    return image;
  }

  add(source: string, image: MemoryImage): void {
    this.#images.set(source, image);
    this.#bytes += byteSizeOf(image);
    for (const [oldest, each] of this.#images) {
      if (this.#bytes <= MAX_CACHE_BYTES) return;
      this.#images.delete(oldest);
      this.#bytes -= byteSizeOf(each);
    }
  }
}

const byteSizeOf = ({ data, heap }: MemoryImage): number => data.length + heap.length;
