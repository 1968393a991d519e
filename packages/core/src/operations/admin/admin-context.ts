import { filter, Observable, type SchedulerLike } from 'rxjs';
import type { ActorSystem } from '../../actor/actor-system.js';
import type { Address, AddressBook } from '../../actor/address.js';
import { ConfigurationError, RefusedError } from '../../errors.js';
import type { BuiltInEvent, BuiltInEventName } from '../../status/events.js';
import { unknownOptions } from '../../text/option-names.js';
import { oneLine } from '../../text/sanitize-line.js';
import type { NodeIdentity } from '../../wiring/injection-tokens.js';
import type { RoleDefinition } from '../../wiring/protocol.js';
import { nameOf, type ResolvedGroup, rolesOn } from '../../wiring/resolved-group.js';

/** The components of a node that operator calls, such as a leadership transfer, need to reach the roles that lead its groups. */
export interface AdminContext {
  readonly identity: NodeIdentity;
  readonly groups: readonly ResolvedGroup[];
  readonly addresses: AddressBook;
  readonly system: ActorSystem;
  readonly scheduler: SchedulerLike;
  leaderOf(group: ResolvedGroup): string | undefined;
}

/**
 * Rejects unknown options, because a misspelled one would make the call do more than intended. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const checkOptions = (options: object, allowed: readonly string[]): void => {
  for (const unknown of unknownOptions(options, allowed))
    throw new ConfigurationError('BAD_OPTION', `there is no option ${oneLine(unknown)}; there are ${allowed.join(', ')}`);
};

/** Returns the groups with these names, or all groups if `names` is undefined. Throws `ConfigurationError` (`UNKNOWN_GROUP`). */
export const groupsNamed = (
  { identity, groups }: Pick<AdminContext, 'identity' | 'groups'>,
  names?: readonly string[],
): readonly ResolvedGroup[] => {
  for (const name of names ?? [])
    if (!groups.some(({ group }) => group.name === name))
      throw new ConfigurationError('UNKNOWN_GROUP', `node ${nameOf(identity)} has no group ${JSON.stringify(name)}`);
  return groups.filter(({ group }) => names?.includes(group.name) ?? true);
};

export const matchingRoles = (
  { identity, addresses }: AdminContext,
  resolved: ResolvedGroup,
  matches: (role: RoleDefinition) => boolean | undefined,
): readonly Address[] =>
  rolesOn(identity, resolved)
    .filter(matches)
    .map(({ name }) => addresses.of(identity.self, resolved.group.name, name));

/** Formats group names for a message, or only their count if there are more than three. */
export const formatGroupNames = (groups: readonly string[]): string =>
  groups.length > 3 ? `${groups.length} groups` : groups.length === 1 ? `group ${groups[0]}` : `groups ${groups.join(', ')}`;

export const leads = (node: AdminContext, group: ResolvedGroup): boolean => node.leaderOf(group) === node.identity.self;

export const notLeadingError = (node: AdminContext, groups: readonly ResolvedGroup[]): RefusedError => {
  const others = groups.filter((group) => !leads(node, group));
  const leaders = [...new Set(others.flatMap((group) => node.leaderOf(group) ?? []))];
  const advice = leaders.length === 0 ? 'there is currently no leader, so try again later' : `call it at ${leaders.join(' and ')}`;
  return new RefusedError(
    'NOT_LEADING',
    `node ${node.identity.self} does not lead ${formatGroupNames(others.map(({ group }) => group.name))}: ${advice}`,
  );
};

/** Calls `request` on subscription, and emits the events named `name` with which these roles respond. */
export const responses$ = <Name extends BuiltInEventName>(
  { system }: AdminContext,
  roles: readonly Address[],
  name: Name,
  request: () => void,
): Observable<BuiltInEvent<Name>> =>
  new Observable((subscriber) => {
    const notices$ = system.notices$.pipe(filter(({ from, notice }) => roles.includes(from) && notice.event === name));
    subscriber.add(notices$.subscribe(({ notice }) => subscriber.next(notice as BuiltInEvent<Name>)));
    request();
  });
