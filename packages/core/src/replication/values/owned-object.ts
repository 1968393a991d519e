/** Read access to a record, `Map` or `Set` that includes the running command's uncommitted changes. `Table` implements it. */
export interface TableReader {
  /**
   * The deletions and insertions that are deferred until commit, and so are not in the underlying container yet. Undefined if there are
   * none.
   */
  readonly overlay: object | undefined;
  keys(): unknown[];
  get(key: unknown): unknown;
}

/** Intercepts access to one object of a replicated value. */
export interface Tracker {
  /** Returns the object that commands and queries get in place of the underlying one, so that their writes are tracked. `parent` holds it under `key`. */
  expose(parent?: object, key?: unknown): object;
  /** Read access to a plain object, `Map` or `Set` that reflects the deletions which are deferred until commit. */
  readonly table?: TableReader | undefined;
  /** Called once a write that replaced or deleted the object is committed. */
  onRemoved?(): void;
}

export type TrackerFactory = (raw: never) => Tracker;

/** Reading this key from a tracking proxy returns the object behind the proxy. */
export const RAW = Symbol('raw');

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Returns its argument from `new`, so that a subclass adds its private fields to an existing object. */
class PrivateFieldTarget {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: the subclass then adds its private fields to `target`.
    return target;
  }
}

const NO_MARK = -1;

/** The number of private fields of `OwnedObject`. V8 adds fields to an array three at a time, so a fourth would cost each 24 bytes. */
export const OWNED_FIELDS = 3;

/**
 * Marks the objects that belong to a replicated value. Private fields are invisible to programs and, unlike a `WeakMap` with millions of
 * keys, never pause the process to rehash.
 */
export class OwnedObject extends PrivateFieldTarget {
  /** The `Tracker` that intercepts access to this object or, until the first access, the function that creates it. */
  #tracker: Tracker | TrackerFactory;
  /** Identifies the object in write digests. It is replicated state: the log determines it, snapshots keep it, and no read changes it. */
  #id = 0;
  /** The lowest bit is `mayBeShared`. The others hold the mark: the position at which a `WriteRecorder` has last introduced the object. */
  #flags = NO_MARK << 1;

  constructor(raw: object, factory: TrackerFactory) {
    super(raw);
    this.#tracker = factory;
  }

  static has(value: object): boolean {
    return #tracker in value;
  }

  /**
   * Returns the `Tracker` that intercepts access to an object, creating it on first use. Returns undefined if the object is not part of a
   * replicated value.
   */
  static tracker(value: object): Tracker | undefined {
    if (!(#tracker in value)) return undefined;
    const tracker = value.#tracker;
    return typeof tracker === 'function' ? (value.#tracker = tracker(value as never)) : tracker;
  }

  /** Returns the id of an object, or undefined if it is not part of a replicated value. */
  static idOf(value: unknown): number | undefined {
    return typeof value === 'object' && value !== null && #id in value ? value.#id : undefined;
  }

  static setId(value: unknown, id: number): void {
    if (isObject(value) && #id in value) value.#id = id;
  }

  static markOf(value: object): number {
    return #flags in value ? value.#flags >> 1 : NO_MARK;
  }

  static setMark(value: object, mark: number): void {
    if (#flags in value) value.#flags = (mark << 1) | (value.#flags & 1);
  }

  /** Like `tracker`, but creates none. */
  static existingTracker(value: object): Tracker | undefined {
    return #tracker in value && typeof value.#tracker !== 'function' ? value.#tracker : undefined;
  }

  /** Drops the `Tracker` of an object that a write has removed from its place, unless the value may hold it elsewhere. */
  static dropTracker(value: object, factory: TrackerFactory): void {
    if (#tracker in value && !OwnedObject.mayBeShared(value)) value.#tracker = factory;
  }

  static table(value: object): TableReader | undefined {
    return OwnedObject.existingTracker(value)?.table;
  }

  /** Records that a command stored an object that is already in the state, so the state may now reference it more than once. */
  static share(value: object): void {
    if (#flags in value) value.#flags |= 1;
  }

  static mayBeShared(value: object): boolean {
    return #flags in value && (value.#flags & 1) === 1;
  }
}

/** Marks a real `Map`, `Set`, date or binary value that code gets in place of an object of the value, which native code would change. */
export class Substitute extends PrivateFieldTarget {
  #raw: object | undefined;

  constructor(substitute: object, raw: object) {
    super(substitute);
    this.#raw = raw;
  }

  static rawOf(value: object): object | undefined {
    return #raw in value ? value.#raw : undefined;
  }

  /** Makes a substitute an ordinary object. */
  static release(value: object): void {
    if (#raw in value) value.#raw = undefined;
  }
}

/** Marks the buffer through which code sees binary data of the value, so that further views of it can be traced to that `owner`. */
export class ExposedBuffer extends PrivateFieldTarget {
  #owner: object | undefined;

  constructor(buffer: object, owner: object) {
    super(buffer);
    this.#owner = owner;
  }

  static ownerOf(buffer: object): object | undefined {
    return #owner in buffer ? buffer.#owner : undefined;
  }

  static release(buffer: object): void {
    if (#owner in buffer) buffer.#owner = undefined;
  }
}

/**
 * Returns a part of a replicated value as commands see it, with its writes tracked. An object that the running command created is returned
 * as is, so that `(v.carts[id] ??= []).push(x)` changes the stored array.
 */
export const expose = (value: unknown): unknown =>
  typeof value === 'object' && value !== null ? (OwnedObject.tracker(value)?.expose() ?? value) : value;

/** Returns the object behind a tracking proxy or a substitute, and any other value unchanged. The inverse of `expose`. */
export const rawOf = (value: unknown): unknown =>
  typeof value === 'object' && value !== null ? ((value as { [RAW]?: object })[RAW] ?? Substitute.rawOf(value) ?? value) : value;

/** Returns true if a value must be validated and copied before it becomes part of the state. */
export const isForeign = (value: unknown): boolean =>
  typeof value === 'object' ? value !== null && !OwnedObject.has(value) : typeof value === 'function' || typeof value === 'symbol';
