import { createHash } from 'node:crypto';
import { MAX_SCRIPT_CACHE_BYTES } from './limits.js';

export const sha1 = (text: string): string => createHash('sha1').update(text, 'latin1').digest('hex');

/**
 * LRU cache of the scripts that EVALSHA can run. It is part of the replicated state, so a script loaded at one node is known at all. A
 * client that gets NOSCRIPT for an evicted script sends the source again.
 */
export class ScriptCache {
  /** Script sources by SHA-1 hash, with the most recently used last. */
  readonly #sources = new Map<string, string>();
  #bytes = 0;

  has(hash: string): boolean {
    return this.#sources.has(hash);
  }

  add(source: string): string {
    const hash = sha1(source);
    if (this.use(hash) !== undefined) return hash;
    this.#sources.set(hash, source);
    this.#bytes += source.length;
    for (const [oldest, { length }] of this.#sources) {
      if (this.#bytes <= MAX_SCRIPT_CACHE_BYTES) break;
      this.#sources.delete(oldest);
      this.#bytes -= length;
    }
    return hash;
  }

  /** Returns the source of a script, and marks it as the most recently used. */
  use(hash: string): string | undefined {
    const source = this.#sources.get(hash);
    if (source === undefined) return undefined;
    this.#sources.delete(hash);
    this.#sources.set(hash, source);
    return source;
  }

  clear(): void {
    this.#sources.clear();
    this.#bytes = 0;
  }

  /** Returns all sources in the order in which `add` would rebuild the same cache. */
  sources(): readonly string[] {
    return [...this.#sources.values()];
  }
}

/** The fixed cost of one call of `sha1` from a script, in steps of its work budget. The hashed bytes are charged in addition. */
export const SHA1_STEPS = 100;
