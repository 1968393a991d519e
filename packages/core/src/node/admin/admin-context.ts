import type { SchedulerLike } from 'rxjs';
import type { Address, AddressBook } from '../../actor/address.js';
import type { ActorSystem } from '../../actor/system.js';
import { ConfigurationError } from '../../errors.js';
import { oneLine } from '../../text/one-line.js';
import type { RoleDefinition } from '../../wiring/protocol.js';
import type { NodeIdentity } from '../../wiring/tokens.js';
import { nameOf, type ResolvedGroup, rolesOn } from '../startup/parts.js';

/** The context that admin calls need to send requests to a node's leader roles. */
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
export const checkOptions = (options: object, known: readonly string[]): void => {
  const unknown = Object.keys(options).find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new ConfigurationError('BAD_OPTION', `there is no option ${oneLine(unknown)}; there are ${known.join(', ')}`);
};

/** Returns the groups with these names, or all groups if `names` is undefined. Throws `ConfigurationError` (`UNKNOWN_GROUP`). */
export const groupsNamed = ({ identity, groups }: AdminContext, names: readonly string[] | undefined): readonly ResolvedGroup[] => {
  for (const name of names ?? [])
    if (!groups.some(({ group }) => group.name === name))
      throw new ConfigurationError('UNKNOWN_GROUP', `node ${nameOf(identity)} has no group ${JSON.stringify(name)}`);
  return groups.filter(({ group }) => names?.includes(group.name) ?? true);
};

/** Returns the addresses of the group's roles on this node that match `isMeant`. */
export const matchingRoles = (
  { identity, addresses }: AdminContext,
  { group, protocol }: ResolvedGroup,
  isMeant: (role: RoleDefinition) => boolean | undefined,
): readonly Address[] =>
  rolesOn(identity, protocol)
    .filter(isMeant)
    .map(({ name }) => addresses.of(identity.self, group.name, name));

/** Formats group names for a message, or only their count if there are more than three. */
export const formatGroupNames = (groups: readonly string[]): string =>
  groups.length > 3 ? `${groups.length} groups` : groups.length === 1 ? `group ${groups[0]}` : `groups ${groups.join(', ')}`;
