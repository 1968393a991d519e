import { defer, filter, map, Subject } from 'rxjs';
import type { Actor } from '../../../actor/actor.js';
import type { Address } from '../../../actor/address.js';
import type { Effect } from '../../../actor/effect.js';
import type { Envelope, Message } from '../../../actor/envelope.js';
import { react } from '../../../actor/react.js';
import { methodsOf, type RoleFactory } from '../../../actor/role.js';
import { ConfigurationError } from '../../../errors.js';
import type { Placement } from '../shared/role-placement.js';
import { checkedActor, inFrontOf, isAdmission, together } from './injected-actor.js';
import { checkHandlers, injectedHandlers, refuseRole } from './injected-handlers.js';
import { contextOfPlugin } from './plugin-context.js';
import type { ResolvedPluginRole } from './plugin-tokens.js';
import type { BuiltInRole } from './role-actor.js';
import type { RoleActor } from './role-tokens.js';

/** The kinds of message of one role on one node. The first two sets are filled when the built-in role is created. */
interface RoleKinds {
  readonly builtIn: Set<string>;
  /** The kinds that the common handlers take, which no plug-in receives. */
  readonly common: Set<string>;
  /** The kinds that the role's plug-ins declare. */
  readonly declared: ReadonlySet<string>;
}

/**
 * Stacks plug-ins in front of a role, the first one innermost. `actorOf` creates the actor below them. The messages, timers and metrics
 * of a plug-in are private to it, so that plug-ins that do not know each other can use the same names.
 */
export const withPluginRoles = (
  builtIn: BuiltInRole,
  actorOf: (builtIn: BuiltInRole) => Actor,
  placement: Placement,
  plugins: readonly ResolvedPluginRole[],
): Actor => {
  const kinds: RoleKinds = {
    builtIn: new Set(builtIn.wireKinds),
    common: new Set(),
    declared: new Set(plugins.flatMap((each) => each.kinds)),
  };
  const create = recordingKinds(builtIn.create, kinds.builtIn, plugins);
  const base = actorOf({ ...builtIn, create, createCommon: recordingKinds(builtIn.createCommon, kinds.common, plugins) });
  const bottom: Actor = (mailbox$, context) =>
    base(mailbox$.pipe(map(untagged)), context).pipe(map((effect) => tagged(effect, undefined, context.self, kinds)));
  return plugins.reduce((inner, plugin) => withPluginRole(inner, plugin, kinds, placement), bottom);
};

/** Adds the kinds that a role handles to `kinds`. Only the role itself knows its local messages, so this completes the check of the wire. */
const recordingKinds =
  (create: RoleFactory<never>, kinds: Set<string>, plugins: readonly ResolvedPluginRole[]): RoleFactory<never> =>
  (context, effects) => {
    const role = create(context, effects);
    for (const kind of methodsOf(role).keys()) {
      const owner = plugins.find((plugin) => plugin.kinds.includes(kind));
      if (owner !== undefined)
        throw new ConfigurationError(
          'BAD_OPTION',
          `${owner.plugin}: the ${context.self.role} already uses the kind "${kind}". Rename your message`,
        );
      kinds.add(kind);
    }
    return role;
  };

