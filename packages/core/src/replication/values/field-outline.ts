import { type FieldPath, isName } from '../new-fields.js';
import { classify, Shape } from './container-contents.js';
import { isObject } from './owned-object.js';
import { MAX_NESTING_DEPTH } from './plain-copy.js';

type Fields = Readonly<Record<string, unknown>>;

/** The keys of a record and of the records within it, without their data. `null` ends a cycle. This encoding is persisted. */
export interface FieldOutline {
  readonly [key: string]: FieldOutline | null;
}

export const isRecord = (value: unknown): value is Record<string, unknown> =>
  isObject(value) && (classify(value) === Shape.Record || classify(value) === Shape.Dictionary);

const own = <Part>(record: Readonly<Record<string, Part>>, key: string): Part | undefined =>
  Object.hasOwn(record, key) ? record[key] : undefined;

/** Returns the outline of the keys that `includes` accepts. That of anything but a record is empty. */
export const outlineOf = (root: unknown, includes: (key: string) => boolean = () => true): FieldOutline => {
  const outlines = new Map<object, FieldOutline | null>();
  const visit = (value: unknown, depth: number): FieldOutline | null => {
    if (!isRecord(value)) return {};
    if (outlines.has(value) || depth > MAX_NESTING_DEPTH) return outlines.get(value) ?? null;
    outlines.set(value, null);
    const keys = Object.keys(value).filter(includes);
    const outline = Object.fromEntries(keys.map((key) => [key, visit(value[key], depth + 1)]));
    outlines.set(value, outline);
    return outline;
  };
  return visit(root, 0) as FieldOutline;
};

/** Returns the union of two outlines, and changes neither. */
export const mergeOutlines = (known: FieldOutline, added: FieldOutline): FieldOutline => {
  const merged = Object.entries(added).map(([key, inner]) => {
    const before = own(known, key);
    return [key, before === undefined ? inner : before && inner ? mergeOutlines(before, inner) : before];
  });
  return { ...known, ...Object.fromEntries(merged) };
};

/**
 * Returns the outline of the fields that a migration has created, at the top level and within the records of `known`. Keys that are not
 * names are left out, because they are data of any size.
 */
export const createdOutlineOf = (after: unknown, before: unknown, known: FieldOutline): FieldOutline => {
  if (!isRecord(after)) return {};
  const earlier = isRecord(before) ? before : {};
  const created = Object.keys(after).flatMap((key) => {
    const inner = own(known, key);
    if (inner) return [[key, createdOutlineOf(after[key], own(earlier, key), inner)]];
    return isName(key) && !Object.hasOwn(earlier, key) ? [[key, outlineOf(after[key], isName)]] : [];
  });
  return Object.fromEntries(created);
};

/**
 * Returns the fields at `paths`, within the records that lead to them. With `withSiblings`, a key that is not a name is accompanied by the
 * other such keys of its record, without their data, because `newFieldPaths` needs them.
 */
export const pickFields = (fields: Fields, paths: readonly FieldPath[], withSiblings = false, depth = 0): Fields => {
  const byKey = Map.groupBy(paths, (path) => path[depth] as string);
  const needsSiblings = withSiblings && paths.some((path) => path.length === depth + 1 && !isName(path[depth] as string));
  const siblings = needsSiblings ? Object.keys(fields).filter((key) => !isName(key) && !byKey.has(key)) : [];
  const picked = Array.from(byKey, ([key, within]) => [
    key,
    within[0]?.length === depth + 1 ? fields[key] : pickFields(fields[key] as Fields, within, withSiblings, depth + 1),
  ]);
  return Object.fromEntries([...picked, ...siblings.map((key) => [key, null])]);
};
