import { isIndex } from './array-view.js';
import { type Contents, classify, contentsOf, Shape } from './container-contents.js';
import { type Leaf, liveImageOf, typeOfLeaf } from './leaf-view.js';
import { isForeign, isObject } from './owned-object.js';
import { LIMIT_REACHED, OperandWriter, Step, Tag } from './write-format.js';
import { CREATED, EVENT_FIELDS, Field, type WriteRecorder } from './write-recorder.js';

/** The `Field.Number` of an event that the writes depend on, until its object is numbered. */
const NEEDED = -1;

/** The kind of a write that a later one has made unnecessary. */
const OVERWRITTEN = 255;

/** Returns the net writes that a recorder has seen (`write-format.ts`), or undefined if they exceed `maxBytes`. */
export const encodeWrites = (recorder: WriteRecorder, maxBytes: number): Uint8Array | undefined => {
  try {
    return new WriteEncoder(recorder, maxBytes).encode();
  } catch (error) {
    if (error === LIMIT_REACHED) return undefined;
    throw error;
  }
};

class WriteEncoder {
  readonly #events: unknown[];
  readonly #out: OperandWriter;
  /** The new containers that have been announced, whose contents follow the steps. */
  readonly #announced: Contents[] = [];
  /** The needed events whose own dependencies have not been marked yet. */
  readonly #unvisited: number[] = [];
  #objects = 1;
  /** The position of the next key in the list that the last `Step.Keys` has started. */
  #nextKey = 0;

  constructor(
    private readonly recorder: WriteRecorder,
    maxBytes: number,
  ) {
    this.#events = recorder.events;
    this.#out = new OperandWriter(maxBytes);
  }

  encode(): Uint8Array {
    const events = this.#events;
    if (this.#mergeWrites() === 0) return new Uint8Array(0);
    events[Field.Number] = 0;
    this.#markNeeded();
    for (let at = EVENT_FIELDS; at < events.length; at += EVENT_FIELDS)
      if (events[at + Field.Number] === NEEDED && events[at] !== CREATED) this.#step(at);
    this.#out.byte(Step.End);
    for (const { shape, keys, values } of this.#announced)
      for (let i = 0; i < values.length; i++) {
        if (shape === Shape.Map) this.#value(keys?.[i]);
        else if (keys !== undefined) this.#out.name(keys[i] as string);
        this.#value(values[i]);
      }
    return this.#out.finish();
  }

  /**
   * Removes the values that are overwritten. The first write of a key always stays, because it determines the key's position. Returns the
   * number of writes. Meanwhile, `Field.Number` of an object has the position of its only `Step.Set`, or those of all by key.
   */
  #mergeWrites(): number {
    const events = this.#events;
    let writes = 0;
    for (let at = EVENT_FIELDS; at < events.length; at += EVENT_FIELDS) {
      const step = events[at] as number;
      if (step <= Step.Key) continue;
      writes++;
      const slot = (events[at + Field.Subject] as number) + Field.Number;
      const key = events[at + Field.Key];
      let sets = events[slot] as number | Map<unknown, number> | undefined;
      if (step === Step.Delete && sets instanceof Map) sets.delete(key);
      else if (step !== Step.Set) events[slot] = undefined;
      else if (sets === undefined) events[slot] = at;
      else if (typeof sets === 'number' && events[sets + Field.Key] === key) events[slot] = this.#merge(sets, at);
      else {
        if (typeof sets === 'number') events[slot] = sets = new Map<unknown, number>().set(events[sets + Field.Key], sets);
        const earlier = sets.get(key);
        sets.set(key, earlier === undefined ? at : this.#merge(earlier, at));
      }
    }
    for (let at = 0; at < events.length; at += EVENT_FIELDS) events[at + Field.Number] = undefined;
    return writes;
  }

  /** Merges two writes of one key, and returns the position of the one that has the final value. */
  #merge(earlier: number, later: number): number {
    const events = this.#events;
    const value = events[later + Field.Value];
    const canMove = this.recorder.canStoreAt(earlier, value);
    events[earlier + Field.Value] = canMove ? value : undefined;
    if (canMove) events[later] = OVERWRITTEN;
    return canMove ? earlier : later;
  }

  /** Marks the writes, and the events that introduce the objects which they refer to. */
  #markNeeded(): void {
    const events = this.#events;
    const unvisited = this.#unvisited;
    for (let write = EVENT_FIELDS; write < events.length; write += EVENT_FIELDS) {
      if ((events[write] as number) <= Step.Key || events[write] === OVERWRITTEN) continue;
      this.#need(write);
      for (let at = unvisited.pop(); at !== undefined; at = unvisited.pop()) {
        if (events[at] === CREATED) this.#needContents(at);
        else {
          this.#need(events[at + Field.Subject] as number);
          this.#needValue(events[at + Field.Key]);
          if (events[at] === Step.Set || events[at] === Step.Root) this.#needValue(events[at + Field.Value]);
        }
      }
    }
  }

