import { avalanche, Fingerprint } from '../fingerprint.js';
import { type Item, Trie } from '../trie.js';
import { chargeReads } from '../work-counter.js';

interface NamedValue<T> extends Item {
  readonly value: T;
}

const fingerprint = new Fingerprint();

const hashOf = (name: string): number => avalanche(fingerprint.start(name).a);

/** A map from names to immutable values that is copied in constant time. */
export class NameMap<T> {
  readonly #trie: Trie<NamedValue<T>>;

  /** Starts with the contents of `base`, which must not be changed afterwards. */
  constructor(base?: NameMap<T>) {
    this.#trie = new Trie(base === undefined ? undefined : base.#trie);
  }

  get size(): number {
    return this.#trie.size;
  }

  get(name: string): T | undefined {
    return this.#trie.get(name, hashOf(name))?.value;
  }

  /** Stores `value` under `name`, or deletes the name if `value` is undefined. Returns the previous value. */
  set(name: string, value: T | undefined): T | undefined {
    const hash = hashOf(name);
    return (value === undefined ? this.#trie.delete(name, hash) : this.#trie.set({ key: name, hash, value }))?.value;
  }

  sorted(): readonly (readonly [name: string, value: T])[] {
    chargeReads(this.size * (32 - Math.clz32(this.size)));
    return Array.from(this.#trie.sorted(), ({ key, value }) => [key, value] as const).sort(([one], [other]) => (one < other ? -1 : 1));
  }
}
