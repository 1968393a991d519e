import { canonicalText } from './canonical-text.js';
import type { Model } from './model.js';

/** Interns the model states seen by the search. Two states get the same number if and only if the model gives them the same key. */
export class StateInterner {
  readonly #numbers = new Map<string | number, number>();

  constructor(private readonly model: Pick<Model<unknown>, 'key'>) {}

  of(value: unknown): { readonly value: unknown; readonly number: number } {
    const key = this.model.key === undefined ? canonicalText(value) : this.model.key(value);
    const number = this.#numbers.getOrInsertComputed(key, () => this.#numbers.size);
    freeze(value);
    return { value, number };
  }
}

/** Deep-freezes plain data, so that a step that mutates its input state throws instead of invalidating every verdict. */
const freeze = (value: unknown): void => {
  if (typeof value !== 'object' || value === null || Object.isFrozen(value)) return;
  if (!Array.isArray(value) && Object.getPrototypeOf(value) !== Object.prototype) return;
  Object.freeze(value);
  for (const child of Object.values(value)) freeze(child);
};
