const WORD_BITS = 16;
const FULL_WORD_MASK = 0xffff;

/**
 * A bit set of the linearized operations. Operations are numbered in call order, so the set is a full prefix plus a few later operations,
 * and has a short string form.
 */
export class LinearizedSet {
  readonly #words: Uint16Array;
  /** The length of the bit set's prefix of full words: in every word below this index, all operations are linearized. */
  #low = 0;
  /** All words of the bit set from this index on are zero. */
  #high = 0;

  constructor(size: number) {
    this.#words = new Uint16Array(Math.ceil(size / WORD_BITS));
  }

  add(operation: number): void {
    const words = this.#words;
    const at = Math.floor(operation / WORD_BITS);
    words[at]! |= 1 << (operation % WORD_BITS);
    this.#high = Math.max(this.#high, at + 1);
    while (this.#low < words.length && words[this.#low] === FULL_WORD_MASK) this.#low++;
  }

  delete(operation: number): void {
    const words = this.#words;
    const at = Math.floor(operation / WORD_BITS);
    words[at]! &= ~(1 << (operation % WORD_BITS));
    this.#low = Math.min(this.#low, at);
    while (this.#high > 0 && words[this.#high - 1] === 0) this.#high--;
  }

  /** A string that two sets share if and only if they are equal. */
  get text(): string {
    let text = String.fromCharCode(this.#low % 0x10000, Math.floor(this.#low / 0x10000));
    for (let i = this.#low; i < this.#high; i++) text += String.fromCharCode(this.#words[i]!);
    return text;
  }
}
