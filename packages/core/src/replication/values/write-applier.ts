import { ArrayView, MAX_ARRAY_LENGTH } from './array-view.js';
import { append, classify, ownedEmptyOf, ownedLeaf, Shape } from './container-contents.js';
import { BINARY_TYPES } from './data-types.js';
import { type Leaf, leafOf, liveImageOf, writeBytes, writeTime } from './leaf-view.js';
import { ABSENT } from './mutation-digest.js';
import { RECORD } from './native-container-operations.js';
import { isObject, OwnedObject } from './owned-object.js';
import { kindOf } from './plain-data.js';
import type { RecordView } from './record-view.js';
import { CollectionTable, Table } from './transactional-container.js';
import { malformedWrites, OperandReader, Step, Tag } from './write-format.js';

const BINARY_TYPE_NAMES = new Set<string>(BINARY_TYPES);

const isLength = (value: unknown): value is number => typeof value === 'number' && value >>> 0 === value;

const misfit = (problem: string): never => malformedWrites(`do not fit the value: ${problem}`);

const arrayViewOf = (raw: object): ArrayView => {
  const view = OwnedObject.tracker(raw);
  return view instanceof ArrayView ? view : misfit('an object is not an array');
};

const collectionOf = (raw: object): CollectionTable => {
  const table = OwnedObject.tracker(raw)?.table;
  return table instanceof CollectionTable ? table : misfit('an object is not a Map or Set');
};

const temporalIn = (type: string, text: string): Leaf => {
  try {
    return leafOf(type, text);
  } catch {
    return malformedWrites(`have a ${type} that this platform cannot create`);
  }
};

/** A new container whose contents follow the steps. */
interface Announced {
  readonly raw: object;
  readonly shape: Shape;
  readonly length: number;
}

/** Performs encoded writes (`write-format.ts`) in the active transaction. Throws `MalformedError`, after which it must be rolled back. */
export class WriteApplier {
  readonly #in: OperandReader;
  /** The objects by number. */
  readonly #objects: unknown[];
  /** By number: true if the object was in the value before. No step has a new object as its subject. */
  readonly #isExisting = [true];
  readonly #announced: Announced[] = [];
  /** Max number of items that may still be announced or inserted. Each takes a byte, so damaged bytes cannot allocate much. */
  #remainingItems: number;
  #keys: Iterator<unknown> | undefined;

  constructor(
    bytes: Uint8Array,
    root: unknown,
    private readonly replaceRoot: (root: unknown) => void,
  ) {
    this.#in = new OperandReader(bytes);
    this.#objects = [root];
    this.#remainingItems = bytes.length;
  }

  apply(): void {
    for (let step = this.#in.byte(); step !== Step.End; step = this.#in.byte()) {
      if (step === Step.Key) this.#addExisting(this.#nextKey());
      else if (step === Step.Root) this.replaceRoot(this.#value());
      else this.#step(step, this.#subject());
    }
    for (const { raw, shape, length } of this.#announced) for (let i = 0; i < length; i++) this.#fill(raw, shape, i);
    if (this.#in.remaining > 0) malformedWrites(`have ${this.#in.remaining} bytes too many`);
  }

  #step(step: number, raw: object): void {
    const input = this.#in;
    switch (step) {
      case Step.Child:
        return this.#addExisting(this.#child(raw));
      case Step.Keys:
        this.#keys = collectionOf(raw).ownedKeys();
        return;
      case Step.Set: {
        if (Array.isArray(raw)) return arrayViewOf(raw).setItem(this.#index(), this.#value());
        const table = this.#tableOf(raw);
        const key = this.#key(table);
        return table.set(key, raw instanceof Set ? key : this.#value());
      }
      case Step.Delete:
        return this.#delete(raw) ? undefined : misfit('a deleted key is missing');
      case Step.Clear:
        return collectionOf(raw).clear();
      case Step.Length:
        return arrayViewOf(raw).setLength(input.natural());
      case Step.Remove:
      case Step.Insert:
        return this.#splice(step, arrayViewOf(raw), input.natural(), input.natural());
      case Step.Time:
        return kindOf(raw) === 'Date' ? writeTime(raw as Date, input.float()) : misfit('an object is not a date');
      case Step.Bytes: {
        const [offset, bytes] = [input.natural(), input.blob()];
        const image = classify(raw) === 'leaf' ? liveImageOf(raw as Leaf) : 0;
        if (typeof image !== 'object' || offset + bytes.length > image.length) misfit('an object lacks the changed bytes');
        return writeBytes(raw as Leaf, offset, bytes);
      }
      default:
        malformedWrites(`have the unknown step ${step}`);
    }
  }

  /** A record that no command has accessed gets a temporary table, because only a deletion needs one that lasts. */
  #tableOf(raw: object): Table {
    const table = OwnedObject.table(raw) as Table | undefined;
    if (table !== undefined) return table;
    const kind = classify(raw);
    return kind === Shape.Record || kind === Shape.Dictionary ? new Table(raw, RECORD) : collectionOf(raw);
  }

  #child(raw: object): unknown {
    if (Array.isArray(raw)) return raw[this.#in.primitive(this.#in.byte()) as number];
    const table = this.#tableOf(raw);
    return table.get(this.#key(table));
  }

  #delete(raw: object): boolean {
    if (!Array.isArray(raw)) {
      const table = this.#tableOf(raw);
      const key = this.#key(table);
      return (table instanceof CollectionTable ? table : (OwnedObject.tracker(raw) as RecordView).writableTable).delete(key);
    }
    const index = this.#index();
    if (!(index in raw)) return false;
    arrayViewOf(raw).setItem(index, ABSENT);
    return true;
  }

  #splice(step: Step, view: ArrayView, start: number, count: number): void {
    const { length } = view.raw;
    if (step === Step.Remove ? start + count > length : start > length || length + count > MAX_ARRAY_LENGTH)
      misfit('an array is too short');
    if (step === Step.Remove) view.splice(start, count, []);
    else view.insertUndefined(start, this.#claimItems(count));
  }

  #nextKey(): unknown {
    for (let skipped = this.#in.natural(); ; skipped--) {
      const next = this.#keys?.next();
      if (next === undefined || next.done === true) return undefined;
      if (skipped === 0) return next.value;
    }
  }

  #addExisting(value: unknown): void {
    if (!isObject(value) || !OwnedObject.has(value)) misfit('an object is missing');
    this.#objects.push(value);
    this.#isExisting.push(true);
  }

  #addNew(raw: object): object {
    this.#objects.push(raw);
    this.#isExisting.push(false);
    return raw;
  }

