import type { ClosedGroupStatus } from '@synod/core/internal';
import { counted, formatList, groupsText } from '../text/format.js';
import type { ClusterView } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';

/** Watches get about a quarter of a thread. Near that share, changed results wait for their turn. */
const SATURATED_LOAD = 0.2;
/** At this fraction of their memory, further or larger watches may not fit. */
const FULL_FRACTION = 0.95;
const MAX_NAMED_GROUPS = 3;

type Watches = NonNullable<ClosedGroupStatus['synod:watches']> & { readonly group: string };

/** The watches of a node's groups. They share their time and memory, unless the groups run in different worker threads. */
interface NodeWatches {
  readonly node: string;
  readonly groups: readonly Watches[];
}

const sumOf = (groups: readonly Watches[], field: 'parked' | 'bytes' | 'load'): number =>
  groups.reduce((sum, each) => sum + each[field], 0);

const watchesByNode = ({ nodes }: ClusterView): readonly NodeWatches[] =>
  nodes.flatMap(({ name: node, status }) => {
    const groups = Object.entries<ClosedGroupStatus>(status?.groups ?? {}).flatMap(([group, { 'synod:watches': watches }]) =>
      watches?.parked ? { ...watches, group } : [],
    );
    return groups.length > 0 ? { node, groups } : [];
  });

const describe = (replicas: readonly NodeWatches[]): Pick<Finding, 'text' | 'nodes' | 'groups'> => {
  const all = replicas.flatMap(({ groups }) => groups);
  const groups = [...new Set(all.map(({ group }) => group))];
  const nodes = [...new Set(replicas.map(({ node }) => node))];
  const percent = Math.round(100 * Math.max(...replicas.map((each) => sumOf(each.groups, 'load'))));
  const where = groups.length > MAX_NAMED_GROUPS ? `${groups.length} groups` : groupsText(groups);
  const count = counted(sumOf(all, 'parked'), 'watched read');
  return {
    text: `${formatList(nodes)} ${nodes.length === 1 ? 'serves' : 'serve'} ${count} of ${where}, with up to ${percent}% of a thread.`,
    nodes,
    groups,
  };
};

const isSaturated = ({ groups }: NodeWatches): boolean => sumOf(groups, 'load') >= SATURATED_LOAD;
const isFull = ({ groups }: NodeWatches): boolean => groups.some(({ maxBytes }) => sumOf(groups, 'bytes') >= FULL_FRACTION * maxBytes);

/** Reports the number and the load of the watches, and whether they have used up their share of time or memory. */
export const watchLoad: Check = (view) => {
  const replicas = watchesByNode(view);
  if (replicas.length === 0) return [];
  const total = describe(replicas);
  const findings: Finding[] = [{ ...total, code: 'WATCHES', weight: 'note', text: `Watches: ${total.text}`, advice: '', short: '' }];
  for (const [resource, isUsedUp, remedy] of [
    ['time', isSaturated, 'make their reads cheaper'],
    ['memory', isFull, 'make their results smaller'],
  ] as const) {
    if (!replicas.some(isUsedUp)) continue;
    const limited = describe(replicas.filter(isUsedUp));
    findings.push({
      ...limited,
      code: 'OVERLOADED_WATCHES',
      weight: 'slow',
      text: `Watches have used up their share of ${resource}, so they emit late: ${limited.text}`,
      advice: `Open fewer distinct watches, ${remedy}, or add read replicas. Ordinary calls take precedence over watches.`,
      short: 'watches are slow',
    });
  }
  return findings;
};
