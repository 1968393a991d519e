import { MalformedError, sameBytes } from '../../encoding/byte-reader-writer.js';
import { msgpack } from '../codec.js';
import { append, type Contents, classify, contentsOf, ownedEmptyOf, ownedLeaf, Shape } from './container-contents.js';
import { type Image, imageOf, type Leaf, leafOf, typeOfLeaf } from './leaf-view.js';
import { decodeUtf16, encodeUtf16 } from './lossless-encoding.js';
import { isObject, OwnedObject } from './owned-object.js';
import type { OpenSnapshot } from './transaction.js';

/*
 * The snapshot of a value in format 8 is the header, followed by a depth-first stream of tokens that may be split into chunks anywhere. A
 * chunk is the MessagePack array [tags, operands]. A container is `Open`, its alternating keys and values, and `Close`. Objects are
 * numbered in order of appearance. If the value has object ids (log format 10), a third element lists those of the chunk's objects.
 */

/** The first chunk of a snapshot. No MessagePack value starts with 0xc1, so it cannot be confused with an earlier format. */
const HEADER = Uint8Array.of(0xc1, ...new TextEncoder().encode('value 8'));

const Tag = {
  /** A primitive that MessagePack preserves. Operand: the value. */
  Primitive: 0,
  Close: 1,
  /** Token for an object that appeared earlier in the snapshot. Its operand is that object's number, in order of appearance. */
  Reference: 2,
  /** Token for a leaf. Its operands are the type name and the `Image`. */
  Leaf: 3,
  NegativeZero: 4,
  /** A bigint. Operand: its decimal digits. */
  BigInt: 5,
  /** A string with a lone surrogate. Operand: its UTF-16 code units. */
  IllFormedString: 6,
  /** Opens a container. The actual tag is this value plus the container's `Shape`. */
  Open: 16,
} as const;

const CHUNK_BYTES = 65_536;
/** Estimated size of a token in bytes, excluding any string or binary content. */
const TOKEN_BYTES = 6;

/**
 * Min number of items for the snapshot writer to remember that it has reached a container, so that a later write need not copy it. For a
 * smaller container, the extra copy costs less than remembering it.
 */
const MIN_REMEMBERED_ITEMS = 256;

const codec = msgpack<readonly [tags: Uint8Array, operands: readonly unknown[], ids?: readonly number[]]>();

/** From log format 10 on, the header of a value whose root is a map records how commands see that map. */
const MAP_HEADERS = {
  Map: Uint8Array.of(...HEADER, ...new TextEncoder().encode(' Map')),
  entries: Uint8Array.of(...HEADER, ...new TextEncoder().encode(' entries')),
};
type MapKind = keyof typeof MAP_HEADERS;

export const mapKindIn = (header: Uint8Array): MapKind | undefined =>
  sameBytes(header, MAP_HEADERS.Map) ? 'Map' : sameBytes(header, MAP_HEADERS.entries) ? 'entries' : undefined;

/** Replaces the header of a snapshot with the one for a map of this kind. */
export function* withMapKind(chunks: Iterable<Uint8Array>, kind: MapKind): Generator<Uint8Array, void, undefined> {
  let isHeader = true;
  for (const chunk of chunks) {
    yield isHeader ? MAP_HEADERS[kind].slice() : chunk;
    isHeader = false;
  }
}

export const isSnapshotHeader = (chunk: Uint8Array): boolean => sameBytes(chunk, HEADER) || mapKindIn(chunk) !== undefined;

interface Frame {
  readonly contents: Contents;
  /** Index of the container's next item to write to the snapshot. Keys and values count as separate items. */
  position: number;
}

/**
 * Copy-on-write snapshot writer. It writes the value as it was at construction while commands continue: the first write to an object saves
 * a shallow copy of it.
 */
