import { formatList } from '../text/format.js';
import { type CliError, usageError } from '../view/cli-error.js';
import type { ClusterView, NodeView } from '../view/cluster-view.js';

/** Returns the groups that --group names, or all groups by default. Throws `CliError` for an unknown group. */
export const groupsIn = ({ groups }: ClusterView, names: readonly string[] | undefined): ClusterView['groups'] => {
  const unknown = names?.find((name) => !groups.some((group) => group.name === name));
  if (unknown === undefined) return groups.filter(({ name }) => names?.includes(name) ?? true);
  throw unknownName('--group', 'group', unknown, groups);
};

/** Returns the node that an option names. Throws `CliError` for an unknown node. */
export const nodeIn = ({ nodes }: ClusterView, option: string, name: string): NodeView => {
  const node = nodes.find((each) => each.name === name);
  if (node === undefined) throw unknownName(option, 'node', name, nodes);
  return node;
};

const unknownName = (option: string, noun: string, name: string, known: readonly { readonly name: string }[]): CliError => {
  const names = known.map((each) => each.name);
  return usageError(`${option}: there is no ${noun} ${JSON.stringify(name)}; the ${noun}s are ${formatList(names, 20)}`);
};
