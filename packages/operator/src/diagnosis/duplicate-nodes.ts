import { formatList } from '../text/format.js';
import type { NodeView } from '../view/cluster-view.js';
import type { Check } from './finding.js';
import { groupByContent } from './group-by-content.js';

/** Max age in ms of a duplicate-node warning that still counts. A refused node retries within seconds, which renews the warning. */
const MAX_WARNING_AGE_MS = 15_000;

interface DuplicateNode {
  readonly name: string;
  /** The address of the process that the other nodes accept. */
  readonly at: string;
  /** The nodes that report refusing the second process that uses this node name. */
  readonly by: readonly string[];
}

/** Returns the node names that two running processes use, according to the nodes' recent warnings. */
export const findDuplicates = (nodes: readonly NodeView[]): readonly DuplicateNode[] => {
  const reported = nodes.flatMap(({ name: by, status }) =>
    (status?.warnings ?? []).map((warning) => {
      const found = warning.diagnosis;
      const isRecent = warning.at > (status?.time ?? 0) - MAX_WARNING_AGE_MS;
      return [by, found?.code === 'DUPLICATE_NODE' && isRecent ? { name: found.node, at: found.at } : undefined] as const;
    }),
  );
  return groupByContent(reported).map(([{ name, at }, by]) => ({ name, at, by: [...new Set(by)].filter((node) => node !== name) }));
};

/** Reports duplicate nodes: nodes that were started a second time at another address. */
export const duplicateNodes: Check = ({ nodes }) =>
  findDuplicates(nodes).map(({ name, at, by }) => ({
    code: 'DUPLICATE_NODE',
    weight: 'may soon',
    text: `Two nodes run under the name ${name}. ${by.length === 0 ? 'The other nodes' : formatList(by)} ${by.length === 1 ? 'accepts' : 'accept'} the one at ${at}, and ${by.length === 1 ? 'refuses' : 'refuse'} the duplicate.`,
    advice: `Stop the duplicate; the node at ${at} is not affected. To add a node, start it with its own name and an empty directory.`,
    short: 'runs twice',
    nodes: [name],
  }));
