import { isForeign, isObject, OwnedObject } from './owned-object.js';
import { Step } from './write-format.js';

/** The kind of the event that introduces an object which a command has created. */
export const CREATED = -1;

/**
 * The offsets of the fields of an event in `WriteRecorder.events`. An object is identified by the position of the event that has introduced
 * it. The array is flat, because a scan adds an event for each object.
 */
export const Field = {
  /** A `Step`, or `CREATED`. */
  Kind: 0,
  /** The position of the step's subject. */
  Subject: 1,
  /** The first operand. */
  Key: 2,
  /** The second operand, or the object that the event introduces. */
  Value: 3,
  /** Belongs to the encoder. */
  Number: 4,
} as const;
export const EVENT_FIELDS = 5;

/** Min number of keys that are introduced together. */
const MIN_LISTED_KEYS = 4;

/** Replaces the position of a write of an outside object if there are several. */
const REPEATED = -1;

/** The keys of a `Map` or `Set`, without the outside objects among them. */
interface KeyedCollection {
  readonly raw: object;
  ownedKeys(): Iterable<unknown>;
}

export const keptPartError = (): TypeError =>
  new TypeError(
    'a command changed or stored a part of a replicated value that was kept from an earlier call. Look the part up in the value that the command receives',
  );

/**
 * Records the writes of one batch in order, together with the step by which its commands have first reached each object. Such steps are the
 * only names that objects have on other replicas. Each write must be reported before it happens, because it may be refused.
 */
export class WriteRecorder {
  readonly events: unknown[] = [];
  /** True while code of the user runs although its command has returned, such as a getter. */
  refusesWrites = false;
  #savepoint = 0;
  /** For each outside object that the running command has stored, the position of that write. Its copy takes its place there. */
  #outside: Map<unknown, number> | undefined;
  /** The number of keys that were last introduced together, by collection. */
  #listedKeys: Map<KeyedCollection, number> | undefined;

  constructor(root: unknown) {
    if (isObject(root)) this.#introduce(Step.Child, 0, undefined, root);
    else this.#add(Step.Child, 0, undefined, undefined);
    this.savepoint();
  }

  savepoint(): void {
    this.#savepoint = this.events.length;
  }

  rollbackToSavepoint(): void {
    this.events.length = this.#savepoint;
    this.#listedKeys = undefined;
  }

  endCommand(): void {
    this.#outside = undefined;
    this.refusesWrites = false;
  }

  /** Returns the position of the event that has introduced an object, or -1. */
  positionOf(raw: object): number {
    const { events } = this;
    const at = OwnedObject.markOf(raw);
    return at >= 0 && at < events.length && events[at + Field.Value] === raw && (events[at] as number) <= Step.Key ? at : -1;
  }

  /** Returns true if the write at position `at` can refer to `value`. An existing object has no name before the step that reaches it. */
  canStoreAt(at: number, value: unknown): boolean {
    const position = isObject(value) ? this.positionOf(value) : -1;
    return position < at || this.events[position] === CREATED;
  }

  /** Returns true for an object of a replicated value that this batch has not reached. */
  isKept(value: unknown): boolean {
    return isObject(value) && OwnedObject.has(value) && this.positionOf(value) < 0;
  }

  /** Records that `parent` holds the object `raw` of the value under `key`. */
  reach(parent: object, key: unknown, raw: object): void {
    if (this.positionOf(raw) >= 0) return;
    const subject = this.positionOf(parent);
    if (subject >= 0 && !(isObject(key) && this.positionOf(key) < 0)) this.#introduce(Step.Child, subject, key, raw);
  }

  /**
   * Records that `raw` is a key of `collection`. Only its position names it, so all keys before it are introduced too. Each further list is
   * twice as long, so that an iteration takes linear time.
   */
  reachKey(collection: KeyedCollection, raw: object): void {
    const subject = this.positionOf(collection.raw);
    if (subject < 0) return;
    const listedKeys = (this.#listedKeys ??= new Map());
    const minCount = Math.max(MIN_LISTED_KEYS, 2 * (listedKeys.get(collection) ?? 0));
    const list = this.#add(Step.Keys, subject, undefined, undefined);
    let count = 0;
    for (const key of collection.ownedKeys()) {
      if (this.isKept(key)) this.#introduce(Step.Key, list, count, key as object);
      if (++count >= minCount && !this.isKept(raw)) break;
    }
    listedKeys.set(collection, count);
  }

  created(raw: object): void {
    this.#introduce(CREATED, 0, undefined, raw);
  }

  /** Throws a `TypeError` unless the running command may store `value`. */
  checkStored(value: unknown): void {
    if (this.isKept(value)) throw keptPartError();
  }

  /** Records a write to `raw`. Throws a `TypeError` if it is refused. */
  write(step: Step, raw: object, key?: unknown, value?: unknown): void {
    if (this.refusesWrites) throw new TypeError('a getter changed the replicated value. Make the change in the command');
    const subject = this.positionOf(raw);
    if (subject < 0 || this.isKept(key) || this.isKept(value)) throw keptPartError();
    // A new object is encoded with its final contents. An outside key is written again once it has been copied.
    if (this.events[subject] === CREATED || isForeign(key)) return;
    if (step === Step.Set && this.#replacesLastNumber(subject, key, value)) return;
    const at = this.#add(step, subject, key, value);
    if (step === Step.Set && isForeign(value)) (this.#outside ??= new Map()).set(value, this.#outside.has(value) ? REPEATED : at);
  }

  /** Updates the running command's last event if it has set this key to another number, so that a loop over a counter takes no memory. */
  #replacesLastNumber(subject: number, key: unknown, value: unknown): boolean {
    const { events } = this;
    const at = events.length - EVENT_FIELDS;
    if (typeof value !== 'number' || at < this.#savepoint || typeof events[at + Field.Value] !== 'number') return false;
    if (events[at] !== Step.Set || events[at + Field.Subject] !== subject || events[at + Field.Key] !== key) return false;
    events[at + Field.Value] = value;
    return true;
  }

  /** Records that `copy` has replaced an outside object, which `raw` held under `key`. */
  adopted(raw: object, key: unknown, outside: unknown, copy: unknown): void {
    const { events } = this;
    const at = this.#outside?.get(outside) ?? REPEATED;
    const isOnlyWrite = at !== REPEATED && events[at + Field.Subject] === this.positionOf(raw) && !isForeign(key);
    if (isOnlyWrite && this.canStoreAt(at, copy)) events[at + Field.Value] = copy;
    else this.write(Step.Set, raw, key, copy);
  }

  replaceRoot(root: unknown): void {
    this.#add(Step.Root, 0, undefined, root);
  }

  #introduce(kind: number, subject: number, key: unknown, raw: object): void {
    OwnedObject.setMark(raw, this.#add(kind, subject, key, raw));
  }

  #add(kind: number, subject: number, key: unknown, value: unknown): number {
    return this.events.push(kind, subject, key, value, undefined) - EVENT_FIELDS;
  }
}
