import { finishRecordHash, hash, hashField, lastFingerprint, lastHash, limitHashCache } from './state-helpers.js';

/** An object or array of the original state that is not frozen, and so may be changed by a step. */
interface Container {
  readonly isArray: boolean;
  /** For a sparse array, this has the same holes. */
  readonly fields: readonly Field[];
  /** The hash of the original. */
  readonly high: number;
  readonly low: number;
  /** The corresponding object or array in the working copy. */
  copy: Record<string | number, unknown>;
  /** True if the last comparison found a change that assigning the fields cannot undo. */
  mustBeReplaced: boolean;
}

/** A field or element of a container in the original state. */
interface Field {
  readonly name: string | number;
  readonly value: unknown;
  /** Set if the value is a container itself. */
  readonly container: Container | undefined;
  /** The contribution of a record's field to the hash of the original. */
  readonly high: number;
  readonly low: number;
  /** The result of the last comparison. */
  isChanged: boolean;
}

/**
 * A copy of a state on which the model checker tries one step after another. A step changes a few fields, and usually leads to a known
 * state. Hashing and restoring only these fields costs much less than copying and hashing the whole state for each step.
 */
export class WorkingCopy<State> {
  /** Describes the original state. */
  readonly #root: Field;
  state: State;

  constructor(original: State) {
    limitHashCache();
    this.#root = fieldOf(0, original);
    this.state = copyOfField(this.#root) as State;
  }

  /** Returns the same number as `fingerprint(this.state)`. */
  fingerprint(): number {
    if (!compareField(this.#root, this.state) && this.#root.container === undefined) hash(this.state, false);
    return lastFingerprint();
  }

  /** Undoes the changes that the last call of `fingerprint` found. The caller must not have kept any part of `state`. */
  undo(): void {
    if (this.#root.container !== undefined && this.#root.isChanged) this.state = restore(this.#root.container) as State;
  }

  /** Starts again with a new copy of the original, so that the caller can keep the current `state`. */
  renew(): void {
    this.state = copyOfField(this.#root) as State;
  }
}

/** Describes a value of the original state, and leaves its hash in `lastHash`, combined with its name if it is the field of a record. */
const fieldOf = (name: string | number, value: unknown): Field => {
  const container = typeof value === 'object' && value !== null && !Object.isFrozen(value) ? containerOf(value) : undefined;
  if (container === undefined) hash(value, true);
  if (typeof name === 'string') hashField(name);
  return { name, value, container, high: lastHash.high, low: lastHash.low, isChanged: false };
};

const NO_COPY = Object.freeze({});

/** Describes a container of the original state, and leaves its hash in `lastHash`. */
const containerOf = (original: object): Container => {
  const isArray = Array.isArray(original);
  const fields: Field[] = isArray ? original.map((value, i) => fieldOf(i, value)) : [];
  if (isArray) hash(original, false);
  else {
    let highSum = 0;
    let lowSum = 0;
    for (const name of Object.keys(original)) {
      const field = fieldOf(name, original[name as keyof object]);
      fields.push(field);
      if (field.value === undefined) continue;
      highSum = (highSum + field.high) | 0;
      lowSum = (lowSum + field.low) | 0;
    }
    finishRecordHash(highSum, lowSum);
  }
  return { isArray, fields, high: lastHash.high, low: lastHash.low, copy: NO_COPY, mustBeReplaced: false };
};

const copyOfField = ({ value, container }: Field): unknown => (container === undefined ? value : newCopy(container));

const newCopy = (container: Container): object => {
  if (container.isArray) container.copy = container.fields.map(copyOfField) as object as Container['copy'];
  else {
    const copy: Container['copy'] = {};
    for (const field of container.fields) copy[field.name] = copyOfField(field);
    container.copy = copy;
  }
  return container.copy;
};

/** Returns true if `value` differs from the field's original value. If it does, or is a container, its hash is left in `lastHash`. */
const compareField = (field: Field, value: unknown): boolean => {
  const { container } = field;
  // A container that a step has replaced may have been changed before that.
  const isChangedInside = container !== undefined && (container.isArray ? compareArray(container) : compareRecord(container));
  const isReplaced = value !== (container === undefined ? field.value : container.copy);
  if (isReplaced) hash(value, false);
  field.isChanged = isReplaced || isChangedInside;
  return field.isChanged;
};

const compareArray = (container: Container): boolean => {
  const { fields, copy } = container;
  let isChanged = copy.length !== fields.length || Object.isFrozen(copy);
  for (let i = 0; i < fields.length && !isChanged; i++) {
    const field = fields[i];
    isChanged = field === undefined ? i in copy : !(i in copy) || compareField(field, copy[i]);
  }
  container.mustBeReplaced = isChanged;
  if (isChanged) hash(copy, false);
  else {
    lastHash.high = container.high;
    lastHash.low = container.low;
  }
  return isChanged;
};

const compareRecord = (container: Container): boolean => {
  const { fields, copy } = container;
  let matched = 0;
  let hasOtherFields = false;
  let isChanged = false;
  let highSum = 0;
  let lowSum = 0;
  for (const name of Object.keys(copy)) {
    const value = copy[name];
    const field = fields[matched];
    if (field?.name !== name) {
      hasOtherFields = true;
      hash(value, false);
      hashField(name);
    } else if (compareField(fields[matched++] as Field, value)) {
      isChanged = true;
      hashField(name);
    } else {
      lastHash.high = field.high;
      lastHash.low = field.low;
    }
    if (value === undefined) continue;
    highSum = (highSum + lastHash.high) | 0;
    lowSum = (lowSum + lastHash.low) | 0;
  }
  finishRecordHash(highSum, lowSum);
  container.mustBeReplaced = hasOtherFields || matched < fields.length || Object.isFrozen(copy);
  return isChanged || container.mustBeReplaced;
};

/** Returns the container's copy, which equals the original again. */
const restore = (container: Container): object => {
  if (container.mustBeReplaced) return newCopy(container);
  for (const field of container.fields)
    if (field?.isChanged) container.copy[field.name] = field.container === undefined ? field.value : restore(field.container);
  return container.copy;
};
