import type { World } from '@synod/core/simulation';

/** Who the members are, as far as the node knows that has heard most of it; and whether no node has a change under way. */
export const membersOf = (world: World): { readonly members: readonly string[]; readonly isSettled: boolean } => {
  let newest = -1;
  let members = world.members;
  let isSettled = true;
  for (const { node } of world.hosts.values())
    for (const { members: known, membersVersion = 0, change } of Object.values(node?.status().groups ?? {})) {
      if (change !== undefined) isSettled = false;
      if (known === undefined || membersVersion <= newest) continue;
      newest = membersVersion;
      members = known;
    }
  return { members, isSettled };
};
