import { type FieldPath, newFieldPaths } from '../new-fields.js';
import { createdOutlineOf, type FieldOutline, isRecord, mergeOutlines, outlineOf, pickFields } from './field-outline.js';

type Fields = Readonly<Record<string, unknown>>;

/** The fields that an `initial` or a migration of a value has had. None of them is ever added again. */
export class RecordedFields {
  constructor(
    /** The top-level keys. */
    readonly names: ReadonlySet<string>,
    /** The newest version whose `initial` was recorded. That of an earlier version may have keys that were migrated. */
    readonly version: number,
    /**
     * The nested fields, from log format 12 on. A name that it lacks dates from an earlier format, in which a command may have deleted any
     * field within it. So the next `initial` with that name is only recorded.
     */
    readonly outline?: FieldOutline,
  ) {}

  /** Returns the outermost fields of `initial` that are new. */
  newPathsIn(initial: Fields): FieldPath[] {
    const known = { ...Object.fromEntries(Array.from(this.names, (name) => [name, null])), ...this.outline };
    return newFieldPaths(initial, known, [], isRecord);
  }

  /** Returns the names of the records of `initial` whose contents have yet to be recorded. */
  namesWithoutOutlineIn(initial: Fields): string[] {
    return Object.keys(initial).filter(
      (name) => this.names.has(name) && !Object.hasOwn(this.outline ?? {}, name) && isRecord(initial[name]),
    );
  }

  /** Records the fields of a declaration under the rules of log format 12. `missing` are those that `root` must get. */
  declare(initial: Fields, version: number, root: unknown): { readonly recorded: RecordedFields; readonly missing: readonly FieldPath[] } {
    const added = this.newPathsIn(initial);
    const paths = [...added, ...this.namesWithoutOutlineIn(initial).map((name) => [name])];
    if (paths.length === 0) return { recorded: this, missing: [] };
    const outline = mergeOutlines(this.outline ?? {}, outlineOf(pickFields(initial, paths)));
    const addedIds = new Set(added.map((path) => JSON.stringify(path)));
    const isAdded = (path: FieldPath): boolean => path.some((_, i) => addedIds.has(JSON.stringify(path.slice(0, i + 1))));
    return {
      recorded: new RecordedFields(new Set([...this.names, ...Object.keys(outline)]), version, outline),
      missing: isRecord(root) ? newFieldPaths(initial, root, [], isRecord).filter(isAdded) : [],
    };
  }

  /** Like `declare`, under the rules of log format 11, which knows only top-level fields. `names` are in the order of the declaration. */
  declareNames(names: readonly string[], version: number, root: unknown): ReturnType<RecordedFields['declare']> {
    const added = names.filter((name) => !this.names.has(name));
    return {
      recorded: added.length === 0 ? this : new RecordedFields(new Set([...this.names, ...added]), version),
      missing: isRecord(root) ? added.filter((name) => !Object.hasOwn(root, name)).map((name) => [name]) : [],
    };
  }

  /** Adds the fields that a migration has created. */
  migrated(before: unknown, after: unknown): RecordedFields {
    const inherited = new Set(namesOf(before));
    const names = new Set([...this.names, ...namesOf(after).filter((name) => !inherited.has(name))]);
    const { version, outline } = this;
    return new RecordedFields(names, version, outline && mergeOutlines(outline, createdOutlineOf(after, before, outline)));
  }
}

export const namesOf = (root: unknown): string[] => (isRecord(root) ? Object.keys(root) : []);
