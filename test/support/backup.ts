import { backupCopy, type NamedGroups, type Node } from '@synod/core';

/** Takes a backup of a node, and keeps it in memory. */
export const backupOf = async (node: Node, ...groups: NamedGroups) => {
  const chunks: Uint8Array[] = [];
  for await (const chunk of node.backup(...groups)) chunks.push(chunk.slice());
  return backupCopy('backup', () => chunks);
};
