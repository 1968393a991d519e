import { append, type Contents, classify, contentsOf, ownedEmptyOf, ownedLeaf, Shape } from './container-contents.js';
import { problemOf, withArticle } from './data-types.js';
import { digestOfImage, imageOf, type Leaf, leafOf, typeOfLeaf } from './leaf-view.js';
import { ABSENT, digestOf, digestOfWrite, locationOf } from './mutation-digest.js';
import { ExposedBuffer, isForeign, isObject, OwnedObject, rawOf } from './owned-object.js';
import { kindOf, NotPlainError } from './plain-data.js';
import { stepTo } from './property-paths.js';
import { areEqualSizedBuffers, type Binary, bufferOf, findSharedBytes, SHARED_BYTES_PROBLEM } from './shared-bytes.js';
import { isTemporal } from './temporal-values.js';
import { keptPartError, type WriteRecorder } from './write-recorder.js';

/**
 * Max nesting depth of the data that one command stores. The limit also stops an endless chain of getters or `toJSON` methods, and applies
 * even when no other data is refused.
 */
const MAX_DEPTH = 1000;

const checkDepth = (depth: number): void => {
  if (depth > MAX_DEPTH) throw new NotPlainError(` is nested more than ${MAX_DEPTH} levels deep`);
};

/** Describes the data that the copy of an object would lose, if any. `kind` is what the object is copied as. */
export type FindLostData = (value: object, kind: Shape | 'leaf' | 'instance') => string | undefined;

/** Configures which parts an `Adopter`, which copies outside data into a replicated value, counts as non-data, and whether it refuses them. */
export interface AdoptionPolicy {
  /**
   * Returns the path from the root of the value to a part, for the error that refuses that part. Without this function nothing is refused,
   * and non-data values become `undefined`.
   */
  readonly locate?: (part: unknown) => string;
  /** True if only the types of `data-types.ts` are data. Otherwise an instance becomes its properties, or the result of its `toJSON`. */
  readonly hasFormat12Types?: boolean | undefined;
  /** In log format 11, finds further objects that count as non-data. Unless one is refused, the rest of it is kept. */
  readonly findLostData?: FindLostData | undefined;
  /** Called for each non-data value that is replaced by `undefined`. */
  readonly onLoss?: (part: unknown, problem: string) => void;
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
  /** The originals of the binary data that was copied under the rules of log format 12. */
  #binaries: Binary[] | undefined;

  /** With `assignsIds`, each copy gets an id that follows from its location, and `digest` covers the ids. */
  constructor(
    private readonly policy: AdoptionPolicy = {},
    private readonly assignsIds = false,
    /** The recorder of a draft, which needs no digests. */
    private readonly recorder?: WriteRecorder,
  ) {}

  /**
   * Returns a deep copy of `value` whose objects belong to the replicated value. Throws `NotPlainError` if the policy refuses it, or if
   * it is nested endlessly.
   */
  adopt(value: unknown): unknown {
    const copy = this.adoptPart(value);
    const shared = this.#binaries && findSharedBytes(this.#binaries);
    if (shared !== undefined) this.#drop(shared, SHARED_BYTES_PROBLEM);
    return copy;
  }

  /** Call it once the copies of `adoptPart` are in the value. Refuses binary data that shared bytes with another part of that value. */
  checkParts(isInValue: (raw: object) => boolean): void {
    const binaries = this.#binaries;
    if (binaries === undefined) return;
    const owners = Map.groupBy(binaries, (binary) => {
      const owner = ExposedBuffer.ownerOf(bufferOf(binary));
      return owner === undefined || binary.byteLength === 0 || areEqualSizedBuffers(binary, owner) ? undefined : owner;
    });
    const shared = findSharedBytes(binaries) ?? [...owners].find(([owner]) => owner !== undefined && isInValue(owner))?.[1][0];
    if (shared !== undefined) this.#drop(this.#copies.get(shared), SHARED_BYTES_PROBLEM);
  }

  /** Like `adopt`, for one of the parts that a command has stored. Its root gets this `id`. */
  adoptPart(value: unknown, id = 0): unknown {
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
    const { hasFormat12Types } = this.policy;
    const problem = hasFormat12Types ? problemOf(value) : undefined;
    if (problem !== undefined) return this.#drop(value, problem);
    const kind = classify(value);
    if (kind === 'leaf' && (hasFormat12Types || !isTemporal(value))) {
      if (!ArrayBuffer.isView(value)) this.#reportLostData(value, kind);
      const image = imageOf(value as Leaf);
      if (hasFormat12Types && typeof image === 'object') (this.#binaries ??= []).push(value as Binary);
      if (this.recorder === undefined) this.#record(this.assignsIds ? id : undefined, digestOfImage(image));
      return this.#identified(ownedLeaf(leafOf(typeOfLeaf(value as Leaf), image)), id);
    }
    if (typeof kind === 'string' && !hasFormat12Types) {
      const toJSON: unknown = Reflect.get(value, 'toJSON');
      if (typeof toJSON === 'function') {
        checkDepth(depth);
        return this.#visit(toJSON.call(value), depth, id);
      }
      const hidden = hiddenContents(value);
      if (hidden !== undefined) return this.#drop(value, ` is ${hidden}`);
      this.#reportLostData(value, 'instance');
    }
    const shape = typeof kind === 'string' ? Shape.Record : kind;
    const contents = shape <= Shape.Dictionary ? this.#fieldsOf(value, shape, depth) : contentsOf(value, shape);
    this.#reportLostData(value, contents.shape);
    const copy = this.#identified(ownedEmptyOf(contents.shape, contents.values.length), id);
    this.#pendingCopies.push({ copy, contents, depth, id });
    return copy;
  }

  #identified(copy: object, id: number): object {
    if (this.assignsIds) OwnedObject.setId(copy, id);
    this.recorder?.created(copy);
    return copy;
  }

  #reportLostData(value: object, kind: Parameters<FindLostData>[1]): void {
    const problem = this.policy.findLostData?.(value, kind);
    if (problem !== undefined) this.#drop(value, problem);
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

/** Describes an object whose contents are not its enumerable properties, such as a `Blob` or an iterator. Undefined for other objects. */
const hiddenContents = (value: object): string | undefined => {
  const kind = kindOf(value);
  if (kind !== 'Object') return withArticle(kind);
  return Symbol.iterator in value && Object.keys(value).length === 0 ? 'an iterable object without data properties' : undefined;
};
