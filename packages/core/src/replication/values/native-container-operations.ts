/** The native operations of one kind of keyed container. They bypass tracking. A `Set` maps each member to itself. */
export interface Storage {
  has(raw: object, key: unknown): boolean;
  get(raw: object, key: unknown): unknown;
  set(raw: object, key: unknown, value: unknown): void;
  delete(raw: object, key: unknown): void;
  keys(raw: object): unknown[];
}

/** `Storage` plus the operations that only `Map` and `Set` have. */
export interface CollectionStorage extends Storage {
  size(raw: object): number;
  clear(raw: object): void;
  entries(raw: object): Iterator<[unknown, unknown]>;
}

type Fields = Record<string, unknown>;

export const RECORD: Storage = {
  has: (raw, key) => Object.hasOwn(raw, key as string),
  get: (raw, key) => (raw as Fields)[key as string],
  set(raw, key, value) {
    if (key === '__proto__') Object.defineProperty(raw, key, { value, writable: true, enumerable: true, configurable: true });
    else (raw as Fields)[key as string] = value;
  },
  delete: (raw, key) => void delete (raw as Fields)[key as string],
  keys: Object.keys,
};

const storageOf = (native: Map<unknown, unknown> | Set<unknown>): Omit<CollectionStorage, 'get' | 'set'> => {
  const size = Object.getOwnPropertyDescriptor(native, 'size')?.get as () => number;
  const { has, delete: remove } = native;
  return {
    has: (raw, key) => has.call(raw, key),
    delete: (raw, key) => void remove.call(raw, key),
    keys: (raw) => [...native.keys.call(raw)],
    size: (raw) => size.call(raw),
    clear: (raw) => native.clear.call(raw),
    entries: (raw) => native.entries.call(raw),
  };
};

const getFromMap = Map.prototype.get;

export const MAP: CollectionStorage = {
  ...storageOf(Map.prototype),
  get: (raw, key) => getFromMap.call(raw, key),
  set: (raw, key, value) => void Map.prototype.set.call(raw, key, value),
};

export const SET: CollectionStorage = {
  ...storageOf(Set.prototype),
  get: (_, key) => key,
  set: (raw, key) => void Set.prototype.add.call(raw, key),
};
