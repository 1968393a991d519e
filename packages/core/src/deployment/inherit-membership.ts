import { ConfigurationError } from '../errors.js';
import { DEPENDENT_GROUPS, type DependentGroup, MEMBERSHIP_SOURCES } from '../wiring/dependent-group.js';
import type { NodeIdentity } from '../wiring/injection-tokens.js';
import { rolesOn, type WiredGroup } from '../wiring/resolved-group.js';

/**
 * Links each group without a log to the group with a log whose membership it inherits. Throws `ConfigurationError` (`CANNOT_FOLLOW`) if
 * `membersOf` names a group that cannot decide its membership.
 *
 * The program's choice matters only until the log's first membership change, which records the inheriting groups in the log. So a group
 * without `membersOf`, on a node with several logs, is linked to all of them, and inherits from the one that has recorded it.
 */
export const inheritMembership = (groups: readonly WiredGroup[], identity: NodeIdentity): readonly WiredGroup[] => {
  const logs = groups.filter(({ protocol }) => protocol.changesMembers === 'by call');
  const followers = new Map<WiredGroup, DependentGroup[]>();
  const linked = groups.map((group): WiredGroup => {
    const { follows } = group.protocol;
    if (follows === undefined) return group;
    const candidates = follows.group === undefined ? eligibleLogs(logs, identity) : [logByName(follows.group, group, groups, identity)];
    const [first] = candidates;
    if (first === undefined) return group;
    const roles = rolesOn(identity, group).map(({ name }) => name);
    const onlyIfListed = candidates.length > 1;
    for (const log of candidates)
      followers.set(log, [...(followers.get(log) ?? []), { name: group.group.name, roles, refuses: follows.refuses, onlyIfListed }]);
    group.container.bind(MEMBERSHIP_SOURCES).toConstantValue(candidates.map((log) => log.group.name));
    return onlyIfListed ? group : { ...group, membersOf: first.group.name };
  });
  for (const [{ container }, dependents] of followers) container.bind(DEPENDENT_GROUPS).toConstantValue(dependents);
  return linked;
};

const eligibleLogs = (logs: readonly WiredGroup[], identity: NodeIdentity): readonly WiredGroup[] =>
  leadersWithoutProposer(identity).length === 0 ? logs : [];

/**
 * Returns the nodes that may become leader but have no proposer role. In a membership change, they could not migrate the state of a group
 * that inherits the log's members.
 */
const leadersWithoutProposer = ({ topology }: NodeIdentity): readonly string[] =>
  topology.playing('leader').filter((node) => !topology.plays(node, 'proposer'));

const logByName = (name: string, { group }: WiredGroup, groups: readonly WiredGroup[], identity: NodeIdentity): WiredGroup => {
  const refuse = (why: string): never => {
    throw new ConfigurationError('CANNOT_FOLLOW', `group ${group.name} has membersOf: ${JSON.stringify(name)}, ${why}`);
  };
  const log = groups.find((other) => other.group.name === name);
  if (log === undefined) return refuse(`but this node has no such group; it has ${groups.map((other) => other.group.name).join(', ')}`);
  if (log.protocol.changesMembers !== 'by call') return refuse('which does not manage its own membership. Name a multiPaxos() group');
  const withoutProposer = leadersWithoutProposer(identity);
  if (withoutProposer.length > 0)
    return refuse(
      `but ${withoutProposer.join(', ')} can lead that group and ${withoutProposer.length === 1 ? 'has' : 'have'} no proposer role. Add the role "proposer"`,
    );
  return log;
};
