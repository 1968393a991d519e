import { PluginCodec } from '../../encoding/plugin-codec.js';
import { ConfigurationError } from '../../errors.js';
import { type PluginWire, withoutVersion } from './injection/plugin-tokens.js';
import type { LogProtocol } from './log-protocol-interface.js';
import { Kind } from './messages/kinds.js';
import { laterWire } from './messages.js';

/** Cache of `withPlugin`. Thousands of groups may have the same protocol and plug-ins, and then share their codecs. */
const combined = new WeakMap<LogProtocol, WeakMap<PluginWire, LogProtocol>>();

/**
 * Adds the name and the messages of a plug-in to `base`, and keeps the wire format of `base`. Throws `ConfigurationError`
 * (`OVERLAPPING_PARTS`, `BAD_OPTION`).
 */
export const withPlugin = (base: LogProtocol, plugin: PluginWire): LogProtocol => {
  const { name } = plugin;
  if (`${base.name}+`.includes(`+${name}+`))
    throw new ConfigurationError('OVERLAPPING_PARTS', `a group has two plug-ins named ${name}. Remove one, or give each its own name`);
  const other = base.name.split('+').find((each, i) => i > 0 && withoutVersion(each) === withoutVersion(name));
  if (other !== undefined)
    throw new ConfigurationError('OVERLAPPING_PARTS', `a group has two versions of one plug-in, ${other} and ${name}. Remove one`);
  const byPlugin = combined.get(base) ?? new WeakMap<PluginWire, LogProtocol>();
  const protocol = byPlugin.get(plugin) ?? withMessages(base, plugin);
  combined.set(base, byPlugin.set(plugin, protocol));
  return protocol;
};

const withMessages = (base: LogProtocol, { name, messages }: PluginWire): LogProtocol => {
  const plugins = { ...base.plugins };
  for (const role of Object.keys(messages) as (keyof typeof messages)[]) {
    const added = Object.entries(messages[role] ?? {}).map(([kind, codec]) => ({ plugin: name, kind, codec }));
    const reserved = ['start', ...Object.values(Kind), ...Object.keys(laterWire[role])];
    for (const { kind } of added)
      if (reserved.includes(kind) || Object.hasOwn(base.wire[role], kind) || plugins[role]?.has(kind))
        throw new ConfigurationError('BAD_OPTION', `${name}: ${base.name} already uses the kind "${kind}". Rename your message`);
    plugins[role] = new PluginCodec([...(plugins[role]?.messages ?? []), ...added]);
  }
  return { ...base, name: `${base.name}+${name}`, wireName: base.wireName ?? base.name, plugins };
};
