import type { MemberRole } from '@synod/core';
import type { SeededRandom } from '@synod/core/simulation';
import type { Deployment, GroupSpec, QuorumShape } from './history.js';

export const NAMES = [...'abcdefghijk'];
export const WITNESS: readonly MemberRole[] = ['acceptor'];
export const READ_REPLICA: readonly MemberRole[] = ['proposer', 'learner'];
export const ROLES_APART: readonly (readonly MemberRole[])[] = [
  ['acceptor', 'learner', 'proposer'],
  ['acceptor', 'leader', 'proposer'],
  ['leader', 'learner', 'proposer'],
  ['leader', 'proposer'],
  ['acceptor', 'learner'],
];
export const QUORUM_SHAPES: readonly QuorumShape[] = ['small writes', 'small elections', 'weighted', 'two thirds'];

/** Returns true if a history uses a feature. The answer for one feature does not depend on which others exist. */
export type Switches = (feature: string) => boolean;

export const drawSwitches = (random: SeededRandom): Switches => {
  const perMille = random.pick([250, 400, 600]);
  return (feature) => random.split(feature).chance(perMille);
};

/** Returns between `min` and `max` of the items, in random order. */
export const some = <Item>(random: SeededRandom, items: readonly Item[], min: number, max: number): Item[] =>
  random.shuffle(items).slice(0, random.between(min, Math.max(min, max)));

const drawRoles = (random: SeededRandom, isOn: Switches, nodes: readonly string[]): Record<string, readonly MemberRole[]> => {
  const kinds = [...(isOn('witnesses') ? [WITNESS] : []), ...(isOn('read replicas') ? [READ_REPLICA] : [])];
  if (isOn('roles apart')) kinds.push(...some(random, ROLES_APART, 1, 3));
  if (kinds.length === 0) return {};
  const restricted = some(random, nodes, 1, isOn('roles apart') ? nodes.length : nodes.length >> 1);
  return Object.fromEntries(restricted.sort().map((node) => [node, random.pick(kinds)]));
};

/** Returns true if the nodes have each role, and at least two voters. */
const isViable = (nodes: readonly string[], roles: Readonly<Record<string, readonly MemberRole[]>>): boolean => {
  const count = (role: MemberRole): number => nodes.filter((node) => roles[node]?.includes(role) ?? true).length;
  return count('acceptor') >= 2 && count('leader') > 0 && count('learner') > 0 && count('proposer') > 0;
};

export const drawDeployment = (random: SeededRandom, isOn: Switches): Deployment => {
  const nodes = NAMES.slice(0, random.pick(isOn('placement') ? [4, 5, 6, 6, 7] : [3, 3, 3, 4, 5, 5, 6, 7]));
  let roles = drawRoles(random, isOn, nodes);
  while (!isViable(nodes, roles)) roles = drawRoles(random, isOn, nodes);
  const drawGroup = (name: string): GroupSpec => {
    const chosen = some(random, nodes, 3, random.pick([3, 3, nodes.length - 1])).sort();
    const members = isOn('placement') && random.chance(800) && isViable(chosen, roles) ? chosen : undefined;
    const leaders = (members ?? nodes).filter((node) => roles[node]?.includes('leader') ?? true);
    const protocol = isOn('Fast Paxos') && random.chance(700) ? 'fast' : isOn('rollBack') ? 'variant' : undefined;
    return {
      name,
      ...(protocol && { protocol }),
      ...(members && { members }),
      ...(isOn('election') && random.chance(800) && { election: some(random, leaders, 1, 2) }),
      ...(isOn('quorum rules') && random.chance(700) && { quorums: random.pick(QUORUM_SHAPES) }),
    };
  };
  const needsInit = random.pick([true, true, true, false]);
  return {
    nodes,
    ...(Object.keys(roles).length > 0 && { roles }),
    groups: ['orders', 'stock'].slice(0, isOn('placement') ? 2 : random.between(1, 2)).map(drawGroup),
    ...(isOn('clients') && { clients: ['web'] }),
    ...(needsInit && { needsInit }),
    ...(isOn('seeds') && { seeds: NAMES.slice(nodes.length, nodes.length + 2) }),
    ...(isOn('autoJoin') && { autoJoin: true }),
    ...(isOn('short logs') && { shortLogs: true }),
    ...(isOn('slow links') && { slowLinks: true }),
  };
};

/** Draws a deployment as under the Helm chart, which starts with one node or three and grows. */
export const drawUniformDeployment = (random: SeededRandom): Deployment => {
  const nodes = NAMES.slice(0, random.pick([1, 3]));
  const needsInit = random.pick([true, true, true, false]);
  return {
    nodes,
    groups: ['orders', 'stock', 'users'].map((name) => ({ name })),
    ...(needsInit && { needsInit }),
    ...(random.chance(500) && { seeds: NAMES.slice(nodes.length, nodes.length + 2) }),
    autoJoin: true,
    slowLinks: true,
  };
};
