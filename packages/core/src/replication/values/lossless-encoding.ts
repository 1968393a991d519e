import { areNative, native } from '../../encoding/native-bytes.js';
import { usesLegacyTypes } from './legacy-types.js';
import { isDense, kindOf } from './plain-data.js';
import { isTemporal, temporalOf, textOfTemporal } from './temporal-values.js';
import { VisitedSet } from './visited-set.js';

/**
 * Lossless encoding: data as a tree that survives a MessagePack round trip exactly. Most data is already such a tree. A value that
 * MessagePack would lose or alter (a repeated reference, a `Map`, an array hole, `-0`) is represented as an array that starts with
 * `SPECIAL` and a kind. The decoded data is therefore indistinguishable from the original in JavaScript.
 */
export interface Tree {
  readonly root: unknown;
  /**
   * True if the tree has no special nodes, so that plain MessagePack preserves it. `'but for bytes'` if the only special nodes are
   * `Uint8Array`s, which are all decoded as `Buffer`, and the data contains no actual `Buffer`.
   */
  readonly isPlain: boolean | 'but for bytes';
  /** The number of values (nodes) in the encoded tree, in which the contents of a shared object appear only once. */
  readonly size: number;
  /**
   * The number of values that the data would have if each shared object were written out once per reference, as plain MessagePack does.
   * Infinite for cyclic data.
   */
  readonly expanded: number;
}

/**
 * The first item of an array that encodes a value which MessagePack would alter (a special node). No human-written string starts with this
 * character.
 */
const SPECIAL = '\u0000';

/** The type tags of special nodes, the arrays that encode values which MessagePack would alter. The numbers are persisted in snapshots. */
const Kind = {
  /** Escapes an ordinary array whose first item happens to be the marker `SPECIAL`, so that it is not decoded as another kind of value. */
  Array: 0,
  /** A reference to an earlier object, given by its zero-based index in traversal order. */
  Again: 1,
  Map: 2,
  Set: 3,
  /** An array with holes or non-index keys, such as the result of `match`. Encoded as its length, then each key and value. */
  Sparse: 4,
  /** An object with a key that MessagePack would alter. It is encoded as a list of alternating keys and values. */
  Object: 5,
  /** An object without a prototype. */
  Bare: 6,
  /** A `Uint8Array`, which MessagePack would decode as a `Buffer`. */
  Bytes: 7,
  ArrayBuffer: 8,
  /** A string with a lone surrogate, which UTF-8 cannot represent. It is encoded as its UTF-16 code units. */
  Text: 9,
  BigInt: 10,
  NegativeZero: 11,
  /** From log format 12 on. Encoded as its bytes. */
  Float16Array: 12,
  /** From log format 12 on. Encoded as its type and its text. */
  Temporal: 13,
} as const;
type Kind = (typeof Kind)[keyof typeof Kind];

/**
 * Max nesting depth that `isOrdinary`, the fast check for data that MessagePack preserves, examines. Deeper data takes the slow path, which
 * can report that it is nested too deeply.
 */
const MAX_FAST_CHECK_DEPTH = 100;

/** Returns true if plain MessagePack preserves the data without any preprocessing. This is a fast check, and most data passes it. */
export const isOrdinary = (data: unknown, hasFormat12Types = false): boolean =>
  typeof data === 'object' && data !== null ? isOrdinaryObject(data, new VisitedSet(), 1, hasFormat12Types) : isOrdinaryPrimitive(data);

const isOrdinaryPrimitive = (data: unknown): boolean => {
  switch (typeof data) {
    case 'string':
      return data.isWellFormed();
    case 'number':
      return data !== 0 || !Object.is(data, -0);
    case 'bigint':
      return fitsIn64Bits(data);
    default:
      return data === undefined || data === null || typeof data === 'boolean';
  }
};

const isOrdinaryObject = (data: object, visited: VisitedSet, depth: number, hasFormat12Types: boolean): boolean => {
  if (!visited.add(data) || depth > MAX_FAST_CHECK_DEPTH) return false;
  if (Array.isArray(data)) {
    if (data[0] === SPECIAL || !isDense(data)) return false;
    for (const item of data)
      if (
        !(typeof item === 'object' && item !== null
          ? isOrdinaryObject(item, visited, depth + 1, hasFormat12Types)
          : isOrdinaryPrimitive(item))
      )
        return false;
    return true;
  }
  const prototype: unknown = Object.getPrototypeOf(data);
  if (prototype !== Object.prototype) return prototype === Date.prototype || (ArrayBuffer.isView(data) && areNative(data));
  for (const key in data) {
    const part = (data as Readonly<Record<string, unknown>>)[key];
    if (
      isUnsafeKey(key, hasFormat12Types) ||
      !(typeof part === 'object' && part !== null
        ? isOrdinaryObject(part, visited, depth + 1, hasFormat12Types)
        : isOrdinaryPrimitive(part))
    )
      return false;
  }
  return true;
};

export const fitsIn64Bits = (number: bigint): boolean => BigInt.asIntN(64, number) === number || BigInt.asUintN(64, number) === number;

