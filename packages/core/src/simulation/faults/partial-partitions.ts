import type { ClosedGroupStatus } from '../../status/closed-status.js';
import type { SeededRandom } from '../seeded-random.js';
import type { World } from '../world.js';
import type { Fault } from './fault.js';
import { linksToCut } from './link-selection.js';

type LinkPredicate = (i: number, j: number) => boolean;

export const considersItselfLeader = (world: World, id: string): boolean =>
  Object.values<ClosedGroupStatus>(world.host(id).node?.status().groups ?? {}).some(({ phase }) => phase === 'active');

/** Returns a member that considers itself the leader, if any. */
export const leaderOf = (world: World): string | undefined => world.members.find((id) => considersItselfLeader(world, id));

/** Builds a fault that cuts all links between members except the ones that `draw` selects. Non-members can still reach every node. */
const topologyFault = (
  name: string,
  minMembers: number,
  draw: (members: readonly string[], random: SeededRandom, world: World) => [nodes: readonly string[], linked: LinkPredicate] | undefined,
): Fault => ({
  name,
  kind: 'network',
  begin: (world, random) => {
    if (world.members.length < minMembers) return undefined;
    const drawn = draw(random.shuffle(world.members), random, world);
    return drawn && world.network.sever(linksToCut(...drawn));
  },
});

/** Reorders `nodes` so that the leader is first. Returns undefined if there is no leader. */
const leaderFirst = (nodes: readonly string[], world: World): readonly string[] | undefined => {
  const leader = leaderOf(world);
  return leader === undefined ? undefined : [leader, ...nodes.filter((node) => node !== leader)];
};

/** The nodes form a chain, in which each reaches only its neighbours. (`consensus/RULES.md` §9, *chain*) */
export const chains: Fault = topologyFault('chain', 3, (nodes) => [nodes, (i, j) => j - i === 1]);

/** The nodes form a ring, in which each reaches only its neighbours. */
export const rings: Fault = topologyFault('ring', 4, (nodes) => [nodes, (i, j) => j === (i + 1) % nodes.length]);

/** The cluster splits into two halves that are connected only through one node. */
export const bridges: Fault = topologyFault('bridge', 3, (nodes, random) => {
  const end = random.between(2, nodes.length - 1);
  return [nodes, (i, j) => i === 0 || i < end === j < end];
});

/**
 * All nodes, including the leader, reach only one central follower, which is the only node that reaches a quorum. (`consensus/RULES.md` §9, *quorum
 * loss*)
 */
export const quorumLosses: Fault = topologyFault('quorum loss', 3, (nodes, _random, world) => {
  const ordered = leaderFirst(nodes, world);
  return ordered && [ordered, (i) => i === 1];
});

/** The leader is isolated, and the other nodes reach only one central node. (`consensus/RULES.md` §9, *constrained*) */
export const constrained: Fault = topologyFault('constrained', 4, (nodes, _random, world) => {
  const ordered = leaderFirst(nodes, world);
  return ordered && [ordered, (i, j) => i === 1 && j !== 0];
});
