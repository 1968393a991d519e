import type { ContainerModule } from 'inversify';
import { sharedByCopies } from '../duplicate-package-support.js';

/** Describes a part that a later version of a value inherits, unless it has a part of the same kind. */
interface PartKind {
  /** Such as `quorums`, the name of a strategy, or that of a plug-in without its version. */
  readonly name: string;
  /** The parts that a plug-in contains. */
  readonly parts?: readonly ContainerModule[];
  /** Returns the part for the later version, if that differs. `parts` are the contained parts that remain. */
  inherited?(parts: readonly ContainerModule[]): ContainerModule;
}

const KINDS = sharedByCopies<PartKind>('part-kinds');

export const withKind = <Part extends ContainerModule>(kind: PartKind, part: Part): Part => {
  KINDS.set(part, kind);
  return part;
};

const kindNamesIn = (part: ContainerModule): readonly string[] => {
  const kind = KINDS.get(part);
  return kind === undefined ? [] : [kind.name, ...(kind.parts ?? []).flatMap(kindNamesIn)];
};

/**
 * Returns the parts of a version: the `earlier` ones that its `own` do not replace, and then its own. Parts of no known kind, such as
 * decorators, count as one kind, because a version that repeats one must not get it twice.
 */
export const withInheritedParts = (earlier: readonly ContainerModule[], own: readonly ContainerModule[]): readonly ContainerModule[] => {
  const replaced = new Set(own.flatMap(kindNamesIn));
  const inherit = (part: ContainerModule): readonly ContainerModule[] => {
    const kind = KINDS.get(part);
    if (kind !== undefined && replaced.has(kind.name)) return [];
    return [kind?.inherited?.((kind.parts ?? []).flatMap(inherit)) ?? part];
  };
  const hasKind = (part: ContainerModule): boolean => KINDS.get(part) !== undefined;
  return [...(own.every(hasKind) ? earlier : earlier.filter(hasKind)).flatMap(inherit), ...own];
};