/** Builds the lossless tree of `data`, which must be a copy made by `plainCopy`. Without `hasFormat12Types`, it leaves those types to MessagePack. */
export const treeOf = (data: unknown, hasFormat12Types = false): Tree => {
  const treeBuilder = new TreeBuilder(hasFormat12Types);
  const root = treeBuilder.tree(data);
  const { isPlain, size, expanded } = treeBuilder;
  return { root, isPlain, size, expanded };
};

/** Turns each `Buffer` in decoded data back into a `Uint8Array`, in place. Used for data whose tree was plain `'but for bytes'`. */
export const withPlainBytes = (data: unknown): unknown => {
  if (typeof data !== 'object' || data === null) return data;
  if (data instanceof Uint8Array) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  if (ArrayBuffer.isView(data)) return data;
  const parts = data as Record<string, unknown>;
  for (const key in parts) if (typeof parts[key] === 'object') parts[key] = withPlainBytes(parts[key]);
  return parts;
};

/** Converts a lossless tree back to data. The result reuses the tree's objects. */
export const dataOf = (root: unknown): unknown => new TreeReader().value(root);

class TreeBuilder {
  size = 0;
  expanded = 0;
  readonly #indexes = new Map<object, number>();
  /**
   * For each object, by index, its number of nodes if shared objects were repeated for each reference. Infinite while the object is still
   * being traversed, because a reference to it is then a cycle.
   */
  readonly #expanded: number[] = [];
  #specials = 0;
  #plainBytes = 0;
  #hasNativeBytes = false;

  constructor(private readonly hasFormat12Types: boolean) {}

  get isPlain(): Tree['isPlain'] {
    if (this.#specials > 0) return this.#specials === this.#plainBytes && !this.#hasNativeBytes && 'but for bytes';
    return true;
  }

  tree(data: unknown): unknown {
    this.size++;
    this.expanded++;
    switch (typeof data) {
      case 'object':
        return data === null ? null : this.#object(data);
      case 'string':
        return data.isWellFormed() ? data : this.#special(Kind.Text, [encodeUtf16(data)]);
      case 'number':
        return data === 0 && Object.is(data, -0) ? this.#special(Kind.NegativeZero) : data;
      case 'bigint':
        return fitsIn64Bits(data) ? data : this.#special(Kind.BigInt, [String(data)]);
      default:
        return data;
    }
  }

  #special(kind: Kind, parts: readonly unknown[] = []): unknown[] {
    this.#specials++;
    return [SPECIAL, kind, ...parts];
  }

  #object(data: object): unknown {
    const earlierIndex = this.#indexes.get(data);
    if (earlierIndex !== undefined) {
      this.expanded += this.#expanded[earlierIndex] as number;
      return this.#special(Kind.Again, [earlierIndex]);
    }
    const before = this.expanded;
    const number = this.#expanded.push(Number.POSITIVE_INFINITY) - 1;
    this.#indexes.set(data, number);
    const tree = Array.isArray(data) ? this.#array(data) : this.#contents(data);
    this.#expanded[number] = this.expanded - before;
    return tree;
  }

  #contents(data: object): unknown {
    switch (kindOf(data)) {
      case 'Object':
        return this.#plain(data);
      case 'Map':
        return this.#special(Kind.Map, this.#trees([...(data as ReadonlyMap<unknown, unknown>)].flat(1)));
      case 'Set':
        return this.#special(Kind.Set, this.#trees([...(data as ReadonlySet<unknown>)]));
      case 'ArrayBuffer':
        return this.#special(Kind.ArrayBuffer, [new Uint8Array(data as ArrayBuffer)]);
      case 'Uint8Array':
        if (!areNative(data as Uint8Array)) {
          this.#plainBytes++;
          return this.#special(Kind.Bytes, [data]);
        }
        this.#hasNativeBytes = true;
        return data;
      case 'Float16Array':
        return this.hasFormat12Types ? this.#special(Kind.Float16Array, [new Uint8Array((data as Float16Array).buffer)]) : data;
      default:
        return this.hasFormat12Types && isTemporal(data) ? this.#special(Kind.Temporal, [kindOf(data), textOfTemporal(data)]) : data;
    }
  }

  #array(items: readonly unknown[]): unknown {
    // A plain MessagePack array would lose holes, and named properties such as the `index` of a `String.prototype.match` result.
    if (!isDense(items)) return this.#special(Kind.Sparse, [items.length, ...this.#entries(items)]);
    const trees = this.#trees(items);
    return items[0] === SPECIAL ? this.#special(Kind.Array, trees) : trees;
  }

  #trees(items: readonly unknown[]): unknown[] {
    const trees: unknown[] = [];
    for (const item of items) trees.push(this.tree(item));
    return trees;
  }

  #plain(data: object): unknown {
    if (Object.getPrototypeOf(data) === null) return this.#special(Kind.Bare, this.#entries(data));
    const keys = Object.keys(data);
    if (keys.some((key) => isUnsafeKey(key, this.hasFormat12Types))) return this.#special(Kind.Object, this.#entries(data));
    const tree: Record<string, unknown> = {};
    for (const key of keys) tree[key] = this.tree((data as Readonly<Record<string, unknown>>)[key]);
    return tree;
  }

  /** Encodes an object's keys and values losslessly, as a flat list in which they alternate. */
  #entries(data: object): unknown[] {
    return Object.entries(data).flatMap(([key, part]) => [this.tree(key), this.tree(part)]);
  }
}

