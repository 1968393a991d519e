import type { ClusterView, GroupView } from './cluster-view.js';

/** The log format that switches by itself. The command does not load the core, which defines it. */
export const PREVIOUS_FORMAT = 11;

/** Returns the log format of a group, or 0 if its protocol has none. */
export const formatOf = ({ reports }: GroupView): number => Math.max(0, ...[...reports.values()].map(({ format }) => format ?? 0));

/** Returns the nodes that keep a group in its format whatever the operator asks for. */
export const formatBlockersOf = (
  { nodes }: ClusterView,
  groups: readonly GroupView[],
): { readonly withOldRelease: readonly string[]; readonly withFormatOption: readonly string[] } => {
  const namesOf = (isBlocking: (node: ClusterView['nodes'][number], group: GroupView) => boolean): readonly string[] =>
    nodes.filter((node) => groups.some((group) => isBlocking(node, group))).map(({ name }) => name);
  return {
    withOldRelease: namesOf(({ name, status }, group) => group.reports.get(name)?.format === PREVIOUS_FORMAT && !status?.formatSwitch),
    withFormatOption: namesOf(({ name }, group) => group.reports.get(name)?.['synod:formatSwitch'] === 'held'),
  };
};
