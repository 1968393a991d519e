import type { Effects } from '../../actor/effect.js';
import { PluginCodec } from '../../encoding/plugin-codec.js';
import { ConfigurationError } from '../../errors.js';
import { pluginTimerName } from './injection/plugin-stack.js';
import type { PluginWire } from './injection/plugin-tokens.js';
import type { LogProtocol } from './log-protocol-interface.js';
import { Kind } from './messages/kinds.js';
import { YIELDING_KINDS } from './messages/yielding-kinds.js';
import { laterWire } from './messages.js';
import { withYieldedKind } from './yield-kind.js';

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
  let yielding = base;
  for (const role of Object.keys(wire) as (keyof typeof wire)[]) {
    if (!(role in laterWire)) refuse(`wire names the unknown role ${role}. Use one of ${Object.keys(laterWire).join(', ')}`);
    const added = Object.entries(wire[role] ?? {}).map(([kind, codec]) => ({ plugin: name, kind, codec }));
    const reserved = ['start', ...Object.values(Kind), ...Object.keys(laterWire[role])];
    for (const { kind } of added) {
      const yields = YIELDING_KINDS.includes(kind);
      if ((reserved.includes(kind) && !yields) || Object.hasOwn(base.wire[role], kind) || plugins[role]?.has(kind))
        refuse(`${base.name} already uses the kind "${kind}". Rename your message`);
      if (yields) yielding = withYieldedKind(yielding, kind);
    }
    plugins[role] = new PluginCodec([...(plugins[role]?.messages ?? []), ...added]);
  }
  return { ...yielding, name: `${base.name}+${name}`, wireName: base.wireName ?? base.name, plugins };
};

/** Cache of `withPlugin`. Thousands of groups may have the same protocol and plug-ins, and then share their codecs. */
const combined = new WeakMap<LogProtocol, WeakMap<PluginWire, LogProtocol>>();

const withoutVersion = (name: string): string => name.replace(/\/\d[\d.]*$/, '');

/** Adds the name and the messages of a `plugin(…)` part to `base`. Throws `ConfigurationError` (`OVERLAPPING_PARTS`, `BAD_OPTION`). */
export const withPlugin = (base: LogProtocol, plugin: PluginWire): LogProtocol => {
  const { name, messages } = plugin;
  if (`${base.name}+`.includes(`+${name}+`))
    throw new ConfigurationError('OVERLAPPING_PARTS', `a group has two plug-ins named ${name}. Remove one, or give each its own name`);
  const other = base.name.split('+').find((each, i) => i > 0 && withoutVersion(each) === withoutVersion(name));
  if (other !== undefined)
    throw new ConfigurationError('OVERLAPPING_PARTS', `a group has two versions of one plug-in, ${other} and ${name}. Remove one`);
  const byPlugin = combined.get(base) ?? new WeakMap<PluginWire, LogProtocol>();
  const protocol = byPlugin.get(plugin) ?? withRollingPlugin(base, name, messages, {});
  combined.set(base, byPlugin.set(plugin, protocol));
  return protocol;
};

/** Returns the effects for the handlers of a rolling variant, whose timers must not replace those of the role or of other variants. */
export const withOwnTimers = (effects: Effects, plugin: string): Effects => {
  const own: Effects = Object.create(effects);
  own.startTimer = (name, delay, message) => effects.startTimer(pluginTimerName(plugin, name), delay, message);
  own.stopTimer = (name) => effects.stopTimer(pluginTimerName(plugin, name));
  return own;
};
