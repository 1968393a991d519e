import type { Container } from 'inversify';
import { PLUGIN_ROLES } from '../consensus/multi-paxos/injection/plugin-tokens.js';
import { ROLE_TOKENS, type RoleName } from '../consensus/multi-paxos/injection/role-tokens.js';
import { ACTOR_DECORATOR } from '../wiring/decorate-actors.js';
import type { Protocol, RoleDefinition } from '../wiring/protocol.js';
import { ALL_ROLES } from '../wiring/topology.js';
import { copyProtocol } from './copy-protocol.js';

/** Lets each role that the program extends in the group's `container` receive the messages that its peers relay. */
export const withSendersOfExtendedRoles = (protocol: Protocol, container: Container): Protocol => {
  const decorators = container.isBound(ACTOR_DECORATOR) ? container.getAll(ACTOR_DECORATOR, { chained: true }) : [];
  const isExtended = ({ name, sendersIfExtended }: RoleDefinition): boolean =>
    sendersIfExtended !== undefined &&
    (container.isBound(ROLE_TOKENS[name as RoleName]) ||
      container.isBound(PLUGIN_ROLES[name as RoleName]) ||
      decorators.some(({ role }) => role === name || role === ALL_ROLES));
  if (!protocol.roles.some(isExtended)) return protocol;
  const roles = protocol.roles.map((role) => (isExtended(role) ? { ...role, senders: role.sendersIfExtended ?? {} } : role));
  return copyProtocol(protocol, { roles });
};
