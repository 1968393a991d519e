import type { Table } from './table.js';

/** Intercepts access to one object of a replicated value. */
export interface Tracker {
  /** Returns the object that commands and reads see. */
  expose(): object;
  /** Holds the uncommitted deletions of a record, `Map` or `Set`. */
  readonly table?: Table | undefined;
}

export type TrackerFactory = (raw: never) => Tracker;

/** Reading this key from a view returns the underlying raw object. */
export const RAW = Symbol('raw');

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

class Identity {
  constructor(target: object) {
    // biome-ignore lint/correctness/noConstructorReturn: the subclass then adds its private fields to `target`.
    return target;
  }
}

/**
 * Marks the objects that belong to a replicated value. Private fields are invisible to programs and, unlike a `WeakMap` with millions of
 * keys, never pause the process to rehash.
 */
export class Owned extends Identity {
  /** The object's tracker, or its factory until the object is first accessed. */
  #tracker: Tracker | TrackerFactory;
  #mayBeShared = false;

  constructor(raw: object, factory: TrackerFactory) {
    super(raw);
    this.#tracker = factory;
  }

  static has(value: object): boolean {
    return #tracker in value;
  }

  /** Returns an object's tracker, which is created on first use, or undefined if the object is not owned. */
  static tracker(value: object): Tracker | undefined {
    if (!(#tracker in value)) return undefined;
    const tracker = value.#tracker;
    return typeof tracker === 'function' ? (value.#tracker = tracker(value as never)) : tracker;
  }

  static table(value: object): Table | undefined {
    return #tracker in value && typeof value.#tracker !== 'function' ? value.#tracker.table : undefined;
  }

  /** Records that the object was stored again, so it may have more than one reference. */
  static share(value: object): void {
    if (#mayBeShared in value) value.#mayBeShared = true;
  }

  static mayBeShared(value: object): boolean {
    return #mayBeShared in value && value.#mayBeShared;
  }
}

/** Returns the view of an owned object. An object that the running command created is returned as is: `(v.carts[id] ??= []).push(x)` needs that. */
export const expose = (value: unknown): unknown =>
  typeof value === 'object' && value !== null ? (Owned.tracker(value)?.expose() ?? value) : value;

/** Returns the raw object of a view, and any other value unchanged. The inverse of `expose`. */
export const rawOf = (value: unknown): unknown =>
  typeof value === 'object' && value !== null ? ((value as { [RAW]?: object })[RAW] ?? value) : value;

/** Returns true if a value must be validated and copied before it becomes part of the state. */
export const isForeign = (value: unknown): boolean =>
  typeof value === 'object' ? value !== null && !Owned.has(value) : typeof value === 'function' || typeof value === 'symbol';
