/** Scratch buffer into which long strings are copied in chunks, because bytes are faster to read than chars. */
const SCRATCH_BUFFER = Buffer.allocUnsafeSlow(16 * 1024);
const MIN_BUFFERED_CHARS = 1024;

/**
 * An incremental 64-bit hash in two 32-bit lanes (FNV-1a with two primes). It can be resumed, so APPEND hashes only the new bytes. The
 * state's digest is the sum over all entries, so it is independent of order and free to read. It detects accidental divergence between
 * replicas, but is no defence against deliberately chosen values.
 */
export class Fingerprint {
  a = 0;
  b = 0;

  /** Resets the hash, and feeds it a key followed by a separator. */
  start(key: string): this {
    return this.#begin().feed(key).feedSeparator();
  }

  /** Adds a zero byte to the running hash, to separate one string from the next. */
  feedSeparator(): this {
    return this.resume(Math.imul(this.a, 0x01000193), Math.imul(this.b, 0x5bd1e995));
  }

  startBytes(bytes: Uint8Array, from: number, to: number): this {
    return this.#begin().feedBytes(bytes, from, to).feedSeparator();
  }

  resume(a: number, b: number): this {
    this.a = a;
    this.b = b;
    return this;
  }

  /** Adds a range of bytes to the running hash. The result is the same as if `feed` had been given those bytes as a latin1 string. */
  feedBytes(bytes: Uint8Array, from: number, to: number): this {
    let { a, b } = this;
    for (let i = from; i < to; i++) {
      const code = bytes[i]!;
      a = Math.imul(a ^ code, 0x01000193);
      b = Math.imul(b ^ code, 0x5bd1e995);
    }
    this.a = a;
    this.b = b;
    return this;
  }

  /** Feeds a latin1 string, one byte per char. */
  feed(text: string): this {
    if (text.length >= MIN_BUFFERED_CHARS) return this.#feedLong(text);
    let { a, b } = this;
    for (let i = 0; i < text.length; i++) {
      const code = text.charCodeAt(i);
      a = Math.imul(a ^ code, 0x01000193);
      b = Math.imul(b ^ code, 0x5bd1e995);
    }
    this.a = a;
    this.b = b;
    return this;
  }

  #feedLong(text: string): this {
    for (let at = 0; at < text.length; at += SCRATCH_BUFFER.length)
      this.feedBytes(SCRATCH_BUFFER, 0, SCRATCH_BUFFER.write(text.slice(at, at + SCRATCH_BUFFER.length), 'latin1'));
    return this;
  }

  #begin(): this {
    return this.resume(0x811c9dc5 | 0, 0x2f72b421 | 0);
  }
}

/** Mixes a 32-bit hash so that every input bit affects all 32 output bits (murmur3's finalizer). */
export const avalanche = (lane: number): number => {
  let x = lane ^ (lane >>> 16);
  x = Math.imul(x, 0x85ebca6b);
  x ^= x >>> 13;
  x = Math.imul(x, 0xc2b2ae35);
  return (x ^ (x >>> 16)) | 0;
};
