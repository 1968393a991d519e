import type { InitialTopology } from '../../cluster/directory/initial-topology.js';
import { pendingStartOf } from '../../cluster/directory/started-groups.js';
import { restoreManifestIn } from '../../cluster/identity/restore-mark.js';
import { dataAtFirstStart, storedBootstrapSet } from '../../cluster/identity/stored-identity.js';
import type { GroupMembers } from '../../cluster/messages/directory.js';
import { hasRole } from '../../consensus/membership/configuration-helpers.js';
import { ignoredPartWarnings } from '../../deployment/check-group-parts.js';
import { ConfigurationError } from '../../errors.js';
import type { Recovered } from '../../storage/storage.js';
import { isPlainName } from '../../wiring/name-validation.js';
import { PARTITIONED } from '../../wiring/partitioned.js';
import type { ResolvedGroup, WiredGroup } from '../../wiring/resolved-group.js';
import { retiredGroupsIn } from '../../wiring/retired-groups.js';
import type { StartupContext } from './startup-context.js';

/** The program's groups, and what the node has stored about groups. */
interface GroupRecords {
  readonly groups: readonly ResolvedGroup[];
  readonly storedGroups: ReadonlySet<string>;
  /** The memberships of the groups that have been reconfigured. */
  readonly changed: readonly GroupMembers[];
}

/** Checks the program's groups against the stored data. Returns the groups of which only data remains. */
export const checkStoredGroups = (
  { components: { logger }, scope: { container }, identity: { self }, groups }: StartupContext,
  wired: readonly WiredGroup[],
  initialTopology: InitialTopology,
  recovered: Recovered,
): readonly string[] => {
  const storedGroups = new Set([...recovered.roles.keys()].flatMap((key) => (key.includes('/') ? key.split('/', 1) : [])));
  for (const each of container.isBound(PARTITIONED) ? container.getAll(PARTITIONED) : []) each.check(storedGroups);
  refuseUnusedRestoredData(self, groups, recovered);
  const changed = initialTopology.before?.groups ?? [];
  const added = groups.filter(({ group: { name } }) => !storedGroups.has(name) && !changed.some(({ group }) => group === name));
  const retired = [...storedGroups].filter((name) => isPlainName(name) && !groups.some(({ group }) => group.name === name));
  refuseRenamedGroups(self, added, retired, retiredGroupsIn(container));
  const followers = groups.filter(({ protocol }) => protocol.follows !== undefined);
  const pending = pendingStartOf(groups, changed)?.groups ?? [];
  // A node without earlier data cannot know whether a group is new.
  const lost = initialTopology.identity.lostGroups;
  if (dataAtFirstStart(recovered) === undefined)
    for (const each of added.filter(({ group: { name } }) => !pending.includes(name) && !lost?.has(name)))
      refuseMissingVoters(self, each, { groups, storedGroups, changed });
  const warnings = [
    ...added.flatMap((each) => (pending.includes(each.group.name) ? [] : removedAcceptorWarnings(each, changed))),
    ...followers.flatMap((follower) => checkFollower(follower, { groups, storedGroups, changed })),
    ...unrestoredGroupWarnings(groups, recovered),
    ...ignoredPartWarnings(container, wired),
  ];
  for (const warning of warnings) logger.warn(warning);
  return retired;
};

/**
 * For a group that inherits its members from another group's log, checks that the program names the same log that has recorded this
 * inheritance. On a mismatch, returns a warning, or throws `CANNOT_FOLLOW` if the group already has data.
 */
const checkFollower = ({ group: { name }, membersOf: assigned }: ResolvedGroup, records: GroupRecords): readonly string[] => {
  const { groups, storedGroups, changed } = records;
  const log = changed.find(({ membership }) => membership.newest.followers?.includes(name))?.group;
  if (log === undefined) return unlistedWarnings(name, assigned, records);
  const hasLog = groups.some(({ group }) => group.name === log);
  if (hasLog && (assigned ?? log) === log) return [];
  const problem = hasLog
    ? `group ${name} follows the members of group ${log}, and cannot switch to ${assigned}; give it membersOf: ${JSON.stringify(log)}`
    : `group ${name} follows the members of group ${log}, which this program does not have; add ${log}, or remove ${name} too`;
  if (storedGroups.has(name)) throw new ConfigurationError('CANNOT_FOLLOW', problem);
  return [problem];
};

/**
 * Returns a warning if a group should inherit its members from another group's log, but no log has recorded that inheritance. It is given
 * only at the start that causes this: the group was added after a membership change, or the program gained a second log.
 */
const unlistedWarnings = (name: string, assigned: string | undefined, { groups, storedGroups, changed }: GroupRecords): string[] => {
  if (!storedGroups.has(name))
    return changed.some(({ group }) => group === assigned)
      ? [
          `group ${name} cannot follow group ${assigned}, whose members changed before it was added (a switch of the protocol counts too). Membership changes that affect it are refused (FIXED_MEMBERS); to avoid that, use a group with a log`,
        ]
      : [];
  const logs = groups.filter(({ protocol }) => protocol.changesMembers === 'by call').map(({ group }) => group.name);
  const earlier = logs.filter((log) => storedGroups.has(log));
  if (assigned !== undefined || earlier.length !== 1 || logs.length === 1) return [];
  return [
    `the program now has several logs, so group ${name} needs membersOf: ${JSON.stringify(earlier[0])}. It serves without that, but membership changes are refused (FIXED_MEMBERS)`,
  ];
};

