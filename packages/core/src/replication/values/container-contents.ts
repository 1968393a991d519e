import { trackArray } from './array-view.js';
import { CollectionView } from './collection-view.js';
import { type Leaf, LeafView } from './leaf-view.js';
import { MAP, RECORD, SET } from './native-container-operations.js';
import { isObject, OWNED_FIELDS, OwnedObject, type TrackerFactory } from './owned-object.js';
import { isDense, kindOf } from './plain-data.js';
import { GUARD } from './record-guard.js';
import { recordKeys, trackRecord } from './record-view.js';
import { sizedRecord } from './sized-record.js';
import { isTemporal } from './temporal-values.js';

/** The kinds of containers in a replicated value. The numbers are persisted in snapshots. */
export const Shape = {
  Record: 0,
  /** A plain object without a prototype, as made by `Object.create(null)`. */
  Dictionary: 1,
  Array: 2,
  /** An array with holes or named properties, such as the result of `match`. Its contents have keys, the first of which is `length`. */
  SparseArray: 3,
  Map: 4,
  Set: 5,
} as const;
export type Shape = (typeof Shape)[keyof typeof Shape];

/** A shallow copy of a container. Arrays and sets have no keys. */
export interface Contents {
  readonly shape: Shape;
  readonly keys: readonly unknown[] | undefined;
  readonly values: readonly unknown[];
}

/**
 * Returns an object's kind, which decides whether and how a replicated value can hold it. A `leaf` is a date, binary data or an object of `Temporal`, an `instance`
 * is an object of a class, and an `opaque` object has inaccessible contents.
 */
export const classify = (value: object): Shape | 'leaf' | 'instance' | 'opaque' => {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === GUARD) return Shape.Record;
  if (Array.isArray(value)) return Shape.Array;
  if (ArrayBuffer.isView(value)) return 'leaf';
  switch (kindOf(value)) {
    case 'Object':
      if (prototype === null) return Shape.Dictionary;
      // Also accept a plain object from another realm, such as the `vm` context of a test runner.
      return Object.getPrototypeOf(prototype) === null ? Shape.Record : 'instance';
    case 'Map':
      return Shape.Map;
    case 'Set':
      return Shape.Set;
    case 'Date':
    case 'ArrayBuffer':
      return 'leaf';
    default:
      return isTemporal(value) ? 'leaf' : 'opaque';
  }
};

/**
 * Returns a shallow copy of a container's keys and values, including uncommitted changes. The container need not belong to a replicated
 * value.
 */
export const contentsOf = (raw: object, shape: Shape): Contents => {
  const table = OwnedObject.table(raw);
  switch (shape) {
    case Shape.Array:
    case Shape.SparseArray: {
      const items = raw as unknown[];
      if (isDense(items)) return { shape: Shape.Array, keys: undefined, values: Array.from(items) };
      const keys = ['length', ...Object.keys(items)];
      return { shape: Shape.SparseArray, keys, values: keys.map((key) => RECORD.get(raw, key)) };
    }
    case Shape.Set:
      return { shape, keys: undefined, values: table?.keys() ?? [...(raw as Set<unknown>)] };
    case Shape.Map: {
      const map = raw as Map<unknown, unknown>;
      if (table === undefined) return { shape, keys: [...map.keys()], values: [...map.values()] };
      const keys = table.keys();
      return { shape, keys, values: table.overlay === undefined ? [...Map.prototype.values.call(map)] : keys.map((key) => table.get(key)) };
    }
    default: {
      const keys = recordKeys(raw, table);
      return { shape, keys, values: keys.map((key) => (table === undefined ? RECORD.get(raw, key) : table.get(key))) };
    }
  }
};

/** Gives all objects of a replicated value new ids, from 1 for the root on, which depend only on its contents. */
export const numberObjects = (root: unknown): void => {
  let id = 0;
  forEachObject(root, (raw) => OwnedObject.setId(raw, ++id));
};

/** Visits each object of a replicated value once. */
export const forEachObject = (root: unknown, visit: (raw: object) => void): void => {
  const shared = new Set<object>();
  for (const pending = isObject(root) ? [root] : []; pending.length > 0;) {
    const raw = pending.pop() as object;
    if (shared.has(raw)) continue;
    if (OwnedObject.mayBeShared(raw)) shared.add(raw);
    visit(raw);
    const kind = classify(raw);
    if (typeof kind === 'string') continue;
    const { keys = [], values } = contentsOf(raw, kind);
    for (const parts of [keys, values]) for (const part of parts) if (isObject(part)) pending.push(part);
  }
};

export const emptyOf = (shape: Shape): object => {
  switch (shape) {
    case Shape.Record:
      return {};
    case Shape.Dictionary:
      return Object.create(null);
    case Shape.Map:
      return new Map();
    case Shape.Set:
      return new Set();
    default:
      return [];
  }
};

/** Stores `value` under `key` in a new container, without tracking the write. A `Set` has no keys, and an array's default is its end. */
export const append = (raw: object, shape: Shape, key: unknown, value: unknown): void => {
  if (shape === Shape.Array) (raw as unknown[])[(key as number | undefined) ?? (raw as unknown[]).length] = value;
  else if (shape === Shape.Set) SET.set(raw, value, value);
  else (shape === Shape.Map ? MAP : RECORD).set(raw, key, value);
};

const trackCollection: TrackerFactory = (raw) => new CollectionView(raw);
const trackLeaf: TrackerFactory = (raw) => new LeafView(raw);

/**
 * Creates an empty container that is owned by a replicated value, with room for `length` entries. A dense array starts with holes,
 * which the caller fills by index. If it grew from nothing, V8 would reserve 17 items for the first one.
 */
export const ownedEmptyOf = (shape: Shape, length: number): object =>
  new OwnedObject(
    shape === Shape.Record ? sizedRecord(OWNED_FIELDS + length) : shape === Shape.Array && length > 0 ? new Array(length) : emptyOf(shape),
    shape <= Shape.Dictionary ? trackRecord : shape <= Shape.SparseArray ? trackArray : trackCollection,
  );

/** An object of `Temporal` cannot change, so it needs no tracking once it refuses new properties. */
const trackImmutable: TrackerFactory = (raw) => ({ expose: () => raw });

/** Marks a leaf as part of a replicated value, so that writes to it are tracked. */
export const ownedLeaf = (leaf: Leaf): object =>
  isTemporal(leaf) ? Object.freeze(new OwnedObject(leaf, trackImmutable)) : new OwnedObject(leaf, trackLeaf);
