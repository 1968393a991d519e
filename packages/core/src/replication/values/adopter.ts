import { isIndex } from './array-view.js';
import { append, type Contents, classify, contentsOf, ownedEmptyOf, ownedLeaf, Shape } from './container-contents.js';
import { hiddenFieldsOf } from './hidden-fields.js';
import { digestOfImage, imageOf, type Leaf, leafOf, typeOfLeaf } from './leaf-view.js';
import { ABSENT, digestOf, digestOfWrite, locationOf } from './mutation-digest.js';
import { isForeign, isObject, OwnedObject, rawOf } from './owned-object.js';
import { kindOf, NotPlainError } from './plain-data.js';
import { stepTo } from './property-paths.js';
import { SubstituteDate } from './substitute-date.js';
import { keptPartError, type WriteRecorder } from './write-recorder.js';

/**
 * Max nesting depth of the data that one command stores. The limit also stops an endless chain of getters or `toJSON` methods, and applies
 * even when no other data is refused.
 */
const MAX_DEPTH = 1000;

const checkDepth = (depth: number): void => {
  if (depth > MAX_DEPTH) throw new NotPlainError(` is nested more than ${MAX_DEPTH} levels deep`);
};

/**
 * Configures whether an `Adopter`, which copies outside data into a replicated value, refuses or reports the parts that are not plain data.
 */
export interface AdoptionPolicy {
  /**
   * Returns the path from the root of the value to a part, for the error that refuses that part. Without this function nothing is refused,
   * and non-data values become `undefined`.
   */
  readonly locate?: (part: unknown) => string;
  /** From log format 11 on: hidden fields of an instance and dropped properties count as non-data. Unless refused, the rest is kept. */
  readonly isStrict?: boolean;
  /** Called for each non-data value that is replaced by `undefined`. */
  readonly onLoss?: (part: unknown, problem: string) => void;
  /** Called for each class instance, which loses its methods in the copy. */
  readonly onInstance?: (instance: object) => void;
  /** Called for each object whose copy lacks some of its enumerable properties. */
  readonly onDroppedKeys?: (owner: object, keys: readonly (string | symbol)[]) => void;
}

interface PendingCopy {
  readonly copy: object;
  readonly contents: Contents;
  readonly depth: number;
  readonly id: number;
}

/**
 * Validates data from outside the state, and copies it into objects that the state owns. An object that one adopter encounters twice is
 * copied once.
 */
export class Adopter {
  /**
   * A checksum of everything copied so far: the sum of `digestOfWrite` over all entries. Replicas compare such sums to detect divergence.
   */
  digest = 0;
  /** A digest of the order of the entries, which the sum omits. */
  order = 0;
  readonly #copies = new Map<object, unknown>();
  readonly #pendingCopies: PendingCopy[] = [];

  /** With `assignsIds`, each copy gets an id that follows from its location, and `digest` covers the ids. */
  constructor(
    private readonly policy: AdoptionPolicy = {},
    private readonly assignsIds = false,
    /** The recorder of a draft, which needs no digests. */
    private readonly recorder?: WriteRecorder,
  ) {}

  /**
   * Returns a deep copy of `value` whose objects belong to the replicated value. Its root gets this `id`. Throws `NotPlainError` if the
   * policy refuses it, or if it is nested endlessly.
   */
  adopt(value: unknown, id = 0): unknown {
    const root = this.#visit(value, 0, id);
    for (let next = this.#pendingCopies.pop(); next !== undefined; next = this.#pendingCopies.pop()) {
      const { shape, keys, values } = next.contents;
      for (let i = 0; i < values.length; i++) {
        const key = keys === undefined ? i : this.#visit(keys[i], next.depth, isObject(keys[i]) ? locationOf(next.id, ~i) : 0);
        const partId = this.assignsIds ? locationOf(next.id, isObject(key) ? i : digestOf(key)) : 0;
        const part = this.#visit(values[i], next.depth, partId);
        this.#record(this.assignsIds ? partId : key, part);
        append(next.copy, shape, key, part);
      }
    }
    return root;
  }

