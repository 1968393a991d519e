import { PluginCodec } from '../../encoding/plugin-codec.js';
import { ConfigurationError } from '../../errors.js';
import type { LogProtocol } from './log-protocol-interface.js';
import { Kind } from './messages/kinds.js';
import { laterWire } from './messages.js';

/**
 * Adds the messages of a rolling plug-in to `base`, and keeps the wire format of `base`. `overrides` are the plug-in's other options, on
 * which all nodes would have to agree. Throws `ConfigurationError` (`BAD_OPTION`).
 */
export const withRollingPlugin = (base: LogProtocol, name: string, wire: Partial<LogProtocol['wire']>, overrides: object): LogProtocol => {
  const refuse = (problem: string): never => {
    throw new ConfigurationError('BAD_OPTION', `${name}: ${problem}`);
  };
  for (const [option, value] of Object.entries(overrides))
    if (value !== undefined)
      refuse(`a rolling plug-in can only add messages and handlers, but this one sets ${option}. Remove that option, or remove rolling`);
  const plugins = { ...base.plugins };
  for (const role of Object.keys(wire) as (keyof typeof wire)[]) {
    if (!(role in laterWire)) refuse(`wire names the unknown role ${role}. Use one of ${Object.keys(laterWire).join(', ')}`);
    const added = Object.entries(wire[role] ?? {}).map(([kind, codec]) => ({ plugin: name, kind, codec }));
    const reserved = ['start', ...Object.values(Kind), ...Object.keys({ ...base.wire[role], ...laterWire[role] })];
    for (const { kind } of added)
      if (reserved.includes(kind) || plugins[role]?.has(kind)) refuse(`${base.name} already uses the kind "${kind}". Rename your message`);
    plugins[role] = new PluginCodec([...(plugins[role]?.messages ?? []), ...added]);
  }
  return { ...base, name: `${base.name}+${name}`, wireName: base.wireName ?? base.name, plugins };
};
