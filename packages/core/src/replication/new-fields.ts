/* Decides which fields of a program's initial state are added to a state that an earlier program has stored. */

/** The keys that lead from a state to one of its fields, through records. */
export type FieldPath = readonly string[];

type Fields = Readonly<Record<string, unknown>>;
/** Returns true for an object whose keys are fields. Any other value, such as an array or a `Map`, is added only as a whole. */
type IsRecord = (value: unknown) => value is Fields;

/** Matches a word in any of the usual cases of identifiers, and not an id, a number or a date. */
const NAME = /^[_$]*(?:[\p{Lu}_]+|\p{Lu}?[\p{Ll}\p{Lo}_]+(?:\p{Lu}{1,4}[\p{Ll}_]{2,})*\p{Lu}{0,4})$/u;

export const isName = (key: string): boolean => NAME.test(key);

/** Returns the paths of all fields of `initial`, each before those within it. */
export const fieldPathsOf = (initial: Fields, isRecord: IsRecord, parent: FieldPath = []): FieldPath[] =>
  Object.entries(initial).flatMap(([key, value]) => {
    const path = [...parent, key];
    return isRecord(value) ? [path, ...fieldPathsOf(value, isRecord, path)] : [path];
  });

/** Returns the record that has or would have the field at `path`, or undefined if the state lacks that record. */
export const parentOf = (state: Fields, path: FieldPath, isRecord: IsRecord): Fields | undefined => {
  let record = state;
  for (const key of path.slice(0, -1)) {
    const value = Object.hasOwn(record, key) ? record[key] : undefined;
    if (!isRecord(value)) return undefined;
    record = value;
  }
  return record;
};

/**
 * Returns the outermost fields of `initial` that `state` must get. `known` are the fields that the state has had, so one that is missing
 * was deleted.
 *
 * A key that is not a name, such as a random id, may differ from start to start. It is left out if its record has or had another such
 * key that `initial` lacks, because it then takes the place of that one.
 */
export const newFieldPaths = (
  initial: Fields,
  state: Fields,
  known: readonly FieldPath[],
  isRecord: IsRecord,
  parent: FieldPath = [],
  found: FieldPath[] = [],
): FieldPath[] => {
  let knownKeys: Set<string> | undefined;
  let hasVaryingKeys: boolean | undefined;
  for (const key of Object.keys(initial)) {
    if (Object.hasOwn(state, key)) {
      const declared = initial[key];
      if (!isRecord(declared)) continue;
      const stored = state[key];
      if (isRecord(stored)) newFieldPaths(declared, stored, known, isRecord, [...parent, key], found);
      continue;
    }
    knownKeys ??= keysWithin(parent, known);
    if (knownKeys.has(key)) continue;
    const isVarying =
      !isName(key) &&
      (hasVaryingKeys ??= [...knownKeys, ...Object.keys(state)].some((other) => !Object.hasOwn(initial, other) && !isName(other)));
    if (!isVarying) found.push([...parent, key]);
  }
  return found;
};

const keysWithin = (parent: FieldPath, paths: readonly FieldPath[]): Set<string> =>
  new Set(
    paths
      .filter((path) => path.length === parent.length + 1 && parent.every((key, i) => path[i] === key))
      .flatMap((path) => path.slice(-1)),
  );
