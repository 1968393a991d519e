import type { View } from './cluster/view.js';
import { calledWrongly } from './problem.js';
import { listed } from './words.js';

/** Returns the groups that --group names, or all groups by default. Throws `Problem` for an unknown group. */
export const groupsIn = ({ groups }: View, names: readonly string[] | undefined): View['groups'] => {
  const unknown = names?.find((name) => !groups.some((group) => group.name === name));
  if (unknown === undefined) return groups.filter(({ name }) => names?.includes(name) ?? true);
  throw calledWrongly(
    `--group: there is no group ${JSON.stringify(unknown)}; there are ${listed(
      groups.map(({ name }) => name),
      20,
    )}`,
  );
};
