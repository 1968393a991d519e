/** Bytes are read faster than chars, so long texts are copied here, piece by piece. */
const ROOM = Buffer.allocUnsafeSlow(16 * 1024);
const LONG = 1024;

/**
 * A 64-bit running hash in two 32-bit lanes (FNV-1a with two primes), which goes on from where it stopped: APPEND hashes what it
 * adds. The state's digest is the sum over all entries, so it does not depend on order and costs nothing to ask for. It finds
 * replicas that differ by accident; it is no defence against an author of values.
 */
export class Fingerprint {
  a = 0;
  b = 0;

  /** Begins with a key. */
  start(key: string): this {
    return this.#begin().feed(key).end();
  }

  /** A zero, which parts one text from the next. */
  end(): this {
    return this.resume(Math.imul(this.a, 0x01000193), Math.imul(this.b, 0x5bd1e995));
  }

  startBytes(bytes: Uint8Array, from: number, to: number): this {
    return this.#begin().feedBytes(bytes, from, to).end();
  }

  /** Goes on from stored lanes. */
  resume(a: number, b: number): this {
    this.a = a;
    this.b = b;
    return this;
  }

  /** The same as `feed` of the text that the bytes are. */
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

  /** A char a byte. */
  feed(text: string): this {
    if (text.length >= LONG) return this.#feedLong(text);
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
    for (let at = 0; at < text.length; at += ROOM.length) this.feedBytes(ROOM, 0, ROOM.write(text.slice(at, at + ROOM.length), 'latin1'));
    return this;
  }

  #begin(): this {
    return this.resume(0x811c9dc5 | 0, 0x2f72b421 | 0);
  }
}

/** Spreads every bit over all 32 (murmur3's finalizer). */
export const mixed = (lane: number): number => {
  let x = lane ^ (lane >>> 16);
  x = Math.imul(x, 0x85ebca6b);
  x ^= x >>> 13;
  x = Math.imul(x, 0xc2b2ae35);
  return (x ^ (x >>> 16)) | 0;
};
