import { failure } from './cli-error.js';
import type { StatusResult } from './status-result.js';

export type StatusSuccess = Extract<StatusResult, { readonly status: unknown }>;

/** Throws `CliError` if the responding nodes belong to several clusters, since their merged status would describe none of them. */
export const assertSingleCluster = (answers: readonly StatusResult[]): void => {
  const clusters: StatusSuccess[][] = [];
  for (const answer of answers) {
    if (!('status' in answer)) continue;
    const own = clusters.find((others) => others.every((other) => inSameCluster(other, answer)));
    if (own === undefined) clusters.push([answer]);
    else own.push(answer);
  }
  if (clusters.length < 2) return;
  const lines = clusters.map(
    (nodes) =>
      `  --at ${nodes.map(({ place: address }) => address.text).join(',')}   cluster ${JSON.stringify(nodes[0]?.status.cluster)}, ${nodes.map(({ status }) => status.node).join(', ')}`,
  );
  const names = new Set(clusters.map(([first]) => first?.status.cluster));
  const advice =
    names.size === 1
      ? "\nIf they belong together, some use another cluster's data: restart each with its own data directory."
      : '\nIf they belong together, they need the same cluster name, and data that was created under that name: they currently refuse each other.';
  throw failure(
    `these nodes belong to ${clusters.length} different clusters; query one at a time:\n${lines.join('\n')}${advice}`,
    'SEVERAL_CLUSTERS',
  );
};

/**
 * Returns true if two nodes appear to be in the same cluster. Clusters with the same name have different cluster ids. If a node does not
 * know its cluster id yet, the two must share a member at the same address.
 */
export const inSameCluster = ({ status: a }: StatusSuccess, { status: b }: StatusSuccess): boolean => {
  if (a.cluster !== undefined && b.cluster !== undefined && a.cluster !== b.cluster) return false;
  if (a.identity !== undefined && b.identity !== undefined) return a.identity === b.identity;
  if (a.members === undefined || b.members === undefined) return true;
  const known = b.members.list;
  return a.members.list.some(({ node, at }) =>
    known.some((other) => other.node === node && (other.at === at || other.at === undefined || at === undefined)),
  );
};
