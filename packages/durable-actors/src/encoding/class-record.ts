import { digestText, type FieldPath } from '@synod/core/internal';

/** The store's record of a class of actors. */
export interface ClassRecord {
  readonly name: string;
  /** The names of the migrations of all programs so far, oldest first. */
  readonly migrations: readonly string[];
  /** The nested fields of the initial state when the class was first recorded. A state from before then that lacks one has deleted it. */
  readonly firstFields: readonly FieldPath[];
}

const UNNAMED_MARK = '#';

/** Identifies a migration without a name by its source. */
export const nameForSource = (source: string): string => UNNAMED_MARK + digestText(source).toString(36);

const isUnnamed = (name: string): boolean => name.startsWith(UNNAMED_MARK);

/**
 * Returns the first position at which neither list of migrations is a prefix of the other, or -1. The source of an unnamed migration
 * changes with the compiler, so it conflicts only if it has moved.
 */
export const findConflict = (recorded: readonly string[], declared: readonly string[]): number =>
  declared.findIndex((name, i) => {
    const other = recorded[i];
    if (other === undefined || other === name) return false;
    return !(isUnnamed(name) || isUnnamed(other)) || declared.includes(other) || recorded.includes(name);
  });

/** Returns the record of a class after a program has declared it. That is `recorded` itself if the program conflicts, or adds nothing. */
export const withDeclaration = (recorded: ClassRecord | undefined, declared: ClassRecord): ClassRecord => {
  if (recorded === undefined) return declared;
  if (findConflict(recorded.migrations, declared.migrations) >= 0) return recorded;
  const migrations = [...recorded.migrations];
  for (const [i, name] of declared.migrations.entries()) if (isUnnamed(migrations[i] ?? UNNAMED_MARK)) migrations[i] = name;
  return migrations.every((name, i) => name === recorded.migrations[i]) ? recorded : { ...recorded, migrations };
};
