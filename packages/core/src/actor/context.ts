import type { SchedulerLike } from 'rxjs';
import { ConfigurationError } from '../errors.js';
import type { ActorContext, RecoveredRole } from './actor.js';
import { type Address, EVERY_NODE } from './address.js';
import type { SystemParts } from './system.js';

/** Holds an actor's persisted data until it is released. */
export interface Memory {
  recovered: RecoveredRole | undefined;
}

const MEMORY = Symbol('memory');

/** The `recovered` getter, shared by all contexts. Objects with their own getter are slow and use several times as much memory. */
const RECOVERED: PropertyDescriptor = {
  configurable: true,
  enumerable: true,
  get(this: ActorContext & { readonly [MEMORY]: Memory }): RecoveredRole {
    const { recovered } = this[MEMORY];
    if (recovered === undefined) throw subscribedLate(this.self);
    return recovered;
  },
};

const SHARED = new WeakMap<SystemParts, Map<unknown, unknown>>();

const sharedIn = <T>(parts: SystemParts, type: new () => T): T => {
  const instances = SHARED.get(parts) ?? new Map<unknown, unknown>();
  SHARED.set(parts, instances);
  if (!instances.has(type)) instances.set(type, new type());
  return instances.get(type) as T;
};

/** Builds the `ActorContext` for the actor at `self`. */
export const contextOf = (parts: SystemParts, self: Address, memory: Memory, scheduler: SchedulerLike): ActorContext => {
  const { sampling } = parts.tracer;
  const context: Omit<ActorContext, 'recovered'> & { readonly [MEMORY]: Memory } = {
    self,
    generation: parts.generation,
    random: parts.random,
    logger: parts.logger,
    tracing: parts.tracer.rules,
    ...(sampling !== undefined && { samples: (number) => sampling.has(number) }),
    [MEMORY]: memory,
    gauges: {},
    ...(parts.meterOf !== undefined && { meter: parts.meterOf(self.group) }),
    scheduler,
    now: () => parts.scheduler.now(),
    wallClock: parts.wallClock,
    freeBytes: () => parts.journal.freeBytes?.() ?? Number.POSITIVE_INFINITY,
    pulseOf: (node) => parts.pulseOf?.(node),
    watchNodes: () => parts.watchNodes?.(),
    lostAt: (node) => parts.lostAt?.(node),
    lag: () => parts.lag?.() ?? 0,
    everywhere: (role) => (parts.broadcasts ? parts.addresses.of(EVERY_NODE, self.group, role) : undefined),
    shared: (type) => sharedIn(parts, type),
    address: (role: string, node = parts.node, group = self.group) => parts.addresses.of(node, group, role),
  };
  Object.defineProperty(context, 'recovered', RECOVERED);
  return context as typeof context & Pick<ActorContext, 'recovered'>;
};

/** Returns the error for a late subscription. Without its persisted state, an acceptor would vote against its own promises. */
const subscribedLate = ({ node, group, role }: Address): ConfigurationError =>
  new ConfigurationError(
    'LATE_ACTOR',
    `the ${role} of group ${group} on node ${node} was subscribed to late or a second time, when the data that it had persisted were released; a decorator must subscribe to its actor exactly once, without delay`,
  );
