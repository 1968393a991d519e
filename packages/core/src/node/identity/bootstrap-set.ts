import { ByteReader, ByteWriter } from '../../encoding/bytes.js';
import { ascii, type Field, list, structure } from '../../encoding/fields.js';

/** The founding (bootstrap) set: the nodes that had met when the cluster got its id, each with its generation. */
export type BootstrapSet = ReadonlyMap<string, string>;

/**
 * Returns the cluster's human-readable ids. The first is the current id: a prefix of the lowest generation, and therefore random. The
 * others may have been used earlier, by nodes that had met a different set of peers.
 */
export const formatClusterIds = (founding: BootstrapSet): readonly string[] =>
  [...founding.values()].sort().map((data) => data.slice(0, 16));

/** Returns the human-readable cluster id. */
export const formatClusterId = (founding: BootstrapSet): string => formatClusterIds(founding)[0] as string;

export const isSameBootstrapSet = (a: BootstrapSet, b: BootstrapSet): boolean =>
  a.size === b.size && [...a].every(([node, data]) => b.get(node) === data);

/** True if two founding sets belong to the same cluster: they share at least one node, and every shared node has the same generation. */
export const isSameCluster = (a: BootstrapSet, b: BootstrapSet): boolean => {
  const common = [...a].filter(([node]) => b.has(node));
  return common.length > 0 && common.every(([node, data]) => b.get(node) === data);
};

const nodes = list(structure<{ readonly node: string; readonly data: string }>({ node: ascii, data: ascii }), 2);
const listed = (founding: BootstrapSet) => Array.from(founding, ([node, data]) => ({ node, data }));

export const bootstrapSetField: Field<BootstrapSet> = {
  size: (founding) => nodes.size(listed(founding)),
  write: (founding, writer) => nodes.write(listed(founding), writer),
  read: (reader) => new Map(nodes.read(reader).map(({ node, data }) => [node, data])),
};

export const encodeField = <T>(field: Field<T>, value: T): Uint8Array => {
  const writer = new ByteWriter(field.size(value), true);
  field.write(value, writer);
  return writer.bytes;
};

/** Decodes a `field` value, ignoring trailing bytes that a later version may have written. Throws `MalformedError`. */
export const decodeField = <T>(field: Field<T>, bytes: Uint8Array): T => field.read(new ByteReader(bytes));
