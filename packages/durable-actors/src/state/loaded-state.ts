import { RefusedError } from '@synod/core';
import { type FieldPath, newFieldPaths, parentOf, problemOf } from '@synod/core/internal';
import type { RegisteredClass } from '../api/registered-class.js';
import type { ClassRecord } from '../encoding/class-record.js';
import { markPermanent } from '../encoding/permanent-error.js';
import { isPlainObject } from '../encoding/plain-object.js';
import {
  encodedFieldsOf,
  type Fields,
  formatState,
  isComplete,
  joinChanges,
  type StoredState,
  splitChanges,
  versionOf,
} from '../encoding/state-format.js';
import { decodeValue, type EncodedValue, encodeValue, isLossless, MAX_EXPANDED_BYTES, NO_HINT, UNSHARED } from '../encoding/values.js';
import { setOwn } from '../encoding/views.js';

const hasKeys = (fields: Fields, expected: readonly string[]): boolean => {
  let count = 0;
  for (const key in fields) if (key !== expected[count++]) return false;
  return count === expected.length;
};

const migrate = ({ name, migrations, migrationNames }: RegisteredClass, stored: Fields, from: number): Fields => {
  let fields = stored;
  for (let version = from; version < migrations.length; version++) {
    const migrated = migrations[version]?.(fields as never);
    if (!isPlainObject(migrated))
      throw markPermanent(
        new RefusedError(
          'NOT_PLAIN_DATA',
          `migration ${version + 1} of ${name} (${migrationNames[version]}) did not return a plain object. Return the new state`,
        ),
      );
    fields = migrated;
  }
  return fields;
};

const isTopLevel = (path: FieldPath): boolean => path.length === 1;

const hasField = (state: Fields, path: FieldPath): boolean =>
  Object.hasOwn(parentOf(state, path, isPlainObject) ?? {}, path.at(-1) as string);

/** Returns a copy of `fields` with the field of `initial` at `path`. A migration may have returned objects that it shares or has frozen. */
const withDefault = (fields: Fields, initial: Fields, [key = '', ...rest]: FieldPath): Fields => {
  const copy = { ...fields };
  setOwn(copy, key, rest.length === 0 ? initial[key] : withDefault(fields[key] as Fields, initial[key] as Fields, rest));
  return copy;
};

/** An actor's state as one version of its class sees it: migrated, and completed with the new fields of its initial state. */
export class LoadedState {
  /** It shares no object with any other state. */
  readonly state: Fields;
  /** The encoding of `state`, from before a turn changed it. */
  readonly encoded: EncodedValue;
  /** Identifies the migrations and defaults that contributed to `state`. Undefined if all of it was stored. */
  readonly derivation: string | undefined;
  readonly #version: number;
  readonly #declared: readonly string[];
  readonly #removed: readonly FieldPath[] = [];
  /** A migration may grow a state far beyond its limit. It must still load, so that a method can read or shrink it. */
  readonly #maxWorkBytes: number | undefined;

  /** `record` is undefined before log format 12. */
  constructor(
    actorClass: RegisteredClass,
    private readonly record: ClassRecord | undefined,
    stored: StoredState | undefined,
    private readonly initial: Fields,
  ) {
    this.#version = actorClass.migrations.length;
    this.#declared = Object.keys(initial);
    if (stored === undefined) {
      this.encoded = encodeValue('state', { ...initial }, undefined, UNSHARED);
      this.state = decodeValue(this.encoded) as Fields;
      this.derivation = 'initial';
      return;
    }
    const version = versionOf(stored);
    this.encoded = encodedFieldsOf(stored);
    this.state = decodeValue(this.encoded) as Fields;
    const { fields: storedFields, removed } = splitChanges(this.state);
    this.#removed = removed;
    const fields = migrate(actorClass, storedFields, version);
    const known = isComplete(stored) || record === undefined ? removed : [...removed, ...record.firstFields];
    let defaults = newFieldPaths(initial, fields, known, isPlainObject);
    // Nothing shows whether a turn has deleted a nested field.
    if (!isComplete(stored) && record === undefined) defaults = defaults.filter(isTopLevel);
    if (version === this.#version && defaults.length === 0 && hasKeys(this.state, this.#declared)) return;

    this.#maxWorkBytes = MAX_EXPANDED_BYTES;
    this.encoded = this.encode(
      defaults.reduce((state, path) => withDefault(state, initial, path), fields),
      UNSHARED,
    );
    this.state = decodeValue(this.encoded) as Fields;
    if (version < this.#version || defaults.length > 0) this.derivation = `version ${version} with ${defaults.length} defaults`;
  }

  /** Encodes a state with its declared fields first, so that their order does not count as a change. `changes` covers what was done to the loaded state. */
  encode(state: Fields, changes = NO_HINT): EncodedValue {
    const hint = isLossless(this.encoded) ? NO_HINT : changes;
    // A copy would lack the property that the encoder must refuse.
    if (hasKeys(state, this.#declared) || problemOf(state) !== undefined)
      return encodeValue('state', state, undefined, hint, this.#maxWorkBytes);
    const names = [...this.#declared.filter((field) => Object.hasOwn(state, field)), ...Object.keys(state)];
    return encodeValue('state', Object.fromEntries(names.map((field) => [field, state[field]])), undefined, hint, this.#maxWorkBytes);
  }

  /** Returns the stored form of the state that a turn has left. `encoded` is the result of `encode(state)`. */
  toStored(state: Fields, encoded: EncodedValue, maxBytes: number): StoredState {
    // Earlier deletions stay recorded even if this class would not need them, because other versions declare other fields.
    const earlier = this.#removed.filter((path) => !hasField(state, path));
    const removed = [...earlier, ...newFieldPaths(this.initial, state, earlier, isPlainObject)];
    if (this.record !== undefined) return formatState(this.#version, 'complete', joinChanges(state, encoded, [], removed), maxBytes);
    const added = Object.keys(state).filter((field) => !Object.hasOwn(this.initial, field));
    return formatState(this.#version, 'legacy', joinChanges(state, encoded, added, removed.filter(isTopLevel)), maxBytes);
  }
}