  #number(): number {
    const { length } = this.#objects;
    const operand = this.#in.natural();
    const number = operand % 2 === 0 ? operand >>> 1 : length - 1 - (operand >>> 1);
    return number >= 0 && number < length && isObject(this.#objects[number]) ? number : malformedWrites('refer to an unknown object');
  }

  #subject(): object {
    const number = this.#number();
    return this.#isExisting[number] ? (this.#objects[number] as object) : malformedWrites('change a new object');
  }

  #index(): number {
    const index = this.#in.primitive(this.#in.byte());
    return isLength(index) && index < MAX_ARRAY_LENGTH ? index : misfit('the key of an array is not an index');
  }

  #key(table: Table): unknown {
    return table instanceof CollectionTable ? this.#value() : this.#in.name();
  }

  #value(): unknown {
    const input = this.#in;
    const tag = input.byte();
    if (tag >= Tag.Container && tag <= Tag.Container + Shape.Set) return this.#container((tag - Tag.Container) as Shape);
    switch (tag) {
      case Tag.Object: {
        const raw = this.#objects[this.#number()] as object;
        OwnedObject.share(raw);
        return raw;
      }
      case Tag.Date:
        return this.#addNew(ownedLeaf(new Date(input.float())));
      case Tag.Binary: {
        const [type, bytes] = [input.name(), input.blob()];
        const itemBytes = BINARY_TYPE_NAMES.has(type) ? Number(/\d+/.exec(type)?.[0] ?? 8) / 8 : Number.NaN;
        if (bytes.length % itemBytes !== 0) malformedWrites('have binary data that does not fit its class');
        return this.#addNew(ownedLeaf(leafOf(type, new Uint8Array(bytes))));
      }
      case Tag.Temporal:
        return this.#addNew(ownedLeaf(temporalIn(input.name(), input.name())));
      default:
        return input.primitive(tag);
    }
  }

  #container(shape: Shape): object {
    const length = this.#claimItems(this.#in.natural());
    const raw = this.#addNew(ownedEmptyOf(shape, length));
    if (length > 0) this.#announced.push({ raw, shape, length });
    return raw;
  }

  #claimItems(count: number): number {
    this.#remainingItems -= count;
    return this.#remainingItems >= 0 ? count : malformedWrites('are incomplete');
  }

  #fill(raw: object, shape: Shape, index: number): void {
    const key = shape === Shape.Array || shape === Shape.Set ? index : shape === Shape.Map ? this.#value() : this.#in.name();
    const value = this.#value();
    if (shape === Shape.SparseArray && key === 'length' && !isLength(value)) malformedWrites('have an array with an invalid length');
    append(raw, shape, key, value);
  }
}
