import type { Topology } from '@synod/core';

export type Roles = Pick<Topology, 'nodes' | 'playing' | 'plays' | 'roles'>;

/**
 * Returns the order of the nodes around a circle, starting at the top. With separate roles, proposers are on the left, learners on the
 * right, and acceptors between them at the top and bottom.
 */
export const inCircle = (nodes: readonly string[], cluster: Roles): readonly string[] => {
  const [top, ...acceptors] = cluster.playing('acceptor');
  const others = cluster.nodes.filter((node) => !cluster.plays(node, 'acceptor'));
  if (top === undefined || others.length === 0) return nodes;
  const left = others.slice(0, Math.ceil(others.length / 2));
  return [top, ...others.slice(left.length), ...acceptors.reverse(), ...left];
};
