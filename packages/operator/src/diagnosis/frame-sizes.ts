import { formatList } from '../text/format.js';
import type { ClusterView } from '../view/cluster-view.js';
import type { Finding } from './finding.js';

/** Returns the nodes on which a group is unavailable because their peers have another `maxFrameBytes`, each with that of the peers. */
export const peerFrameSizes = ({ groups }: Pick<ClusterView, 'groups'>): ReadonlyMap<string, number> =>
  new Map(
    groups.flatMap(({ reports }) =>
      [...reports].flatMap(([node, { 'synod:peerFrameBytes': bytes }]) => (bytes === undefined ? [] : [[node, bytes] as const])),
    ),
  );

/** If the nodes name each other's sizes, only the operator knows which one the cluster had first. */
export const frameSizeAdvice = (sizes: ReadonlyMap<string, number>): string => {
  const values = [...new Set(sizes.values())].sort((a, b) => a - b);
  return values.length === 1
    ? `Restart ${formatList([...sizes.keys()])} with maxFrameBytes: ${values[0]} in the options of the transport, and give clients the same value.`
    : `Give all nodes and clients the maxFrameBytes that the cluster had before its transport changed: ${values.join(' or ')}.`;
};

export const frameSizeFinding = (sizes: ReadonlyMap<string, number>): Finding => ({
  code: 'FRAMES_REFUSED',
  weight: 'may soon',
  text: `Messages to and from ${formatList([...sizes.keys()])} are refused, because the nodes derive their size limits from different values of maxFrameBytes.`,
  advice: frameSizeAdvice(sizes),
  short: 'refuses messages',
  nodes: [...sizes.keys()],
});
