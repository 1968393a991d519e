/**
 * A role that a program extends may relay built-in messages to the same role on other nodes. Released plug-ins cannot declare their relays,
 * so every extended role accepts them. If it responds to the relaying peer by mistake, `FrameCodec` drops the response.
 */
import type { Container } from 'inversify';
import type { Senders } from '../../transport/frame-codec.js';
import { ACTOR_DECORATOR } from '../../wiring/decorate-actors.js';
import type { Protocol, RoleDefinition } from '../../wiring/protocol.js';
import { ALL_ROLES } from '../../wiring/topology.js';
import { PLUGIN_ROLES } from './injection/plugin-tokens.js';
import { ROLE_TOKENS, type RoleName } from './injection/role-tokens.js';
import type { LogProtocol } from './log-protocol-interface.js';
import { Kind } from './messages/kinds.js';
import { RESPONSES, sendersOf } from './senders.js';

/** The requests that an extended acceptor may relay to other acceptors, which then respond to the leader. `any` is of Fast Paxos. */
const RELAYED_BY_ACCEPTORS: readonly string[] = [Kind.accept, Kind.heartbeat, 'any'];

/** The kinds that each role may relay. Leaders and learners need no entry, because members' roles may send each other's kinds anyway. */
const IS_RELAYED: Partial<Record<RoleName, (kind: string) => boolean>> = {
  proposer: (kind) => !(kind in RESPONSES),
  acceptor: (kind) => RELAYED_BY_ACCEPTORS.includes(kind),
};

/** The role factories that are based on Synod's own. The mark is on the function, because a spread would copy a protocol's property. */
const origins = new WeakMap<object, 'built-in' | 'extended'>();

/** Marks the role factories of one of Synod's own protocols. */
export const withBuiltInRoles = <Roles extends Pick<LogProtocol, RoleName>>(protocol: Roles): Roles => {
  for (const role of Object.keys(ROLE_TOKENS) as RoleName[]) origins.set(protocol[role], 'built-in');
  return protocol;
};

/** Passes the mark of `inner` on to the factory that wraps it. */
export const inheritOrigin = <Factory extends object>(inner: object, isExtended: boolean, outer: Factory): Factory => {
  const origin = origins.get(inner);
  if (origin !== undefined) origins.set(outer, isExtended ? 'extended' : origin);
  return outer;
};

/** Returns true if a program has written the role itself, so that it may send any kind. */
export const isCustomRole = (factory: object): boolean => !origins.has(factory);

export type SenderTables = Readonly<Record<RoleName, Required<Pick<RoleDefinition, 'senders' | 'sendersIfExtended'>>>>;

/** Returns the senders that each role accepts. A role that the variant itself extends or replaces always accepts relayed messages. */
export const senderTablesOf = (protocol: LogProtocol): SenderTables => {
  const strict = sendersOf(protocol);
  const tablesOf = (role: RoleName): SenderTables[RoleName] => {
    const withRelays: Senders = Object.fromEntries(
      Object.entries(strict[role]).map(([kind, roles]) => [kind, IS_RELAYED[role]?.(kind) ? [...roles, role] : roles]),
    );
    return { senders: origins.get(protocol[role]) === 'built-in' ? strict[role] : withRelays, sendersIfExtended: withRelays };
  };
  return { proposer: tablesOf('proposer'), leader: tablesOf('leader'), acceptor: tablesOf('acceptor'), learner: tablesOf('learner') };
};

/** Returns the roles for which a group's container has a plug-in, an implementation or a decorator. */
export const extendedRolesOf = ({ roles }: Protocol, container: Container): readonly string[] => {
  const decorators = container.isBound(ACTOR_DECORATOR) ? container.getAll(ACTOR_DECORATOR, { chained: true }) : [];
  const isExtended = ({ name, sendersIfExtended }: RoleDefinition): boolean =>
    sendersIfExtended !== undefined &&
    (container.isBound(ROLE_TOKENS[name as RoleName]) ||
      container.isBound(PLUGIN_ROLES[name as RoleName]) ||
      decorators.some(({ role }) => role === name || role === ALL_ROLES));
  return roles.filter(isExtended).map(({ name }) => name);
};

/** Returns the senders that a role accepts in a group with these extended roles. */
export const acceptedSenders = (role: RoleDefinition, extendedRoles: readonly string[] = []): Senders | undefined =>
  extendedRoles.includes(role.name) ? role.sendersIfExtended : role.senders;
