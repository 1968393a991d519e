import { ConfigurationError, type Topology } from '@synod/core';
import { type ActorContext, type Address, type QuorumSystem, type Quorums, quorumsOf } from '@synod/core/consensus';

/** The acceptors of the group, in the same order on every node, and the quorum sizes. */
export interface Placement {
  readonly members: readonly string[];
  readonly majority: number;
  /** Fast quorum size: the number of matching replies required while the network orders the commands. */
  readonly fast: number;
  readonly quorum: QuorumSystem;
}

/** Returns the majority and fast quorum sizes for the given number of acceptors. */
export const quorumSizes = (acceptors: number): Pick<Placement, 'majority' | 'fast'> => ({
  majority: Math.floor(acceptors / 2) + 1,
  fast: Math.ceil((3 * acceptors) / 4),
});

/**
 * Returns a group's acceptors and quorum sizes, given its topology. Throws `ConfigurationError` (`BAD_QUORUMS`) if a custom quorum rule is
 * given.
 */
export const placementOf = (topology: Pick<Topology, 'playing'>, rule?: Quorums): Placement => {
  if (rule !== undefined)
    throw new ConfigurationError(
      'BAD_QUORUMS',
      'Speculative Paxos does not support other quorums: it uses majorities, and three quarters of the nodes on its fast path',
    );
  const members = [...topology.playing('acceptor')].sort();
  return { members, ...quorumSizes(members.length), quorum: quorumsOf(members) };
};

/** Checks that there is a proposer and an acceptor. Throws `ConfigurationError` (`MISSING_ROLE`). */
export const checkRoles = (topology: Pick<Topology, 'playing'>): void => {
  for (const role of ['proposer', 'acceptor'])
    if (topology.playing(role).length === 0) throw new ConfigurationError('MISSING_ROLE', `no node of the topology has the role ${role}`);
};

/** Returns the leader of a view. Leadership rotates round-robin. */
export const leaderOf = ({ members }: Placement, view: number): string => members[view % members.length] as string;

/** Returns the lowest view above `seen` that `node` leads. */
export const nextViewOf = ({ members }: Placement, node: string, seen: number): number => {
  const above = seen + 1;
  return above + ((members.indexOf(node) - (above % members.length) + members.length) % members.length);
};

/** Returns the addresses of all acceptors except this node's. */
export const othersOf = ({ members }: Placement, context: Pick<ActorContext, 'self' | 'address'>): readonly Address[] =>
  members.filter((node) => node !== context.self.node).map((node) => context.address('acceptor', node));
