/**
 * Gives each plug-in its own gauge names. Its gauges are stored among those of its role under reserved keys, so they reach the main thread
 * like any other gauge.
 */

import { exposeGauges } from '../../../actor/expose-computed-gauges.js';
import type { ProtocolStatus } from '../../../status/closed-status.js';
import type { Gauges, RoleGauges } from '../../../status/role-gauges.js';

/** A reserved key has this character before the plug-in's name, and before the gauge's name. */
const SEPARATOR = '\0';

/** Returns the `context.gauges` of a plug-in. It writes only its own gauges. A name that it has not written reads the built-in gauge. */
export const gaugesOfPlugin = (ofRole: RoleGauges, plugin: string): RoleGauges => {
  const own: RoleGauges = {};
  const keyOf = (name: string | symbol): string => SEPARATOR + plugin + SEPARATOR + String(name);
  const ownerOf = (name: string | symbol): RoleGauges => (Object.hasOwn(own, name) ? own : ofRole);
  const publish = (name: string | symbol): RoleGauges => {
    if (typeof name === 'string' && !Object.hasOwn(own, name))
      exposeGauges<Record<string, unknown>>(ofRole, { [keyOf(name)]: () => own[name] });
    return own;
  };
  return new Proxy(own, {
    get: (_, name) => Reflect.get(ownerOf(name), name),
    has: (_, name) => name in ownerOf(name),
    getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(ownerOf(name), name),
    ownKeys: () => [...new Set([...Object.keys(ofRole).filter((key) => !key.startsWith(SEPARATOR)), ...Reflect.ownKeys(own)])],
    set: (_, name, value) => Reflect.set(publish(name), name, value),
    defineProperty: (_, name, descriptor) => Reflect.defineProperty(publish(name), name, descriptor),
    deleteProperty: (_, name) => Reflect.deleteProperty(own, name) && delete ofRole[keyOf(name)],
  });
};

/** The fields of `GroupStatus` that a node may lack. Tools would misread a plug-in's gauge in their place. */
const OPTIONAL_FIELDS: ReadonlySet<string> = new Set<keyof ProtocolStatus>([
  'ballot',
  'applied',
  'quarantined',
  'health',
  'stallReason',
  'catchingUp',
  'members',
  'membersVersion',
  'noVote',
  'noVoteDiagnosis',
  'isBecomingVoter',
  'lostData',
  'isNew',
  'lackedBy',
  'clientsRefusedBy',
  'isCopyingState',
  'overloaded',
  'queueMs',
  'readQueueMs',
  'hasExecutionBacklog',
  'hasGroupBacklog',
]);

/**
 * Replaces the reserved keys in `status` with the field `pluginGauges`. A gauge also becomes a field of its own, unless a built-in field has
 * its name.
 */
export const withPluginGauges = (status: Record<string, unknown>, gauges: Gauges): Record<string, unknown> => {
  const fields: Record<string, unknown> = {};
  let pluginGauges: Record<string, Record<string, Record<string, unknown>>> | undefined;
  for (const role of ['acceptor', 'learner', 'proposer', 'leader'])
    for (const key in gauges[role]) {
      if (!key.startsWith(SEPARATOR)) continue;
      delete status[key];
      const end = key.indexOf(SEPARATOR, 1);
      const [plugin, name, value] = [key.slice(1, end), key.slice(end + 1), gauges[role][key]];
      const byRole = ((pluginGauges ??= {})[plugin] ??= {});
      (byRole[role] ??= {})[name] = value;
      if (!OPTIONAL_FIELDS.has(name)) fields[name] = value;
    }
  return pluginGauges === undefined ? status : ({ ...fields, ...status, pluginGauges } satisfies ProtocolStatus);
};
