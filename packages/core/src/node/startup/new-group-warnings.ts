import { ConfigurationError } from '../../errors.js';
import { isPlainName } from '../../wiring/names.js';
import type { GroupMembers } from '../directory/messages.js';
import type { ResolvedGroup } from './parts.js';

/**
 * Returns startup warnings for a node that has data and starts with groups that it did not have before. `kept` are the groups for which it
 * has data. `changed` are the memberships of the groups that have been reconfigured. Throws `ConfigurationError` (`CANNOT_FOLLOW`) if a
 * group with data has lost the log that it follows.
 */
export const newGroupWarnings = (
  groups: readonly ResolvedGroup[],
  kept: ReadonlySet<string>,
  changed: readonly GroupMembers[],
): readonly string[] => {
  const added = groups.filter(({ group: { name } }) => !kept.has(name) && !changed.some(({ group }) => group === name));
  const left = [...kept].filter((name) => isPlainName(name) && !groups.some(({ group }) => group.name === name));
  const followers = groups.filter(({ protocol }) => protocol.follows !== undefined);
  return [
    ...renamed(added, left),
    ...added.flatMap((group) => cannotBegin(group, changed)),
    ...followers.flatMap((follower) => checkFollower(follower, groups, kept, changed)),
  ];
};

/** Checks a follower group's settings in the program against the logs' configurations, which record the groups that follow them. */
const checkFollower = (
  { group: { name }, protocol }: ResolvedGroup,
  groups: readonly ResolvedGroup[],
  kept: ReadonlySet<string>,
  changed: readonly GroupMembers[],
): readonly string[] => {
  const assigned = protocol.follows?.group;
  const log = changed.find(({ membership }) => membership.newest.followers?.includes(name))?.group;
  if (log === undefined) return unlisted(name, assigned, groups, kept, changed);
  const hasLog = groups.some(({ group }) => group.name === log);
  if (hasLog && (assigned ?? log) === log) return [];
  const problem = hasLog
    ? `group ${name} follows the members of group ${log}, and cannot switch to ${assigned}; give it membersOf: ${JSON.stringify(log)}`
    : `group ${name} follows the members of group ${log}, which this program does not have; add ${log}, or remove ${name} too`;
  if (kept.has(name)) throw new ConfigurationError('CANNOT_FOLLOW', problem);
  return [problem];
};

/** Returns a warning for a follower group that no log lists, but only at the start that leaves it without a log to follow. */
const unlisted = (
  name: string,
  assigned: string | undefined,
  groups: readonly ResolvedGroup[],
  kept: ReadonlySet<string>,
  changed: readonly GroupMembers[],
): readonly string[] => {
  if (!kept.has(name))
    return changed.some(({ group }) => group === assigned)
      ? [
          `group ${name} cannot follow group ${assigned}, whose members changed before it was added. Membership changes that affect it are refused (FIXED_MEMBERS); to avoid that, use a group with a log`,
        ]
      : [];
  const logs = groups.filter(({ protocol }) => protocol.changesMembers === 'by call').map(({ group }) => group.name);
  const earlier = logs.filter((log) => kept.has(log));
  if (assigned !== undefined || earlier.length !== 1 || logs.length === 1) return [];
  return [
    `the program now has several logs, so group ${name} needs membersOf: ${JSON.stringify(earlier[0])}. It serves without that, but membership changes are refused (FIXED_MEMBERS)`,
  ];
};

const renamed = (added: readonly ResolvedGroup[], left: readonly string[]): readonly string[] =>
  added.length === 0 || left.length === 0
    ? []
    : [
        `this node has data of ${listed(left)}, which its program does not have, and none of ${listed(added.map(({ group }) => group.name))}, which starts empty. If the group was renamed, restore its old name: the data is still there`,
      ];

/** Returns a warning if a new group's initial acceptors include removed nodes, for which it would wait forever. */
const cannotBegin = ({ group: { name }, topology }: ResolvedGroup, changed: readonly GroupMembers[]): readonly string[] => {
  const members = [...new Set(changed.flatMap(({ membership }) => membership.newest.members.map(({ node }) => node)))];
  const first = topology.playing('acceptor');
  const gone = first.filter((node) => !members.includes(node));
  if (changed.length === 0 || gone.length === 0) return [];
  return [
    `group ${name} is new on this node and has the initial members ${first.join(', ')}, but the cluster no longer has ${gone.join(', ')}. If no node has the group yet, set its initial members by adding this part to it: beginsWith(${JSON.stringify(members)})`,
  ];
};

const MAX_LISTED_GROUPS = 5;

const listed = (names: readonly string[]): string =>
  `${names.length === 1 ? 'group' : 'groups'} ${names.slice(0, MAX_LISTED_GROUPS).join(', ')}${names.length > MAX_LISTED_GROUPS ? ` and ${names.length - MAX_LISTED_GROUPS} more` : ''}`;
