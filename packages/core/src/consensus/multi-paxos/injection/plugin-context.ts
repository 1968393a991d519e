import type { ActorContext } from '../../../actor/actor.js';
import { ConfigurationError } from '../../../errors.js';
import { NodeInfoPoller } from '../leader/peers/node-info-poller.js';
import { MembershipView } from '../shared/membership-view.js';
import type { Placement } from '../shared/role-placement.js';
import { gaugesOfPlugin } from '../status/plugin-gauges.js';
import { ROLE_TOKENS, type RoleName } from './role-tokens.js';

/** The key of `PluginPeers` in a plug-in's context. A plug-in's package may load its own copy of Synod. */
const PEERS = Symbol.for('@synod/core/plugin-peers');

interface PluginPeers {
  members(role: RoleName | undefined): readonly string[];
  runsPlugin(node: string): boolean;
}

/** Returns the context of one plug-in in a role: that of the role, with the plug-in's own gauges and meter. */
export const contextOfPlugin = <Context extends ActorContext>(context: Context, plugin: string, placement: Placement): Context => {
  const view = MembershipView.of(placement);
  const peers: PluginPeers = {
    members: (role) => (role === undefined ? view.members : [...view[`${role}s`]]),
    runsPlugin: (node) => node === context.self.node || (NodeInfoPoller.of(context)?.pluginsOf(node).includes(plugin) ?? false),
  };
  const meter = context.meter?.ofPlugin?.(plugin);
  const replaced = { gauges: gaugesOfPlugin(context.gauges, plugin), ...(meter && { meter }), [PEERS]: peers };
  // A spread would call the getter `recovered`, and keep that data in memory.
  return Object.create(Object.getPrototypeOf(context), {
    ...Object.getOwnPropertyDescriptors(context),
    ...Object.getOwnPropertyDescriptors(replaced),
  });
};

const peersOf = (context: ActorContext, caller: string, role?: RoleName): PluginPeers => {
  const peers = (context as { readonly [PEERS]?: PluginPeers } | undefined)?.[PEERS];
  if (peers !== undefined && (role === undefined || role === context.self.role)) return peers;
  throw new ConfigurationError('BAD_PART', `${caller} was given another context. Pass the context of a plug-in's ${role ?? 'role'}`);
};

/**
 * Returns the group's current members, or those that have `role`, as far as the plug-in's own role knows. Throws `ConfigurationError`
 * (`BAD_PART`) unless `context` is a plug-in's, and `BAD_OPTION` for an unknown role.
 */
export const membersOf = (context: ActorContext, role?: RoleName): readonly string[] => {
  if (role !== undefined && !Object.hasOwn(ROLE_TOKENS, role))
    throw new ConfigurationError('BAD_OPTION', `membersOf got the unknown role ${role}. Use one of ${Object.keys(ROLE_TOKENS).join(', ')}`);
  return peersOf(context, 'membersOf').members(role);
};

/**
 * Returns true if `node` is this node, or a member that is known to run a plug-in of the same name. The answer is a hint: it is false until
 * the member has answered a poll, and stays true for a moment after it has restarted without the plug-in. Throws `ConfigurationError`
 * (`BAD_PART`) unless `context` is that of a plug-in's leader role.
 */
export const runsPlugin = (context: ActorContext, node: string): boolean => peersOf(context, 'runsPlugin', 'leader').runsPlugin(node);