  #record(key: unknown, value: unknown): void {
    if (this.recorder !== undefined) return;
    this.digest = (this.digest + digestOfWrite(key, ABSENT, value)) | 0;
    this.order = (Math.imul(this.order, 31) + this.digest) | 0;
  }

  #visit(input: unknown, depth: number, id: number): unknown {
    if (!isObject(input)) return isForeign(input) ? this.#drop(input, ` is a ${typeof input}`) : input;
    const value = rawOf(input) as object;
    const existing = OwnedObject.has(value) ? value : this.#copies.get(value);
    if (existing !== undefined) {
      if (this.recorder?.isKept(existing)) throw keptPartError();
      if (isObject(existing)) OwnedObject.share(existing);
      if (this.assignsIds) this.#record(id, OwnedObject.idOf(existing));
      return existing;
    }
    if (this.policy.locate !== undefined) checkDepth(depth + 1);
    const copy = this.#copy(value, depth + 1, id);
    this.#copies.set(value, copy);
    return copy;
  }

  #copy(value: object, depth: number, id: number): unknown {
    const kind = classify(value);
    if (kind === 'leaf') {
      if (!ArrayBuffer.isView(value)) this.#reportLosses(value, kind);
      const image = imageOf(value as Leaf);
      if (this.recorder === undefined) this.#record(this.assignsIds ? id : undefined, digestOfImage(image));
      return this.#identified(ownedLeaf(leafOf(typeOfLeaf(value as Leaf), image)), id);
    }
    if (kind === 'instance' || kind === 'opaque') {
      const toJSON: unknown = Reflect.get(value, 'toJSON');
      const hidden = typeof toJSON === 'function' ? undefined : hiddenContents(value);
      if (hidden !== undefined) return this.#drop(value, ` is ${hidden}`);
      if (typeof toJSON !== 'function') this.#reportInstance(value);
      else {
        this.policy.onInstance?.(value);
        checkDepth(depth);
        return this.#visit(toJSON.call(value), depth, id);
      }
    }
    const shape = typeof kind === 'string' ? Shape.Record : kind;
    const contents = shape <= Shape.Dictionary ? this.#fieldsOf(value, shape, depth) : contentsOf(value, shape);
    this.#reportLosses(value, contents.shape);
    const copy = this.#identified(ownedEmptyOf(contents.shape, contents.values.length), id);
    this.#pendingCopies.push({ copy, contents, depth, id });
    return copy;
  }

  #identified(copy: object, id: number): object {
    if (this.assignsIds) OwnedObject.setId(copy, id);
    this.recorder?.created(copy);
    return copy;
  }

  /** Reports the properties that a copy of this kind lacks, and the methods of a subclass of a collection or date. */
  #reportLosses(value: object, kind: Shape | 'leaf'): void {
    const { onDroppedKeys, isStrict } = this.policy;
    if (onDroppedKeys === undefined) return;
    let dropped: readonly (string | symbol)[] = Object.getOwnPropertySymbols(value);
    if (dropped.length > 0) dropped = dropped.filter((key) => Object.prototype.propertyIsEnumerable.call(value, key));
    if (kind !== Shape.Record && kind !== Shape.Dictionary) {
      if (isSubclassInstance(value) && !(value instanceof SubstituteDate)) this.#reportInstance(value);
      const keys = kind === Shape.SparseArray ? this.#lostKeysOfSparse(value) : Object.keys(value);
      const items = kind === Shape.Array ? (value as unknown[]).length : 0;
      if (keys.length > items) dropped = [...keys.slice(items), ...dropped];
    }
    if (dropped.length === 0) return;
    if (isStrict) this.#drop(value, droppedKeyProblem(dropped));
    else onDroppedKeys(value, dropped);
  }

  /** A snapshot omits the named properties of an array once its holes are filled, so a draft must not refer to them. */
  #lostKeysOfSparse(items: object): string[] {
    return this.recorder === undefined || Object.hasOwn(items, 'index') ? [] : Object.keys(items).filter((key) => !isIndex(key));
  }

  /** Reports an instance that is copied as its enumerable properties or its items. */
  #reportInstance(instance: object): void {
    const hiddenFields = this.policy.isStrict ? hiddenFieldsOf(instance) : undefined;
    if (hiddenFields === undefined) this.policy.onInstance?.(instance);
    else this.#drop(instance, ` is ${hiddenFields}`);
  }

  /**
   * Returns the keys and values of a plain object that is being copied into the state. A getter is refused, because its copy would be a
   * constant.
   */
  #fieldsOf(record: object, shape: Shape, depth: number): Contents {
    const keys = Object.keys(record);
    const values = keys.map((key) => {
      const field = Object.getOwnPropertyDescriptor(record, key) as PropertyDescriptor;
      if ('value' in field) return field.value;
      this.#refuse(record, `${stepTo(key)} is a getter`);
      checkDepth(depth);
      return Reflect.get(record, key);
    });
    return { shape, keys, values };
  }

  #drop(part: unknown, problem: string): undefined {
    this.#refuse(part, problem);
    this.policy.onLoss?.(part, problem);
  }

  #refuse(part: unknown, problem: string): undefined {
    if (this.policy.locate !== undefined) throw new NotPlainError(`${this.policy.locate(part)}${problem}`);
  }
}

export const droppedKeyProblem = ([key]: readonly (string | symbol)[]): string =>
  ` has the key ${String(key)} (symbol keys and the properties of a collection or date are not kept)`;

/** True if a collection or date has a prototype in addition to its built-in one and `Object.prototype`, in any realm. */
const isSubclassInstance = (value: object): boolean => {
  let prototypes = 0;
  for (let each = Object.getPrototypeOf(value); each !== null; each = Object.getPrototypeOf(each)) prototypes++;
  return prototypes > 2;
};

/** Describes an object whose contents are not its enumerable properties, such as a `Blob` or an iterator. Undefined for other objects. */
export const hiddenContents = (value: object): string | undefined => {
  const kind = kindOf(value);
  if (kind !== 'Object') return `${/^[AEIO]/.test(kind) ? 'an' : 'a'} ${kind}`;
  return Symbol.iterator in value && Object.keys(value).length === 0 ? 'an iterable object without data properties' : undefined;
};
