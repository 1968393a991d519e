import { type Configuration, FOUNDER_GENERATION, type Member, type Membership } from '../../replication/log/membership.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';

export const genesis = (topology: Pick<Topology, 'nodes' | 'roles'>): Membership => ({
  newest: {
    version: 0,
    era: 0,
    members: topology.nodes.map((node) => ({ node, data: FOUNDER_GENERATION, roles: topology.roles(node), at: '' })),
  },
  settled: { era: 0, floor: 0 },
});

/** Returns the configuration with the number `era`, or undefined unless it is the newest or the previous one. */
export const configurationOf = ({ newest, before }: Membership, era: number): Configuration | undefined =>
  newest.era === era ? newest : before?.era === era ? before : undefined;

/** Returns true if the cluster member runs this role, such as `acceptor`, either by name or because it runs all roles. */
export const hasRole = ({ roles }: Pick<Member, 'roles'>, role: string): boolean => roles.includes(role) || roles.includes(ALL_ROLES);

export const membersWithRole = ({ members }: Pick<Configuration, 'members'>, role: string): readonly Member[] =>
  members.filter((member) => hasRole(member, role));
