import { createHash } from 'node:crypto';
import { MAX_SCRIPT_CACHE_BYTES } from './limits.js';
import { LruCache } from './lru-cache.js';

export const sha1 = (text: string): string => createHash('sha1').update(text, 'latin1').digest('hex');

/**
 * LRU cache of the scripts that EVALSHA can run. It is part of the replicated state, so a script loaded at one node is known at all. A
 * client that gets NOSCRIPT for an evicted script sends the source again.
 */
export class ScriptCache extends LruCache<string> {
  constructor() {
    super(MAX_SCRIPT_CACHE_BYTES, ({ length }) => length);
  }

  /** Caches a source under its SHA-1 hash, and returns that hash. */
  add(source: string): string {
    const hash = sha1(source);
    if (this.use(hash) === undefined) this.insert(hash, source);
    return hash;
  }
}

/** The fixed cost of one call of `sha1` from a script, in steps of its work budget. The hashed bytes are charged in addition. */
export const SHA1_STEPS = 100;