  #need(at: number): void {
    if (at < 0 || this.#events[at + Field.Number] !== undefined) return;
    this.#events[at + Field.Number] = NEEDED;
    this.#unvisited.push(at);
  }

  #needValue(value: unknown): void {
    if (isObject(value)) this.#need(this.recorder.positionOf(value));
  }

  /** Keeps the contents of a new container in its event's `Field.Key`. */
  #needContents(at: number): void {
    const raw = this.#events[at + Field.Value] as object;
    const kind = classify(raw);
    if (typeof kind === 'string') return;
    const contents = (this.#events[at + Field.Key] = contentsOf(raw, kind));
    if (kind === Shape.Map) for (const key of contents.keys ?? []) this.#needValue(key);
    for (const value of contents.values) this.#needValue(value);
  }

  #step(at: number): void {
    const events = this.#events;
    const out = this.#out;
    const step = events[at] as Step;
    const subject = events[at + Field.Subject] as number;
    const key = events[at + Field.Key];
    const value = events[at + Field.Value];
    out.byte(step);
    if (step !== Step.Key && step !== Step.Root) this.#object(subject);
    switch (step) {
      case Step.Child:
        this.#key(subject, key);
        events[at + Field.Number] = this.#objects++;
        break;
      case Step.Keys:
        this.#nextKey = 0;
        break;
      case Step.Key:
        out.natural((key as number) - this.#nextKey);
        this.#nextKey = (key as number) + 1;
        events[at + Field.Number] = this.#objects++;
        break;
      case Step.Set:
        this.#key(subject, key);
        if (!(events[subject + Field.Value] instanceof Set)) this.#value(value);
        break;
      case Step.Delete:
        return this.#key(subject, key);
      case Step.Length:
        return out.natural(key as number);
      case Step.Remove:
      case Step.Insert:
        out.natural(key as number);
        return out.natural(value as number);
      case Step.Time:
        return out.float(value as number);
      case Step.Bytes:
        out.natural(key as number);
        return out.blob(value as Uint8Array);
      case Step.Root:
        return this.#value(value);
    }
  }

  #key(subject: number, key: unknown): void {
    const raw = this.#events[subject + Field.Value];
    // Proxies pass the indexes of an array as strings.
    if (Array.isArray(raw)) this.#out.primitive(typeof key === 'string' && isIndex(key) ? Number(key) : key);
    else if (raw instanceof Map || raw instanceof Set) this.#value(key);
    else this.#out.name(key as string);
  }

  #object(at: number): void {
    const number = this.#events[at + Field.Number] as number;
    this.#out.natural(Math.min(2 * number, 2 * (this.#objects - 1 - number) + 1));
  }

  #value(value: unknown): void {
    const out = this.#out;
    const at = isObject(value) ? this.recorder.positionOf(value) : -1;
    // An outside object without a copy has been overwritten or removed.
    if (at < 0) return out.primitive(isObject(value) || isForeign(value) ? undefined : value);
    const events = this.#events;
    if (events[at + Field.Number] !== NEEDED) {
      out.byte(Tag.Object);
      return this.#object(at);
    }
    events[at + Field.Number] = this.#objects++;
    const contents = events[at + Field.Key] as Contents | undefined;
    if (contents === undefined) return this.#leaf(value as Leaf);
    this.#announced.push(contents);
    out.byte(Tag.Container + contents.shape);
    out.natural(contents.values.length);
  }

  #leaf(leaf: Leaf): void {
    const out = this.#out;
    const image = liveImageOf(leaf);
    out.byte(typeof image === 'number' ? Tag.Date : typeof image === 'string' ? Tag.Temporal : Tag.Binary);
    if (typeof image === 'number') return out.float(image);
    out.name(typeOfLeaf(leaf));
    if (typeof image === 'string') out.name(image);
    else out.blob(image);
  }
}