class TreeReader {
  /**
   * The objects decoded so far, in the order in which the encoder visited them. A repeated reference is encoded as an index into this list.
   */
  readonly #objects: unknown[] = [];

  value(tree: unknown): unknown {
    if (typeof tree !== 'object' || tree === null) return tree;
    if (Array.isArray(tree)) {
      if (tree[0] === SPECIAL) return this.#special(tree);
      this.#objects.push(tree);
      for (let i = 0; i < tree.length; i++) tree[i] = this.value(tree[i]);
      return tree;
    }
    this.#objects.push(tree);
    if (tree instanceof Date || ArrayBuffer.isView(tree)) return tree;
    const parts = tree as Record<string, unknown>;
    for (const key in parts) {
      const part = parts[key];
      if (typeof part === 'object' && part !== null) parts[key] = this.value(part);
    }
    return parts;
  }

  #special([, kind, ...parts]: readonly unknown[]): unknown {
    switch (kind as Kind) {
      case Kind.Again:
        return this.#objects[parts[0] as number];
      case Kind.NegativeZero:
        return -0;
      case Kind.BigInt:
        return BigInt(parts[0] as string);
      case Kind.Text:
        return decodeUtf16(parts[0] as Uint8Array);
      case Kind.Bytes:
        return this.#register(new Uint8Array(parts[0] as Uint8Array));
      case Kind.ArrayBuffer:
        return this.#register(bufferOf(parts[0] as Uint8Array));
      case Kind.Float16Array:
        checkFormat12();
        return this.#register(new Float16Array(bufferOf(parts[0] as Uint8Array)));
      case Kind.Temporal:
        checkFormat12();
        return this.#register(temporalOf(parts[0] as string, parts[1] as string));
      default:
        return this.#collection(kind as Kind, parts);
    }
  }

  /** Reads a collection. It is registered before its elements are read, because it may contain itself. */
  #collection(kind: Kind, parts: readonly unknown[]): unknown {
    switch (kind) {
      case Kind.Array: {
        const items = this.#register<unknown[]>([]);
        for (const part of parts) items.push(this.value(part));
        return items;
      }
      case Kind.Set: {
        const set = this.#register(new Set());
        for (const part of parts) set.add(this.value(part));
        return set;
      }
      case Kind.Map: {
        const map = this.#register(new Map());
        this.#pairs(parts, (key, value) => map.set(key, value));
        return map;
      }
      case Kind.Sparse: {
        const items = this.#register(new Array<unknown>(parts[0] as number));
        this.#pairs(parts.slice(1), (key, value) => define(items, key as string, value));
        return items;
      }
      case Kind.Object:
      case Kind.Bare: {
        const object = this.#register<object>(kind === Kind.Bare ? Object.create(null) : {});
        this.#pairs(parts, (key, value) => define(object, key as string, value));
        return object;
      }
      default:
        throw new TypeError(`data of an unknown kind, ${kind}: a newer version wrote it`);
    }
  }

  #register<T>(object: T): T {
    this.#objects.push(object);
    return object;
  }

  #pairs(parts: readonly unknown[], onPair: (key: unknown, value: unknown) => void): void {
    for (let i = 0; i < parts.length; i += 2) {
      const key = this.value(parts[i]);
      onPair(key, this.value(parts[i + 1]));
    }
  }
}

/** A node of 0.14 cannot decode the newer kinds, so in its log no other replica may. */
const checkFormat12 = (): void => {
  if (usesLegacyTypes()) throw new TypeError('the data has a type that needs log format 12');
};

/** Sets a property like an assignment, but treats `__proto__` as an ordinary key. */
const define = (object: object, key: string, value: unknown): void => {
  Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
};

/** msgpackr calls the `toJSON` of an object that also has the key `constructor`, even if it is data. */
const isUnsafeKey = (key: string, hasFormat12Types: boolean): boolean =>
  key === '__proto__' || !key.isWellFormed() || (hasFormat12Types && key === 'toJSON');

/** Encodes a string as its UTF-16 code units, which preserves lone surrogates. */
export const encodeUtf16 = (text: string): Uint8Array => {
  const units = new DataView(new ArrayBuffer(2 * text.length));
  for (let i = 0; i < text.length; i++) units.setUint16(2 * i, text.charCodeAt(i));
  return native(new Uint8Array(units.buffer));
};

export const decodeUtf16 = ({ buffer, byteOffset, byteLength }: Uint8Array): string => {
  const units = new DataView(buffer, byteOffset, byteLength);
  let text = '';
  for (let at = 0; at < byteLength; at += 2) text += String.fromCharCode(units.getUint16(at));
  return text;
};

const bufferOf = ({ buffer, byteOffset, byteLength }: Uint8Array): ArrayBuffer =>
  buffer.slice(byteOffset, byteOffset + byteLength) as ArrayBuffer;
