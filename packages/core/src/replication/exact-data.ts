import { areNative, native } from '../encoding/native-bytes.js';
import { kindOf } from './copied-data.js';

/**
 * Data as a tree that msgpack keeps exactly. Most data are such a tree already. What msgpack would lose or change stands there as an array that
 * begins with `SPECIAL` and a kind: an object that was met before, a `Map`, a hole, `-0`. So what comes back behaves as what was there, for everything
 * that JavaScript can tell apart.
 */
export interface Tree {
  readonly root: unknown;
  /**
   * Whether nothing in it is special: then msgpack alone keeps it. Or whether that is so but for `Uint8Array`s, which all come back as a `Buffer`, and
   * there is no `Buffer` besides.
   */
  readonly isPlain: boolean | 'but for bytes';
  /** How many parts it has, and how many there were if each object stood there as often as it is met; infinite if one contains itself. */
  readonly size: number;
  readonly expanded: number;
}

/** No text that people write begins with it. */
const SPECIAL = '\u0000';

/** The numbers stand in snapshots. */
const Kind = {
  /** An array whose first item is `SPECIAL`. */
  Array: 0,
  /** An object that was met before; the number of others that were met before it. */
  Again: 1,
  Map: 2,
  Set: 3,
  /** An array with holes, or with keys that are no places, such as the result of `match`: its length, then each key and its value. */
  Sparse: 4,
  /** An object whose keys msgpack does not keep: each key and its value. */
  Object: 5,
  /** An object without a prototype. */
  Bare: 6,
  /** A `Uint8Array`, where msgpack gives back a `Buffer`. */
  Bytes: 7,
  ArrayBuffer: 8,
  /** A text with half a character, as its units of 16 bits. */
  Text: 9,
  BigInt: 10,
  NegativeZero: 11,
} as const;
type Kind = (typeof Kind)[keyof typeof Kind];

/** Deeper data are looked at by those who can say that they are too deep. */
const ORDINARY_DEPTH = 100;

/** Whether msgpack alone keeps it as it is, and nothing has to be made of it before. Most data are so, and this is told soon. */
export const isOrdinary = (data: unknown): boolean =>
  typeof data === 'object' && data !== null ? isOrdinaryObject(data, new Met(), 1) : isOrdinaryPart(data);

const isOrdinaryPart = (data: unknown): boolean => {
  switch (typeof data) {
    case 'string':
      return data.isWellFormed();
    case 'number':
      return data !== 0 || !Object.is(data, -0);
    case 'bigint':
      return isShort(data);
    default:
      return data === undefined || data === null || typeof data === 'boolean';
  }
};

/** Objects that were met. Most data have a few, for which a list is quicker than a set. */
class Met {
  readonly #few: object[] = [];
  #all: Set<object> | undefined;

  /** Returns whether it is new. */
  add(data: object): boolean {
    if (this.#all === undefined) {
      if (this.#few.includes(data)) return false;
      if (this.#few.push(data) >= FEW) this.#all = new Set(this.#few);
      return true;
    }
    if (this.#all.has(data)) return false;
    this.#all.add(data);
    return true;
  }
}
const FEW = 10;

const isOrdinaryObject = (data: object, met: Met, depth: number): boolean => {
  if (!met.add(data) || depth > ORDINARY_DEPTH) return false;
  if (Array.isArray(data)) {
    if (data[0] === SPECIAL || Object.hasOwn(data, 'index') || hasHole(data)) return false;
    for (const item of data)
      if (!(typeof item === 'object' && item !== null ? isOrdinaryObject(item, met, depth + 1) : isOrdinaryPart(item))) return false;
    return true;
  }
  const prototype: unknown = Object.getPrototypeOf(data);
  if (prototype !== Object.prototype) return prototype === Date.prototype || (ArrayBuffer.isView(data) && areNative(data));
  for (const key in data) {
    const part = (data as Readonly<Record<string, unknown>>)[key];
    if (isOdd(key) || !(typeof part === 'object' && part !== null ? isOrdinaryObject(part, met, depth + 1) : isOrdinaryPart(part)))
      return false;
  }
  return true;
};

const isShort = (number: bigint): boolean => BigInt.asIntN(64, number) === number || BigInt.asUintN(64, number) === number;

/** `data`: as `copied` makes them. */
export const treeOf = (data: unknown): Tree => {
  const planter = new Planter();
  const root = planter.tree(data);
  const { isPlain, size, expanded } = planter;
  return { root, isPlain, size, expanded };
};

/** The data that msgpack gives back of such as are plain but for bytes, as they were. They are changed in place. */
export const withPlainBytes = (data: unknown): unknown => {
  if (typeof data !== 'object' || data === null) return data;
  if (data instanceof Uint8Array) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength);
  if (ArrayBuffer.isView(data)) return data;
  const parts = data as Record<string, unknown>;
  for (const key in parts) if (typeof parts[key] === 'object') parts[key] = withPlainBytes(parts[key]);
  return parts;
};

/** What a tree stands for. The tree becomes a part of it. */
export const dataOf = (root: unknown): unknown => new Reader().value(root);

class Planter {
  size = 0;
  expanded = 0;
  readonly #numbers = new Map<object, number>();
  /** What each object adds to `expanded`, by its number; infinite until that is known. */
  readonly #expanded: number[] = [];
  #specials = 0;
  #plainBytes = 0;
  #hasNativeBytes = false;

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
        return data.isWellFormed() ? data : this.#special(Kind.Text, [unitsOf(data)]);
      case 'number':
        return data === 0 && Object.is(data, -0) ? this.#special(Kind.NegativeZero) : data;
      case 'bigint':
        return isShort(data) ? data : this.#special(Kind.BigInt, [String(data)]);
      default:
        return data;
    }
  }