const withPluginRole = (inner: Actor, role: ResolvedPluginRole, kinds: RoleKinds, placement: Placement): Actor => {
  const { plugin, implementation } = role;
  const isActor = typeof implementation === 'function';
  const actor = isActor ? checkedActor(implementation as RoleActor, false, plugin) : handlersActor(role, kinds);
  const methods = isActor ? undefined : methodsOf(implementation);
  const declared = new Set(role.kinds);
  const timerKinds = new Set<string>();

  const receives = (envelope: Envelope): boolean => {
    const { kind, [OWNER]: owner } = envelope.message as PrivateMessage;
    if (owner !== undefined) return owner.plugin === plugin;
    if (kinds.declared.has(kind)) return declared.has(kind);
    // A handler of the plug-in's timer must not swallow a built-in message that happens to have the same kind.
    if (timerKinds.has(kind) && kinds.builtIn.has(kind)) return false;
    return (methods?.has(kind) ?? true) && !kinds.common.has(kind) && !isAdmission(envelope);
  };
  const isShared = ({ message: { kind } }: Envelope): boolean => !declared.has(kind) && !timerKinds.has(kind);
  const claim = (effect: Effect, self: Address): Effect => {
    if (effect.effect === 'startTimer' && !(OWNER in effect)) {
      const { kind } = effect.message;
      if (methods?.has(kind) === false)
        refuseRole(self, plugin, `has no method ${kind} for the message of its timer. Add that method to ${describe(implementation)}`);
      timerKinds.add(kind);
    }
    return tagged(effect, plugin, self, kinds);
  };
  const isolated: RoleActor = (mailbox$, context, builtIn) =>
    actor(mailbox$.pipe(map(untagged)), contextOfPlugin(context, plugin, placement), (delegated$) =>
      builtIn(delegated$.pipe(filter(isShared)), context),
    ).pipe(map((effect) => claim(effect, context.self)));
  return inFrontOf(inner, isolated, receives);
};

/** Names a plug-in's object with handlers in an error message. */
const describe = ({ constructor: type }: object): string => (type?.name && type !== Object ? `class ${type.name}` : 'its handlers');

/** Turns a plug-in's object with handlers into an actor. It starts after the roles below it, so that it can read their state. */
const handlersActor =
  ({ plugin, kinds: declared, implementation }: ResolvedPluginRole, kinds: RoleKinds): RoleActor =>
  (mailbox$, context, builtIn) => {
    const { self } = context;
    const delegated$ = new Subject<Envelope>();
    const own$ = defer(() => {
      const methods = methodsOf(implementation);
      for (const kind of declared)
        if (!methods.has(kind))
          refuseRole(self, plugin, `has no method ${kind} for the message that the plug-in declares. Add that method`);
      checkHandlers(implementation, new Set([...kinds.builtIn, ...declared]), self, plugin);
      return react(injectedHandlers(implementation, (message, from) => delegated$.next({ from, to: self, message })))(mailbox$, context);
    });
    return together(builtIn(delegated$, context), own$);
  };

/** Marks a timer's effects as having an owner, and holds the owner of a private message. */
const OWNER = Symbol('owner');

/** The message of a timer, or an undeclared message that a role sends itself. */
interface PrivateMessage extends Message {
  /** The plug-in that will receive the message, or undefined for the role below all plug-ins, and the message as it was given. */
  readonly [OWNER]?: { readonly plugin: string | undefined; readonly message: Message };
}

/** Returns the name under which the node runs a plug-in's timer. */
const pluginTimerName = (plugin: string, name: string): string => `plug-in ${plugin}: ${name}`;

/** Makes `plugin` the owner of a timer or a private message, unless the effect has come from further down the stack. */
const tagged = (effect: Effect, plugin: string | undefined, self: Address, { builtIn, common, declared }: RoleKinds): Effect => {
  if (effect.effect === 'send') {
    const { to, message } = effect;
    if (to.role !== self.role || to.node !== self.node || to.group !== self.group || OWNER in message) return effect;
    const isKnown = builtIn.has(message.kind) || common.has(message.kind) || declared.has(message.kind);
    return isKnown ? effect : { ...effect, message: ownedBy(plugin, message) };
  }
  if ((effect.effect !== 'startTimer' && effect.effect !== 'stopTimer') || OWNER in effect) return effect;
  const owned = { ...effect, [OWNER]: true, name: plugin === undefined ? effect.name : pluginTimerName(plugin, effect.name) };
  return owned.effect === 'stopTimer' ? owned : { ...owned, message: ownedBy(plugin, owned.message) };
};

const ownedBy = (plugin: string | undefined, message: Message): PrivateMessage => ({ ...message, [OWNER]: { plugin, message } });

const untagged = (envelope: Envelope): Envelope => {
  const owner = (envelope.message as PrivateMessage)[OWNER];
  return owner === undefined ? envelope : { ...envelope, message: owner.message };
};