export class SnapshotWriter implements OpenSnapshot {
  isOpen = true;
  readonly #preserved = new Map<object, Contents | Image>();
  /**
   * The sequence number of each object already written, by which later references name it. Only objects that may appear twice are recorded.
   */
  readonly #numbers = new Map<object, number>();
  /** Large containers that the writer has already reached, so that a later write need not copy them. */
  readonly #reached = new Set<object>();
  #objects = 0;
  readonly #stack: Frame[] = [];
  #tags: number[] = [];
  #operands: unknown[] = [];
  #ids: number[] = [];
  #bytes = 0;

  constructor(
    private readonly root: unknown,
    private readonly chunkBytes = CHUNK_BYTES,
    private readonly hasIds = false,
  ) {}

  preserve(raw: object): void {
    if (this.isOpen && !this.#preserved.has(raw) && !this.#reached.has(raw)) this.#preserved.set(raw, shallowCopyOf(raw));
  }

  /** Yields the snapshot's chunks. Can be read only once. */
  *chunks(): Generator<Uint8Array, void, undefined> {
    try {
      yield HEADER.slice();
      this.#write(this.root);
      do yield this.#nextChunk();
      while (this.#stack.length > 0);
    } finally {
      this.isOpen = false;
      this.#preserved.clear();
      this.#numbers.clear();
      this.#reached.clear();
    }
  }

  #nextChunk(): Uint8Array {
    for (let frame = this.#stack.at(-1); frame !== undefined && this.#bytes < this.chunkBytes; frame = this.#stack.at(-1)) {
      const { keys, values } = frame.contents;
      const position = frame.position++;
      const index = keys === undefined ? position : position >>> 1;
      if (index < values.length) this.#write(keys !== undefined && position % 2 === 0 ? keys[index] : values[index]);
      else {
        this.#stack.pop();
        this.#tags.push(Tag.Close);
      }
    }
    const tags = Uint8Array.from(this.#tags);
    const chunk = codec.encode(this.hasIds ? [tags, this.#operands, this.#ids] : [tags, this.#operands]);
    [this.#tags, this.#operands, this.#ids, this.#bytes] = [[], [], [], 0];
    return chunk;
  }

  #token(tag: number, operand: unknown): void {
    this.#tags.push(tag);
    this.#operands.push(operand);
  }

  #write(value: unknown): void {
    this.#bytes += TOKEN_BYTES;
    if (isObject(value)) this.#writeObject(value);
    else if (typeof value === 'string') {
      this.#bytes += value.length;
      if (value.isWellFormed()) this.#token(Tag.Primitive, value);
      else this.#token(Tag.IllFormedString, encodeUtf16(value));
    } else if (typeof value === 'bigint') this.#token(Tag.BigInt, String(value));
    else if (Object.is(value, -0)) this.#tags.push(Tag.NegativeZero);
    // Canonicalize NaN: it has many bit patterns, and equal states must have equal snapshots.
    else this.#token(Tag.Primitive, Number.isNaN(value) ? Number.NaN : value);
  }

  #writeObject(raw: object): void {
    if (OwnedObject.mayBeShared(raw)) {
      const number = this.#numbers.get(raw);
      if (number !== undefined) return this.#token(Tag.Reference, number);
      this.#numbers.set(raw, this.#objects);
    }
    this.#objects++;
    if (this.hasIds) {
      this.#ids.push(OwnedObject.idOf(raw) as number);
      this.#bytes += TOKEN_BYTES;
    }
    const contents = this.#preserved.get(raw) ?? shallowCopyOf(raw);
    if (typeof contents !== 'object' || contents instanceof Uint8Array) {
      this.#token(Tag.Leaf, typeOfLeaf(raw as Leaf));
      this.#operands.push(contents);
      if (typeof contents !== 'number') this.#bytes += contents.length;
    } else {
      this.#tags.push(Tag.Open + contents.shape);
      this.#stack.push({ contents, position: 0 });
      if (contents.values.length >= MIN_REMEMBERED_ITEMS) this.#reached.add(raw);
    }
  }
}

const shallowCopyOf = (raw: object): Contents | Image => {
  const kind = classify(raw);
  return typeof kind === 'string' ? imageOf(raw as Leaf) : contentsOf(raw, kind);
};

/** Rebuilds a value from all chunks of its snapshot. Throws `MalformedError`. */
export const valueIn = ([, ...chunks]: readonly Uint8Array[]): unknown => {
  const reader = new SnapshotReader();
  for (const chunk of chunks) reader.add(chunk);
  return reader.finish();
};

interface PartialContainer {
  readonly raw: object;
  readonly shape: Shape;
  hasKey: boolean;
  key: unknown;
  /** Number of items so far, if the container is a dense array. */
  length: number;
}

/** Returns the number of items that a chunk has for each container that it opens, by the position of that tag. */
const itemCountsIn = (tags: Uint8Array): Uint32Array => {
  const counts = new Uint32Array(tags.length);
  const open: number[] = [];
  for (let i = 0; i < tags.length; i++) {
    if (tags[i] === Tag.Close) open.pop();
    else if (open.length > 0) counts[open[open.length - 1]!]!++;
    if (tags[i]! >= Tag.Open) open.push(i);
  }
  return counts;
};

/** Rebuilds a value from the snapshot chunks that follow the header. Throws `MalformedError`. */
export class SnapshotReader {
  readonly #objects: object[] = [];
  readonly #stack: PartialContainer[] = [];
  #root: { readonly value: unknown } | undefined;

  add(chunk: Uint8Array): void {
    const [tags, operands, ids = []] = codec.decode(chunk);
    const first = this.#objects.length;
    let next = 0;
    const itemCounts = itemCountsIn(tags);
    for (let i = 0; i < tags.length; i++) {
      const tag = tags[i]!;
      if (tag === Tag.Primitive) this.#attach(operands[next++]);
      else if (tag === Tag.Close) this.#stack.pop();
      else if (tag >= Tag.Open && tag <= Tag.Open + Shape.Set) this.#open((tag - Tag.Open) as Shape, itemCounts[i]!);
      else if (tag === Tag.Reference) this.#attach(this.#resolveReference(operands[next++] as number));
      else if (tag === Tag.Leaf) this.#attach(this.#leaf(operands[next++] as string, operands[next++] as Image));
      else if (tag === Tag.NegativeZero) this.#attach(-0);
      else if (tag === Tag.BigInt) this.#attach(BigInt(operands[next++] as string));
      else if (tag === Tag.IllFormedString) this.#attach(decodeUtf16(operands[next++] as Uint8Array));
      else throw new MalformedError(`the snapshot of a value has the unknown tag ${tag}`);
    }
    for (let i = 0; i < ids.length; i++) OwnedObject.setId(this.#objects[first + i], ids[i] as number);
  }

  finish(): unknown {
    if (this.#root === undefined || this.#stack.length > 0) throw new MalformedError('the snapshot of a value is incomplete');
    return this.#root.value;
  }

  #open(shape: Shape, minItems: number): void {
    const raw = ownedEmptyOf(shape, shape === Shape.Array ? minItems : minItems >>> 1);
    this.#objects.push(raw);
    this.#attach(raw);
    this.#stack.push({ raw, shape, hasKey: false, key: undefined, length: 0 });
  }

  #leaf(type: string, image: Image): object {
    const leaf = ownedLeaf(leafOf(type, typeof image === 'object' ? new Uint8Array(image) : image));
    this.#objects.push(leaf);
    return leaf;
  }

  #resolveReference(number: number): object {
    const object = this.#objects[number];
    if (object === undefined) throw new MalformedError(`the snapshot of a value refers to the unknown object ${number}`);
    OwnedObject.share(object);
    return object;
  }

  #attach(value: unknown): void {
    const parent = this.#stack.at(-1);
    if (parent === undefined) this.#root = { value };
    else if (parent.shape === Shape.Array) append(parent.raw, parent.shape, parent.length++, value);
    else if (parent.hasKey || parent.shape === Shape.Set) {
      append(parent.raw, parent.shape, parent.key, value);
      parent.hasKey = false;
    } else {
      parent.key = value;
      parent.hasKey = true;
    }
  }
}
