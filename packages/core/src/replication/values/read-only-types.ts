import type { Entries } from './entries.js';
import type { TemporalValue } from './temporal-values.js';

/** Types that `DeepReadonly` leaves unchanged, because they have no nested values to make read-only. */
type Atomic = string | number | bigint | boolean | symbol | null | undefined | ArrayBuffer | TemporalValue | ((...args: never) => unknown);

declare const CHANGEABLE: unique symbol;

/** The names of the mutating methods of dates, typed arrays and `Buffer`. */
type MutatingMethod = `set${string}` | 'fill' | 'sort' | 'reverse' | 'copyWithin' | `write${string}` | `swap${string}`;

/** The read-only type of a date or binary value: it is assignable to `Value`, but its mutating methods cannot be called. */
type WithoutMutators<Value> = { readonly [Key in keyof Value]: Key extends MutatingMethod ? never : Value[Key] } & {
  readonly [CHANGEABLE]?: Value;
};

/** True if a class has private members, so that a property-by-property copy of its type is a different type. */
type HasPrivate<Value> = { [Key in keyof Value]: Value[Key] } extends Value ? false : true;

/** The state as a function in `reads` receives it: `Value`, read-only at every depth. */
// Typed arrays are tested first, because some compiler versions treat them as an `ArrayBuffer`.
export type DeepReadonly<Value> = unknown extends Value
  ? Value
  : Value extends Date | ArrayBufferView
    ? WithoutMutators<Value>
    : Value extends Atomic
      ? Value
      : Value extends Entries<infer Each>
        ? ReadonlyEntries<Each>
        : Value extends ReadonlyMap<infer Key, infer Each>
          ? ReadonlyMap<DeepReadonly<Key>, DeepReadonly<Each>>
          : Value extends ReadonlySet<infer Each>
            ? ReadonlySet<DeepReadonly<Each>>
            : Value extends readonly (infer Each)[]
              ? number extends Value['length']
                ? readonly DeepReadonly<Each>[]
                : { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> }
              : HasPrivate<Value> extends true
                ? Value
                : { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/** The read-only interface of `entries()`. */
export interface ReadonlyEntries<Value> extends Iterable<readonly [key: string, value: DeepReadonly<Value>]> {
  readonly size: number;
  has(key: string): boolean;
  get(key: string): DeepReadonly<Value> | undefined;
  keys(): IterableIterator<string>;
}

/** The result that a caller receives from a function in `reads`: a mutable copy that the caller owns. */
export type DeepMutable<Value> = unknown extends Value
  ? Value
  : Value extends Date | ArrayBufferView
    ? typeof CHANGEABLE extends keyof Value
      ? NonNullable<Value[typeof CHANGEABLE]>
      : Value
    : Value extends Atomic
      ? Value
      : Value extends ReadonlyMap<infer Key, infer Each>
        ? Map<DeepMutable<Key>, DeepMutable<Each>>
        : Value extends ReadonlySet<infer Each>
          ? Set<DeepMutable<Each>>
          : Value extends readonly (infer Each)[]
            ? number extends Value['length']
              ? DeepMutable<Each>[]
              : { -readonly [Key in keyof Value]: DeepMutable<Value[Key]> }
            : HasPrivate<Value> extends true
              ? Value
              : { -readonly [Key in keyof Value]: DeepMutable<Value[Key]> };
