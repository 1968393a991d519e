import { formatList } from '../text/format.js';
import { usageError } from '../view/cli-error.js';
import type { ClusterView } from '../view/cluster-view.js';

/** Returns the groups that --group names, or all groups by default. Throws `CliError` for an unknown group. */
export const groupsIn = ({ groups }: ClusterView, names: readonly string[] | undefined): ClusterView['groups'] => {
  const unknown = names?.find((name) => !groups.some((group) => group.name === name));
  if (unknown === undefined) return groups.filter(({ name }) => names?.includes(name) ?? true);
  throw usageError(
    `--group: there is no group ${JSON.stringify(unknown)}; the groups are ${formatList(
      groups.map(({ name }) => name),
      20,
    )}`,
  );
};
