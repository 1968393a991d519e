import { ConfigurationError, type Topology } from '@synod/core';
import { type QuorumSystem, type Quorums, quorumsOf } from '@synod/core/consensus';

/** The members of the group, in the same order on every node, and their quorum system. */
export interface Placement {
  readonly members: readonly string[];
  readonly quorum: QuorumSystem;
}

const ROLES = ['leader', 'acceptor', 'learner'];

/**
 * Derives the group's members and quorum system from a topology. Throws `ConfigurationError` (`BAD_QUORUMS`) if a custom quorum rule is
 * given.
 */
export const placementOf = (topology: Pick<Topology, 'playing'>, rule?: Quorums): Placement => {
  if (rule !== undefined)
    throw new ConfigurationError(
      'BAD_QUORUMS',
      'EPaxos does not support other quorums: it uses majorities, and all nodes but one on its fast path',
    );
  const members = [...topology.playing('acceptor')].sort();
  return { members, quorum: quorumsOf(members) };
};

/** Checks that there is an acceptor and that each member has all roles. Throws `ConfigurationError` (`MISSING_ROLE`). */
export const checkRoles = (topology: Pick<Topology, 'playing'>): void => {
  const members = topology.playing('acceptor');
  if (members.length === 0) throw new ConfigurationError('MISSING_ROLE', 'no node of the topology has the role acceptor');
  for (const role of ROLES) {
    const withRole = topology.playing(role);
    const incomplete = members.find((node) => !withRole.includes(node)) ?? withRole.find((node) => !members.includes(node));
    if (incomplete !== undefined)
      throw new ConfigurationError(
        'MISSING_ROLE',
        `node ${incomplete} must have all of the roles ${ROLES.join(', ')}, or none: all EPaxos members are equal`,
      );
  }
};

export const majorityOf = (members: number): number => Math.floor(members / 2) + 1;

/** Returns the fast quorum size: how many members, including the owner, must pre-accept a command unchanged for a fast-path commit. */
export const fastQuorumOf = (members: number): number => Math.max(members - 1, majorityOf(members));
