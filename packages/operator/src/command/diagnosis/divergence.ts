import type { ClusterView, GroupView } from '../cluster/cluster-view.js';
import { formatList, groupsText } from '../format.js';
import { type Check, type Finding, groupByValue } from './finding.js';

interface Digest {
  readonly at: number;
  readonly digest: string;
}

/**
 * Reports replica divergence: nodes that executed the same slots as the majority but have a different state, or returned different results.
 * The protocols cannot see divergence, so they do not repair it.
 */
export const divergedReplicas: Check = ({ nodes, groups }) => {
  const found = groups.flatMap((group): [string, string][] => {
    const apart = partsOf(group, nodes);
    return apart === undefined ? [] : [[group.name, JSON.stringify(apart)]];
  });
  return [...groupByValue(found)].map(([key, names]): Finding => {
    const [most, ...others] = JSON.parse(key) as [string[], ...string[][]];
    const few = others.flat();
    const isClear = most.length > few.length;
    return {
      code: 'REPLICAS_DIFFER',
      weight: 'may soon',
      text: `${few.length === 1 ? 'Node' : 'Nodes'} ${formatList(few)} ${few.length === 1 ? 'holds' : 'hold'} another state than ${formatList(most)} in ${groupsText(names)}, though all have executed the same part of the log. So callers are answered one thing here and another there. A disk has lost what it had confirmed, as with a power failure and a cache that is not protected from it; or a query changes what it reads; or a state machine uses a clock, or chance; or the nodes run programs with different rules.`,
      advice: `Take a backup now, before any node is stopped or restarted, since what was acknowledged may be in the memory of one alone: "synod backup" with --at of ${isClear ? formatList(few) : 'each'}. ${isClear ? `Then stop ${formatList(few)}, start ${few.length === 1 ? 'it' : 'them'} with an empty directory, and run "synod members replace ${few.join(' ')}": so ${few.length === 1 ? 'it takes' : 'they take'} over what most hold.` : undecided(most.length + few.length < nodes.length)} Look at the disks of all.`,
      short: 'another state',
      nodes: isClear ? few : [...few, ...most],
      groups: names,
    };
  });
};

/**
 * Returns the advice for divergence without a clear majority. Only a backup is safe then: a replaced node may copy the state of any peer,
 * and wiping two of three nodes loses the majority.
 */
const undecided = (areSomeMissing: boolean): string =>
  `${areSomeMissing ? 'Once the other nodes have executed as much, this command says which state most hold: wait for that, and empty no directory before. If it does not, decide' : 'Empty no directory. Decide'} whose state is to stay, and make a new cluster of its backup: "synod restore" says how.`;

/** Partitions the nodes by state digest, largest set first. Returns undefined if all digests taken at the same position agree. */
const partsOf = ({ told }: GroupView, nodes: ClusterView['nodes']): readonly (readonly string[])[] | undefined => {
  const known = [...told].flatMap(([node, { digests = [] }]) => {
    // Digests are comparable only within one version. Different builds of a version have the same digests.
    const version = nodes.find(({ name }) => name === node)?.status?.version?.replace(/\+.*/, '');
    return (digests as readonly Digest[]).map(({ at, digest }) => ({ node, digest, when: `${version} ${at}` }));
  });
  const places = new Set(known.map(({ when }) => when));
  const parts = [...places].map((when) => {
    const there = known.filter((each) => each.when === when).map(({ node, digest }) => [node, digest] as const);
    return [...groupByValue(new Map(there)).values()].sort((a, b) => b.length - a.length);
  });
  return parts.filter((each) => each.length > 1).sort((a, b) => b.flat().length - a.flat().length)[0];
};
