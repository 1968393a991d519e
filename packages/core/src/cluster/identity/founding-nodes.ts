import { ascii, type Field, list, structure } from '../../encoding/field-codecs.js';

/**
 * The nodes that had met when the cluster got its id (the founding set). Maps each node to its generation, the random id of its data
 * directory.
 */
export type BootstrapSet = ReadonlyMap<string, string>;

/**
 * Returns the cluster's human-readable ids, each a prefix of the random id of a founding node's data directory. The first, and lowest, is
 * the current cluster id. The others may have been used earlier, by nodes that had met a different set of peers.
 */
export const formatClusterIds = (bootstrapSet: BootstrapSet): readonly string[] =>
  [...bootstrapSet.values()].sort().map((data) => data.slice(0, 16));

export const formatClusterId = (bootstrapSet: BootstrapSet): string => formatClusterIds(bootstrapSet)[0] as string;

export const isSameBootstrapSet = (a: BootstrapSet, b: BootstrapSet): boolean =>
  a.size === b.size && [...a].every(([node, data]) => b.get(node) === data);

/**
 * True if two sets of founding nodes belong to the same cluster: they share at least one node, and every shared node has the same
 * data-directory id (generation) in both.
 */
export const isSameCluster = (a: BootstrapSet, b: BootstrapSet): boolean => {
  const common = [...a].filter(([node]) => b.has(node));
  return common.length > 0 && common.every(([node, data]) => b.get(node) === data);
};

const nodes = list(structure<{ readonly node: string; readonly data: string }>({ node: ascii, data: ascii }), 2);
const toEntries = (bootstrapSet: BootstrapSet) => Array.from(bootstrapSet, ([node, data]) => ({ node, data }));

export const bootstrapSetField: Field<BootstrapSet> = {
  size: (bootstrapSet) => nodes.size(toEntries(bootstrapSet)),
  write: (bootstrapSet, writer) => nodes.write(toEntries(bootstrapSet), writer),
  read: (reader) => new Map(nodes.read(reader).map(({ node, data }) => [node, data])),
};
