import { isPlainObject } from '../encoding/plain-object.js';
import type { Fields } from '../encoding/state-format.js';
import { collectParts, hasChanged, type StatePart } from './initial-state-snapshot.js';
import { isBuiltIn } from './read-only-objects.js';

/** An object with methods counts as a service. */
const isData = (value: unknown): value is object =>
  isPlainObject(value)
    ? Object.values(value).every((item) => typeof item !== 'function')
    : typeof value === 'object' && value !== null && (Array.isArray(value) || ArrayBuffer.isView(value) || isBuiltIn(value));

/** Returns the fields beside `state` whose data each instance creates for itself. Data that instances share outlives a turn. */
export const ownDataFieldsOf = (instance: Fields, createAnother: () => Fields): string[] => {
  const names = Object.keys(instance).filter((name) => name !== 'state' && isData(instance[name]));
  const other = names.length > 0 ? createAnother() : {};
  return names.filter((name) => other[name] !== instance[name]);
};

const partsOf = (instance: Fields, dataFields: readonly string[]): StatePart[] =>
  dataFields.flatMap((name) => (isData(instance[name]) ? collectParts(instance[name], name, [], new Set()) : []));

/** The public fields of an instance beside `state`, as its constructor left them. The next turn would not see a change to them. */
export class InstanceFields {
  readonly #before: Fields;
  readonly #parts: readonly StatePart[] | undefined;

  /** `dataFields` is the result of `ownDataFieldsOf`. */
  constructor(
    private readonly instance: Fields,
    private readonly dataFields: readonly string[],
  ) {
    this.#before = { ...instance };
    if (dataFields.length > 0) this.#parts = partsOf(instance, dataFields);
  }

  /** Returns the name of a field that has another value now. */
  findAssigned(): string | undefined {
    const { instance } = this;
    for (const name of Object.keys(instance)) if (name !== 'state' && !Object.is(instance[name], this.#before[name])) return name;
    return undefined;
  }

  /** Returns the changed objects within the fields, except those that another instance has too. */
  findModified(createAnother: () => Fields): readonly StatePart[] | undefined {
    const changed = this.#parts?.filter(hasChanged);
    if (!changed?.length) return undefined;
    const shared = new Set(partsOf(createAnother(), this.dataFields).map(({ object }) => object));
    return changed.filter(({ object }) => !shared.has(object));
  }
}
