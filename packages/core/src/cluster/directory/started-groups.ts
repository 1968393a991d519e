import { type Configuration, type Member, startedMembership } from '../../replication/log/membership.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import type { Topology } from '../../wiring/topology.js';
import { foundersOf, type GroupMembers } from '../messages/directory.js';

// A group that a release adds starts on the cluster's current members, by an entry in the log of an existing group. (`RULES.md` §10)

/** The groups that are not known to have started, and the log that decides their members. */
export interface PendingStart {
  readonly log: string;
  readonly configuration: Configuration;
  readonly groups: readonly string[];
}

/** Adds the first memberships of the groups that the given logs have started. A node thus never knows a later change of such a log alone. */
export const withStartedGroups = (changed: readonly GroupMembers[]): readonly GroupMembers[] => [
  ...changed,
  ...changed
    .flatMap(({ membership }) => membership.newest.started ?? [])
    .flatMap((start) => start.groups.map((group) => ({ group, membership: startedMembership(start) }))),
];

/** Returns the logs without `initialMembers` that are still on the cluster's initial nodes, if another one shows that the members have changed. */
export const pendingStartOf = (groups: readonly ResolvedGroup[], changed: readonly GroupMembers[]): PendingStart | undefined => {
  const logs = groups.filter(({ protocol, isPlaced }) => protocol.changesMembers === 'by call' && !isPlaced);
  const configurations = new Map(
    withStartedGroups(changed)
      .toReversed()
      .map(({ group, membership }) => [group, membership.newest]),
  );
  const names = logs.map(({ group }) => group.name).sort();
  const unchanged = names.filter((name) => !configurations.has(name));
  // All nodes must ask the same log. One that has decided before keeps that task, although the groups that it has started may sort first.
  const log = names.find((name) => configurations.get(name)?.started) ?? names.find((name) => configurations.has(name));
  const configuration = log === undefined ? undefined : configurations.get(log);
  if (log === undefined || configuration === undefined || unchanged.length === 0) return undefined;
  return logs.every(({ topology }) => hasMembers(topology, configuration)) ? undefined : { log, configuration, groups: unchanged };
};

const hasMembers = (topology: Topology, { members }: Configuration): boolean => keyOf(foundersOf(topology)) === keyOf(members);

const keyOf = (members: readonly Pick<Member, 'node' | 'roles'>[]): string =>
  members
    .map(({ node, roles }) => `${node}=${roles.toSorted().join('+')}`)
    .sort()
    .join();
