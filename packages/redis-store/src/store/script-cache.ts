import { createHash } from 'node:crypto';
import { MAX_SCRIPT_CACHE_BYTES } from './limits.js';

export const sha1 = (text: string): string => createHash('sha1').update(text, 'latin1').digest('hex');

/**
 * The scripts that EVALSHA knows, part of the state: loaded at one node, known at all. Those used longest ago go when there are too
 * many; a client that is told NOSCRIPT sends the text again.
 */
export class ScriptCache {
  /** By hash, the one used last at the end. */
  readonly #sources = new Map<string, string>();
  #bytes = 0;

  get size(): number {
    return this.#sources.size;
  }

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

  /** The text of a script, which is then the one used last. */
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

  /** As `add` would have to take them to come to the same cache. */
  sources(): readonly string[] {
    return [...this.#sources.values()];
  }
}

/** What a script pays for one call of `sha1`, besides its bytes. */
export const SHA1_STEPS = 100;
