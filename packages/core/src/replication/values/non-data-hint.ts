import type { TemporalValue } from './temporal-values.js';

/* The part of `data-types.ts` that the compiler can check. It sees neither classes nor prototypes, but it does see their methods. */

// An error has no methods, and the one of an actor's callback may be stored.
type Leaf = string | number | bigint | boolean | null | undefined | Date | ArrayBuffer | ArrayBufferView | TemporalValue | Error;

type AnyFunction = ((...given: never) => unknown) | (abstract new (...given: never) => unknown);

/** Matches `Map`, `Set` and `entries()`, and their read-only types. */
interface Collection<Item> extends Iterable<Item> {
  readonly size: number;
  has(key: never): boolean;
}

type MethodsOf<Value> = {
  [Key in keyof Value & string]: unknown extends Value[Key] ? never : [Extract<Value[Key], AnyFunction>] extends [never] ? never : Key;
}[keyof Value & string];

type Hint<Path extends string, Problem extends string> = `${Path} ${Problem}: use plain data`;

/** Resolves to a sentence for each part of `Value` that is certainly not data, or to `never`. `Depth` limits the recursion. */
export type NonDataHint<Value, Path extends string, Depth extends unknown[] = []> = unknown extends Value
  ? never
  : Depth['length'] extends 5
    ? never
    : Value extends Leaf
      ? never
      : Value extends symbol
        ? Hint<Path, 'is a symbol'>
        : Value extends AnyFunction
          ? Hint<Path, 'is a function'>
          : Value extends readonly (infer Item)[] | Collection<infer Item>
            ? NonDataHint<Item, `${Path}[…]`, [...Depth, Path]>
            : string extends Value
              ? never
              : [MethodsOf<Value>] extends [never]
                ? { [Key in keyof Value & string]: NonDataHint<Value[Key], `${Path}.${Key}`, [...Depth, Path]> }[keyof Value & string]
                : Hint<Path, 'has a method or function'>;

/** Checks the parameters and the result of a function. A promise has a hint of its own. */
export type CallHint<Arguments, Result> =
  NonDataHint<Arguments, 'the argument'> | NonDataHint<Exclude<Result, PromiseLike<unknown> | AsyncIterable<unknown>>, 'the result'>;
