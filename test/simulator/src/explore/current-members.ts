import type { World } from '@synod/core/simulation';

/** Returns the members according to the most up-to-date node, and whether no node has a change in progress. */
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
