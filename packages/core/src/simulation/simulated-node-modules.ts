import { ContainerModule, type ResolutionContext, type ServiceIdentifier } from 'inversify';
import { tap } from 'rxjs';
import type { Message } from '../actor/envelope.js';
import type { Invariant } from '../consensus/simulation-observer-types.js';
import { OverloadedError } from '../errors.js';
import { decorate } from '../wiring/decorate-actors.js';
import { Group } from '../wiring/group.js';
import { type GroupLike, groupOf } from '../wiring/group-like.js';
import { LOGGER, MEMORY, RANDOM, SCHEDULER, STATE_MACHINE, TRACING, TRANSPORT, WALL_CLOCK } from '../wiring/injection-tokens.js';
import { type ClientPort, PROTOCOL } from '../wiring/protocol.js';
import { ALL_ROLES } from '../wiring/topology.js';
import { wrapProtocol } from '../wiring/wrap-protocol.js';
import type { NodeParts } from './host.js';
import type { Overload } from './overload.js';

/**
 * Binds the simulated scheduler, RNG, clock and network for one incarnation of a node, with the tracing that the world needs, and forwards
 * its log messages to observers. The caller must add a storage.
 */
export const simulated = ({ id, scheduler, random, wallClock, transport, tracing, observer }: NodeParts): ContainerModule =>
  new ContainerModule(({ bind }) => {
    bind(TRACING).toConstantValue(tracing);
    bind(SCHEDULER).toConstantValue(scheduler);
    bind(RANDOM).toConstantValue(random);
    bind(WALL_CLOCK).toConstantValue(wallClock);
    bind(TRANSPORT).toConstantValue(transport);
    // Never report low memory, because the real memory usage of this process would make simulations nondeterministic.
    bind(MEMORY).toConstantValue({ isShort: () => false });
    bind(LOGGER).toConstantValue({
      debug: () => {},
      info: (message, details) => observer.logged(id, 'info', message, details),
      warn: (message, details) => observer.logged(id, 'warn', message, details),
      error: (message, details) => observer.logged(id, 'error', message, details),
    });
  });

/** Returns a copy of the group with a part that passes its instance of `service` through `wrap`. */
export const withActivation = <Client, Service>(
  { name, parts }: Group<Client>,
  service: ServiceIdentifier<Service>,
  wrap: (instance: Service, context: ResolutionContext) => Service,
): Group<Client> =>
  new Group(name, [
    ...parts,
    new ContainerModule(({ onActivation }) => onActivation(service, (context, instance) => wrap(instance, context))),
  ]);

/** Returns a copy of the group that registers its state machine with the simulator, which compares the states of all replicas. */
export const withStateChecker = <Client>(nodeParts: NodeParts, part: GroupLike<Client>): Group<Client> =>
  withActivation(groupOf(part), STATE_MACHINE, (machine) => nodeParts.watch(machine));

/** Returns a copy of the group whose state machine takes CPU time for each command and read. */
export const withCosts = <Client>({ scheduler }: NodeParts, group: Group<Client>, { commandMs = 0, readMs = 0 }: Overload): Group<Client> =>
  withActivation(group, STATE_MACHINE, (machine) => {
    const [apply, query] = [machine.apply.bind(machine), machine.query.bind(machine)];
    machine.apply = (command, at) => {
      scheduler.spend(commandMs);
      return apply(command, at);
    };
    machine.query = (request) => {
      scheduler.spend(readMs);
      return query(request);
    };
    return machine;
  });

/** Wraps a group so that callers are refused while the node's queue is flagged as full. Actually filling the queue would take too long. */
export const withSimulatedOverload = <Client>({ id, isFull }: NodeParts, group: Group<Client>): Group<Client> =>
  withActivation(group, PROTOCOL, (protocol) => {
    const client = (port: ClientPort): unknown => {
      const send = (message: Message): void => {
        if (isFull()) throw new OverloadedError(`the queue of node ${id} is full`);
        port.send(message);
      };
      return protocol.client(Object.create(port, { send: { value: send } }));
    };
    return wrapProtocol(protocol, { client });
  });

/**
 * Returns container modules that wrap a node's actors, to report the messages that they receive and the data that they recover to the
 * observers that need them. Other modules that wrap an actor must come before these.
 */
export const observeMessages = (
  { observer }: NodeParts,
  observing: readonly Pick<Invariant, 'overhears' | 'recalls'>[],
): readonly ContainerModule[] => {
  const observedRoles = new Set(observing.flatMap(({ overhears = [] }) => overhears));
  const recoveryRoles = new Set(observing.flatMap(({ recalls = [] }) => recalls));
  return [...new Set([...observedRoles, ...recoveryRoles])].map((role) =>
    decorate(role, (actor) => (mailbox$, context) => {
      if (recoveryRoles.has(role)) observer.recovered(context.self, context.recovered, context.generation);
      return actor(observedRoles.has(role) ? mailbox$.pipe(tap((envelope) => observer.received(envelope))) : mailbox$, context);
    }),
  );
};

/**
 * Returns a module that adds a simulated crash point at every effect (output) of a node's actors, so that the node can crash between any
 * two.
 */
export const interruptible = ({ scheduler }: NodeParts): ContainerModule =>
  decorate(ALL_ROLES, (actor) => (mailbox$, context) => actor(mailbox$, context).pipe(tap(() => scheduler.markCrashPoint())));
