import { append, type Contents, classify, contentsOf, emptyOf, Shape } from './container-contents.js';
import { isKeptSparseKey, problemOf, withArticle } from './data-types.js';
import { imageOf, type Leaf, leafOf, typeOfLeaf } from './leaf-view.js';
import { isObject } from './owned-object.js';
import { kindOf, NotPlainError } from './plain-data.js';
import { pathTo } from './property-paths.js';
import { isTemporal } from './temporal-values.js';
import { describeUnsendable } from './typed-array-msgpack-extension.js';

/** Max nesting depth of data. Decoding needs stack space for each level, and every replica must accept the same data. */
export const MAX_NESTING_DEPTH = 1000;

/** A deep copy of a value that holds only data, and shares no objects with the program. */
export interface PlainCopy<Value> {
  readonly copy: Value;
  /** The error for the first part that is not data. Such parts are `undefined` in the copy. */
  readonly lost: NotPlainError | undefined;
  /** A class instance that the rules of an older format have converted, if there was one. */
  readonly instance: object | undefined;
}

interface CopyOptions {
  /** Gives each reference to an object a separate copy, except in a cycle. */
  readonly unshares?: boolean;
  /**
   * Applies the rules of log formats 7 to 11. An instance is copied as its data properties, or as the result of its `toJSON`. A `result`
   * omits the functions in an object that also has data, like methods, and loses the views that MessagePack cannot encode.
   */
  readonly legacy?: 'state' | 'result' | undefined;
}

/** A container whose contents are being copied. */
interface Frame extends Contents {
  readonly source: object;
  readonly copy: object;
  readonly depth: number;
  /** The index of the next part to copy. The keys and values of a `Map` are separate parts. */
  position: number;
  key?: unknown;
}

/**
 * Copies the types of `data-types.ts` without recursion, so the outcome does not depend on the free stack space. A getter is copied as its
 * value. Throws `NotPlainError` if the value is nested too deeply.
 */
export const plainCopy = <Value>(root: Value, { unshares = false, legacy }: CopyOptions = {}): PlainCopy<Value> => {
  const copies = new Map<object, object>();
  const stack: Frame[] = [];
  let lost: NotPlainError | undefined;
  let instance: object | undefined;
  const lose = (part: unknown, problem: string): undefined => {
    lost ??= new NotPlainError(`${pathTo(root, part) ?? ''}${problem}`);
  };

  const fieldsOf = (record: object, shape: Shape, isInstance: boolean): Contents => {
    const all = Object.entries(record);
    const fields = legacy === 'result' ? all.filter(([, part]) => typeof part !== 'function') : all;
    // In a plain object with nothing but functions, they must be its content.
    if (fields.length === 0 && all.length > 0 && !isInstance) lose(all[0]?.[1], ' is a function');
    return { shape, keys: fields.map(([key]) => key), values: fields.map(([, part]) => part) };
  };

  const visit = (input: unknown, parentDepth: number): unknown => {
    for (let value = input, depth = parentDepth + 1; ; depth++) {
      if (typeof value === 'function' || typeof value === 'symbol') return lose(value, ` is a ${typeof value}`);
      if (!isObject(value)) return value;
      if (copies.has(value)) return copies.get(value);
      if (depth > MAX_NESTING_DEPTH) throw new NotPlainError(` is nested more than ${MAX_NESTING_DEPTH} levels deep`);
      const problem = legacy === undefined ? problemOf(value) : undefined;
      if (problem !== undefined) return lose(value, problem);
      const kind = legacy !== undefined && isTemporal(value) ? 'opaque' : classify(value);
      if (kind === 'leaf') {
        const unsendable = legacy === 'result' ? describeUnsendable(value) : undefined;
        if (unsendable !== undefined) return lose(value, ` is ${unsendable}`);
        const copy = leafOf(typeOfLeaf(value as Leaf), imageOf(value as Leaf));
        if (!unshares) copies.set(value, copy);
        return copy;
      }
      const toJSON: unknown = typeof kind === 'string' ? Reflect.get(value, 'toJSON') : undefined;
      if (kind === 'instance' || typeof toJSON === 'function') instance ??= value;
      if (typeof toJSON === 'function') {
        value = toJSON.call(value);
        continue;
      }
      if (kind === 'opaque') return lose(value, ` is ${withArticle(kindOf(value))}`);
      const shape = kind === 'instance' ? Shape.Record : kind;
      const contents = shape <= Shape.Dictionary ? fieldsOf(value, shape, kind === 'instance') : contentsOf(value, shape);
      const copy = emptyOf(shape);
      copies.set(value, copy);
      stack.push({ ...contents, source: value, copy, depth, position: 0 });
      return copy;
    }
  };

  const copy = visit(root, 0) as Value;
  for (let frame = stack.at(-1); frame !== undefined; frame = stack.at(-1)) {
    const { shape, keys, values, depth } = frame;
    const position = frame.position++;
    const index = shape === Shape.Map ? position >>> 1 : position;
    if (index >= values.length) {
      stack.pop();
      if (unshares) copies.delete(frame.source);
    } else if (shape === Shape.Map && position % 2 === 0) frame.key = visit(keys?.[index], depth);
    else if (shape !== Shape.SparseArray || isKeptSparseKey(frame.source, keys?.[index] as string))
      append(frame.copy, shape, shape === Shape.Map ? frame.key : keys?.[index], visit(values[index], depth));
  }
  return { copy, lost, instance };
};