  #special(kind: Kind, parts: readonly unknown[] = []): unknown[] {
    this.#specials++;
    return [SPECIAL, kind, ...parts];
  }

  #object(data: object): unknown {
    const met = this.#numbers.get(data);
    if (met !== undefined) {
      this.expanded += this.#expanded[met] as number;
      return this.#special(Kind.Again, [met]);
    }
    const before = this.expanded;
    const number = this.#expanded.push(Number.POSITIVE_INFINITY) - 1;
    this.#numbers.set(data, number);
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
      default:
        return data;
    }
  }

  #array(items: readonly unknown[]): unknown {
    // The result of `match` has it, and more that is no item.
    if (Object.hasOwn(items, 'index') || hasHole(items)) return this.#special(Kind.Sparse, [items.length, ...this.#entries(items)]);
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
    if (keys.some(isOdd)) return this.#special(Kind.Object, this.#entries(data));
    const tree: Record<string, unknown> = {};
    for (const key of keys) tree[key] = this.tree((data as Readonly<Record<string, unknown>>)[key]);
    return tree;
  }

  /** Each key, and its value. */
  #entries(data: object): unknown[] {
    return Object.entries(data).flatMap(([key, part]) => [this.tree(key), this.tree(part)]);
  }
}

class Reader {
  /** In the order in which `Planter` met them. */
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
        return textOf(parts[0] as Uint8Array);
      case Kind.Bytes:
        return this.#met(new Uint8Array(parts[0] as Uint8Array));
      case Kind.ArrayBuffer:
        return this.#met(bufferOf(parts[0] as Uint8Array));
      default:
        return this.#collection(kind as Kind, parts);
    }
  }

  /** What may contain itself: it is met before its parts are read. */
  #collection(kind: Kind, parts: readonly unknown[]): unknown {
    switch (kind) {
      case Kind.Array: {
        const items = this.#met<unknown[]>([]);
        for (const part of parts) items.push(this.value(part));
        return items;
      }
      case Kind.Set: {
        const set = this.#met(new Set());
        for (const part of parts) set.add(this.value(part));
        return set;
      }
      case Kind.Map: {
        const map = this.#met(new Map());
        this.#pairs(parts, (key, value) => map.set(key, value));
        return map;
      }
      case Kind.Sparse: {
        const items = this.#met(new Array<unknown>(parts[0] as number));
        this.#pairs(parts.slice(1), (key, value) => define(items, key as string, value));
        return items;
      }
      case Kind.Object:
      case Kind.Bare: {
        const object = this.#met<object>(kind === Kind.Bare ? Object.create(null) : {});
        this.#pairs(parts, (key, value) => define(object, key as string, value));
        return object;
      }
      default:
        throw new TypeError(`data of an unknown kind, ${kind}: a newer version wrote them`);
    }
  }

  #met<Met>(object: Met): Met {
    this.#objects.push(object);
    return object;
  }

  #pairs(parts: readonly unknown[], take: (key: unknown, value: unknown) => void): void {
    for (let i = 0; i < parts.length; i += 2) {
      const key = this.value(parts[i]);
      take(key, this.value(parts[i + 1]));
    }
  }
}

/** As an assignment, but `__proto__` is a key like any other. */
const define = (object: object, key: string, value: unknown): void => {
  Object.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });
};

const isOdd = (key: string): boolean => key === '__proto__' || !key.isWellFormed();

const hasHole = (items: readonly unknown[]): boolean => {
  for (let i = 0; i < items.length; i++) if (items[i] === undefined && !(i in items)) return true;
  return false;
};

export const unitsOf = (text: string): Uint8Array => {
  const units = new DataView(new ArrayBuffer(2 * text.length));
  for (let i = 0; i < text.length; i++) units.setUint16(2 * i, text.charCodeAt(i));
  return native(new Uint8Array(units.buffer));
};

export const textOf = ({ buffer, byteOffset, byteLength }: Uint8Array): string => {
  const units = new DataView(buffer, byteOffset, byteLength);
  let text = '';
  for (let at = 0; at < byteLength; at += 2) text += String.fromCharCode(units.getUint16(at));
  return text;
};

const bufferOf = ({ buffer, byteOffset, byteLength }: Uint8Array): ArrayBuffer =>
  buffer.slice(byteOffset, byteOffset + byteLength) as ArrayBuffer;
