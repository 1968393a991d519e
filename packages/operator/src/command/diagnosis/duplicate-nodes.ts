import type { NodeView } from '../cluster/cluster-view.js';
import { formatList } from '../format.js';
import { type Check, groupByValue } from './finding.js';

/** Matches the warning with which a node refuses a peer that has the same name as a connected one. */
const ALREADY_RUNS = /node (\S+) already runs at (\S+), and goes on/;
/** Max age in ms of a duplicate-node warning that still counts. A refused node retries within seconds, which renews the warning. */
const MAX_WARNING_AGE_MS = 15_000;

/** A node name that two running processes use. */
interface DuplicateNode {
  readonly name: string;
  /** The address of the process that the other nodes accept. */
  readonly at: string;
  /** The queried nodes that refuse the duplicate. */
  readonly by: readonly string[];
}

/** True if a warning reports that a peer was refused because a node of the same name is already running. */
export const isDuplicateWarning = (reason: string): boolean => ALREADY_RUNS.test(reason);

/** Returns the duplicated node names that recent warnings report. */
export const findDuplicates = (nodes: readonly NodeView[]): readonly DuplicateNode[] => {
  const told = nodes.flatMap(({ name: by, status }) =>
    (status?.warnings ?? []).flatMap(({ reason, at }): [string, string][] => {
      const [, name, place] = ALREADY_RUNS.exec(reason) ?? [];
      return name === undefined || at <= (status?.time ?? 0) - MAX_WARNING_AGE_MS ? [] : [[by, JSON.stringify([name, place])]];
    }),
  );
  return [...groupByValue(told)].map(([key, by]) => {
    const [name, at] = JSON.parse(key) as [string, string];
    return { name, at, by: [...new Set(by)].filter((node) => node !== name) };
  });
};

/** Reports duplicate nodes: nodes that were started a second time at another address. */
export const duplicateNodes: Check = ({ nodes }) =>
  findDuplicates(nodes).map(({ name, at, by }) => ({
    code: 'DUPLICATE_NODE',
    weight: 'may soon',
    text: `Two nodes run under the name ${name}. ${by.length === 0 ? 'The others' : formatList(by)} ${by.length === 1 ? 'listens' : 'listen'} to that at ${at}, and ${by.length === 1 ? 'refuses' : 'refuse'} the other.`,
    advice: `Stop the other: that at ${at} goes on, unharmed. For one more node, take a name of its own and an empty directory.`,
    short: 'runs twice',
    nodes: [name],
  }));
