import { RefusedError } from '@synod/core';
import type { RegisteredClass } from '../api/registered-class.js';
import { markPermanent } from '../encoding/permanent-error.js';
import { isPlainObject } from '../encoding/plain-object.js';
import {
  encodedFieldsOf,
  type FieldChanges,
  type Fields,
  formatState,
  joinChanges,
  NO_CHANGES,
  type StoredState,
  splitChanges,
  versionOf,
} from '../encoding/state-format.js';
import { decodeValue, type EncodedValue, encodeValue, isLossless, MAX_EXPANDED_BYTES, NO_HINT, UNSHARED } from '../encoding/values.js';

const hasKeys = (fields: Fields, expected: readonly string[]): boolean => {
  let count = 0;
  for (const key in fields) if (key !== expected[count++]) return false;
  return count === expected.length;
};

const migrate = ({ name, migrations }: RegisteredClass, stored: Fields, from: number): Fields => {
  let fields = stored;
  for (let version = from; version < migrations.length; version++) {
    const migrated = migrations[version]?.(fields as never);
    if (!isPlainObject(migrated))
      throw markPermanent(
        new RefusedError('NOT_PLAIN_DATA', `migrations[${version}] of ${name} did not return a plain object. Return the new state`),
      );
    fields = migrated;
  }
  return fields;
};

/** An actor's state as one version of its class sees it: migrated, completed with defaults, and without the fields of other versions. */
export class LoadedState {
  /** The visible fields. They share no object with any other state. */
  readonly state: Fields;
  /** The encoding of `state`, from before a turn changed it. */
  readonly encoded: EncodedValue;
  /** Identifies the migrations and defaults that contributed to `state`. Undefined if all of it was stored. */
  readonly derivation: string | undefined;
  readonly #version: number;
  readonly #declared: readonly string[];
  /** The stored fields that belong to other versions of the class. They are written back unchanged. */
  readonly #hidden: Fields | undefined;
  readonly #changes: FieldChanges = NO_CHANGES;
  /** A migration may grow a state far beyond its limit. It must still load, so that a method can read or shrink it. */
  readonly #maxWorkBytes: number | undefined;

  /** If `initial` may lack declared fields, pass false for `hidesUndeclared`. */
  constructor(actorClass: RegisteredClass, stored: StoredState | undefined, initial: Fields, hidesUndeclared = true) {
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
    if (version === this.#version && hasKeys(this.state, this.#declared)) return;

    this.#maxWorkBytes = MAX_EXPANDED_BYTES;
    const { fields: storedFields, changes } = splitChanges(this.state);
    const storedNames = new Set(Object.keys(storedFields));
    const fields = migrate(actorClass, storedFields, version);
    const created = Object.keys(fields).filter((field) => !storedNames.has(field) && !Object.hasOwn(initial, field));
    this.#changes = { added: [...changes.added, ...created], removed: changes.removed };

    const added = new Set(this.#changes.added);
    const isVisible = (field: string): boolean => !hidesUndeclared || Object.hasOwn(initial, field) || added.has(field);
    const entries = Object.entries(fields);
    const hidden = entries.filter(([field]) => !isVisible(field));
    const defaults = Object.entries(initial).filter(([field]) => !Object.hasOwn(fields, field) && !changes.removed.includes(field));
    this.#hidden = hidden.length > 0 ? Object.fromEntries(hidden) : undefined;
    this.encoded = this.encode(Object.fromEntries([...defaults, ...entries.filter(([field]) => isVisible(field))]), UNSHARED);
    this.state = decodeValue(this.encoded) as Fields;
    if (version < this.#version || defaults.length > 0) this.derivation = `version ${version} with ${defaults.length} defaults`;
  }

  /** Encodes a state with its declared fields first, so that their order does not count as a change. `changes` covers what was done to the loaded state. */
  encode(state: Fields, changes = NO_HINT): EncodedValue {
    const hint = isLossless(this.encoded) ? NO_HINT : changes;
    if (hasKeys(state, this.#declared)) return encodeValue('state', state, undefined, hint, this.#maxWorkBytes);
    const names = [...this.#declared.filter((field) => Object.hasOwn(state, field)), ...Object.keys(state)];
    return encodeValue('state', Object.fromEntries(names.map((field) => [field, state[field]])), undefined, hint, this.#maxWorkBytes);
  }

  /** Returns the stored form of the state that a turn has left. `encoded` is the result of `encode(state)`. */
  toStored(state: Fields, encoded: EncodedValue, maxBytes: number): StoredState {
    if (this.#changes === NO_CHANGES && hasKeys(state, this.#declared)) return formatState(this.#version, encoded, maxBytes);
    // Earlier changes stay recorded even if this class would not need them, because other versions declare other fields.
    const [declared, wasAdded] = [new Set(this.#declared), new Set(this.#changes.added)];
    const added = Object.keys(state).filter((field) => !declared.has(field) || wasAdded.has(field));
    const isAbsent = (field: string): boolean => !Object.hasOwn(state, field) && !Object.hasOwn(this.#hidden ?? {}, field);
    const removed = [...new Set([...declared, ...this.#changes.removed])].filter(isAbsent);
    return formatState(this.#version, joinChanges(encoded, this.#hidden, { added, removed }), maxBytes);
  }
}