/**
 * Throws `ConfigurationError` (`RENAMED_GROUP`) if this node would found an empty group while it has data of one that the program lacks,
 * which is what a changed name looks like. `SYNOD_RETIRED_GROUPS` lists the groups that were removed on purpose.
 */
const refuseRenamedGroups = (
  self: string,
  added: readonly ResolvedGroup[],
  unused: readonly string[],
  retired: readonly string[],
): void => {
  const orphaned = unused.filter((name) => !retired.includes(name));
  const empty = added.filter(({ topology }) => topology.playing('acceptor').includes(self));
  if (orphaned.length === 0 || empty.length === 0) return;
  throw new ConfigurationError(
    'RENAMED_GROUP',
    `this node has data of ${formatGroups(orphaned)}, which its program does not have, and none of ${formatGroups(empty.map(({ group }) => group.name))}, which would start empty. If a group was renamed, restore its old name: the data is still there. If you no longer need that data, set SYNOD_RETIRED_GROUPS=${[...retired, ...orphaned].join()}`,
  );
};

/**
 * Throws `ConfigurationError` (`MISSING_VOTERS`) if this node would found a new group on the initial nodes of a cluster that has gained voters.
 * No log can start such a group, because it has no log itself, or because the program has no other one.
 */
const refuseMissingVoters = (self: string, { group: { name }, topology, isPlaced }: ResolvedGroup, records: GroupRecords): void => {
  const { groups, storedGroups, changed } = records;
  const initial = topology.playing('acceptor');
  if (isPlaced || !initial.includes(self) || changed.some(({ membership }) => membership.newest.followers?.includes(name))) return;
  const unplaced = changed.filter((each) => groups.some(({ group, isPlaced }) => group.name === each.group && !isPlaced));
  const retired = changed.filter((each) => storedGroups.has(each.group) && !groups.some(({ group }) => group.name === each.group));
  const members = (unplaced.length > 0 ? unplaced : retired).flatMap(({ membership }) => membership.newest.members);
  const voters = [...new Set(members.filter((member) => hasRole(member, 'acceptor')).map(({ node }) => node))].sort();
  // With a removed voter, the group never forms, and its status explains that.
  if (voters.length <= initial.length || !initial.every((node) => voters.includes(node))) return;
  throw new ConfigurationError(
    'MISSING_VOTERS',
    `the new group ${name} would start only on ${initial.join(', ')}, although the cluster has grown to the voters ${voters.join(', ')}. Give it the part initialMembers([${voters.map((node) => `'${node}'`).join(', ')}]) on every node and client`,
  );
};

/**
 * Returns a warning if a newly added group lists initial acceptors that have since left the cluster. The group would wait for them forever.
 */
const removedAcceptorWarnings = ({ group: { name }, topology }: ResolvedGroup, changed: readonly GroupMembers[]): readonly string[] => {
  const members = [...new Set(changed.flatMap(({ membership }) => membership.newest.members.map(({ node }) => node)))];
  const initialAcceptors = topology.playing('acceptor');
  const removed = initialAcceptors.filter((node) => !members.includes(node));
  if (changed.length === 0 || removed.length === 0) return [];
  return [
    `group ${name} is new on this node and has the initial members ${initialAcceptors.join(', ')}, but the cluster no longer has ${removed.join(', ')}. If the group is new, list current members in its part initialMembers([…]). Parts follow the options, as in coordination({}, part)`,
  ];
};

/** Returns a warning, at the first start of a restored node, if the program has groups that the restore did not include. */
const unrestoredGroupWarnings = (groups: readonly ResolvedGroup[], recovered: Recovered): readonly string[] => {
  const restored = storedBootstrapSet(recovered) === undefined ? restoreManifestIn(recovered) : undefined;
  const empty = groups.map(({ group }) => group.name).filter((name) => restored?.groups.includes(name) === false);
  if (empty.length === 0) return [];
  return [
    `this node was restored without data of ${formatGroups(empty)}, which ${empty.length === 1 ? 'starts' : 'start'} empty. If the old cluster had such data, stop all nodes and restore again from copies that include it`,
  ];
};

/** Throws `ConfigurationError` (`MISSING_ROLE`) at the first start of a restored node that lacks a role for which it holds the data. */
const refuseUnusedRestoredData = (self: string, groups: readonly ResolvedGroup[], recovered: Recovered): void => {
  if (dataAtFirstStart(recovered) !== 'restored') return;
  for (const { group, protocol, topology } of groups)
    for (const { name: role } of protocol.roles)
      if (recovered.roles.has(`${group.name}/${role}`) && topology.nodes.includes(self) && !topology.plays(self, role))
        throw new ConfigurationError(
          'MISSING_ROLE',
          `node ${self} was restored with the role ${role}, but starts without it, so group ${group.name} would lack its data. Stop all nodes, move their data aside, and restore again with the SYNOD_ROLES or "cluster" that they start with`,
        );
};

const MAX_LISTED_GROUPS = 5;

const formatGroups = (names: readonly string[]): string =>
  `${names.length === 1 ? 'group' : 'groups'} ${names.slice(0, MAX_LISTED_GROUPS).join(', ')}${names.length > MAX_LISTED_GROUPS ? ` and ${names.length - MAX_LISTED_GROUPS} more` : ''}`;
