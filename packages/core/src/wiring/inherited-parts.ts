import type { ContainerModule } from 'inversify';
import { sharedByCopies } from '../duplicate-package-support.js';
import { ConfigurationError } from '../errors.js';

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

/** Identifies the earlier part that a part replaces: one of its kind, or else the part itself. */
const keyOf = (part: ContainerModule): unknown => KINDS.get(part)?.name ?? part;

const keysIn = (part: ContainerModule): readonly unknown[] => [keyOf(part), ...(KINDS.get(part)?.parts ?? []).flatMap(keysIn)];

/**
 * Returns the parts of a version: the `earlier` ones that its `own` do not replace, and then its own. Throws `ConfigurationError`
 * (`BAD_VERSION`) if a new custom module may or may not replace an earlier one, unless the version has asked to inherit (`isExplicit`).
 */
export const withInheritedParts = (
  earlier: readonly ContainerModule[],
  own: readonly ContainerModule[],
  isExplicit = false,
): readonly ContainerModule[] => {
  const [earlierKeys, replaced] = [earlier.flatMap(keysIn), own.flatMap(keysIn)];
  const hasOtherModule = (parts: readonly ContainerModule[], keys: readonly unknown[]): boolean =>
    parts.some((part) => keyOf(part) === part && !keys.includes(part));
  if (!isExplicit && hasOtherModule(own, earlierKeys) && hasOtherModule(earlier, replaced))
    throw new ConfigurationError(
      'BAD_VERSION',
      'replicated({ … }): this version and "before" have different custom modules. Set inheritParts: true to load both, or set it to false and pass every part that this version needs',
    );
  const inherit = (part: ContainerModule): readonly ContainerModule[] => {
    const kind = KINDS.get(part);
    return replaced.includes(keyOf(part)) ? [] : [kind?.inherited?.((kind.parts ?? []).flatMap(inherit)) ?? part];
  };
  return [...earlier.flatMap(inherit), ...own];
};
