import { Buffer } from 'node:buffer';
import { inThisRealm } from '@synod/core/internal';
import { isPlainObject } from '../encoding/plain-object.js';
import type { Fields } from '../encoding/state-format.js';
import { targetOf } from '../encoding/views.js';

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const bytesOf = (view: ArrayBufferView): string => Buffer.from(view.buffer, view.byteOffset, view.byteLength).toString('latin1');

/** Returns the direct contents of an object, as values that can be compared by identity. Those of a plain object are key, value, key, … */
const contentsOf = (object: object): unknown[] => {
  if (Array.isArray(object)) return object.slice();
  if (isPlainObject(object)) {
    const contents: unknown[] = [];
    for (const key in object) contents.push(key, object[key]);
    return contents;
  }
  const local = inThisRealm(object);
  if (local instanceof Map) return [...local.keys(), ...local.values()];
  if (local instanceof Set) return [...local];
  if (local instanceof Date) return [local.getTime()];
  if (local instanceof ArrayBuffer) return [bytesOf(new Uint8Array(local))];
  return ArrayBuffer.isView(object) ? [bytesOf(object)] : [];
};

/** An object within a state, with the contents that it had. */
export interface StatePart {
  readonly object: object;
  readonly contents: readonly unknown[];
  /** The top-level field that contains the object. Undefined for the state itself. */
  readonly field: string | undefined;
}

/** Appends an object and all objects within it to `parts`. Without `seen`, it must have no cycle. */
export const collectParts = (given: object, field: string | undefined, parts: StatePart[], seen?: Set<object>): StatePart[] => {
  const object = targetOf(given) ?? given;
  if (seen?.has(object)) return parts;
  seen?.add(object);
  const contents = contentsOf(object);
  parts.push({ object, contents, field });
  for (let i = 0; i < contents.length; i++) {
    const item = contents[i];
    if (isObject(item)) collectParts(item, field ?? (contents[i - 1] as string), parts, seen);
  }
  return parts;
};

/** Returns the first position at which an object's contents have changed, or -1. A getter may return a new value at any time. */
const findChange = ({ object, contents: before }: StatePart): number => {
  const now = contentsOf(object);
  for (let i = 0; i < now.length || i < before.length; i++) {
    if (i >= now.length || i >= before.length) return i;
    if (Object.is(now[i], before[i])) continue;
    if (i % 2 === 0 || !isPlainObject(object) || Object.getOwnPropertyDescriptor(object, now[i - 1] as string)?.get === undefined) return i;
  }
  return -1;
};

/** Returns true if a plain object certainly has its earlier contents. Unlike `findChange`, it allocates nothing. */
const isUnchangedRecord = ({ object, contents }: StatePart): boolean => {
  if (!isPlainObject(object)) return false;
  let i = 0;
  for (const key in object) if (key !== contents[i++] || !Object.is(object[key], contents[i++])) return false;
  return i === contents.length;
};

export const hasChanged = (part: StatePart): boolean => !isUnchangedRecord(part) && findChange(part) >= 0;

/**
 * The objects of an instance's initial state, as its constructor left them. A turn replaces `state` with the loaded one, so a later change
 * to these objects comes through a reference that the constructor has kept, and would not be stored.
 */
export class InitialStateSnapshot {
  readonly #parts: readonly StatePart[];

  /** Pass `loaded` if the constructor has seen it, and so may have put its parts into `initial`. */
  constructor(
    readonly initial: Fields,
    loaded?: Fields,
  ) {
    const parts = collectParts(initial, undefined, []);
    this.#parts = loaded === undefined ? parts : withoutPartsOf(loaded, parts);
  }

  /** Returns the parts that have changed, except those that the method has put into `state`. */
  findLostWrites(state: Fields): StatePart[] {
    const changed = this.#parts.filter(hasChanged);
    return changed.length === 0 ? changed : withoutPartsOf(state, changed);
  }
}

export const withoutPartsOf = (state: Fields, parts: readonly StatePart[]): StatePart[] => {
  const objects = new Set(collectParts(state, undefined, []).map(({ object }) => object));
  return parts.filter(({ object }) => !objects.has(object));
};

/** Returns the top-level field in which a part has changed. */
export const changedFieldOf = (part: StatePart): string => {
  if (part.field !== undefined) return part.field;
  const keyPosition = 2 * Math.floor(findChange(part) / 2);
  return String(part.contents[keyPosition] ?? contentsOf(part.object)[keyPosition]);
};
