import { Container, type ContainerModule, type ServiceIdentifier } from 'inversify';
import type { Actor } from '../../actor/actor.js';
import { adaptLogger, consoleLogger, type Logger } from '../../actor/logger.js';
import { type Random, systemRandom } from '../../actor/random.js';
import { TRACING_LEVELS, type Tracing } from '../../actor/tracer.js';
import { ConfigurationError, errorFrom } from '../../errors.js';
import type { StateMachine } from '../../replication/state-machine.js';
import type { Transport } from '../../transport/transport.js';
import { ACTOR_DECORATOR, type DecoratedRole } from '../../wiring/decorate.js';
import { GROUP, type Group } from '../../wiring/group.js';
import { INITIAL_MEMBERS, identityIn } from '../../wiring/initial-members.js';
import { loadParts } from '../../wiring/load-parts.js';
import { MACHINE_RESOLVED, PREPARE_MACHINE } from '../../wiring/machine-bindings.js';
import { parentAmong } from '../../wiring/parent-container.js';
import { PROTOCOL, type Protocol, type RoleDefinition } from '../../wiring/protocol.js';
import { SCOPE, Scope } from '../../wiring/scope.js';
import { type Mode, type Steps, step } from '../../wiring/steps.js';
import {
  CERTIFICATES,
  GROUP_NAME,
  LIMITS,
  LOGGER,
  MEMORY,
  METRICS,
  NODE_IDENTITY,
  type NodeIdentity,
  ONE_OF_MANY,
  QUORUMS_AT_FIRST,
  RANDOM,
  SCHEDULER,
  STATE_MACHINE,
  STORAGE,
  TRACING,
  TRANSPORT,
  WALL_CLOCK,
} from '../../wiring/tokens.js';
import { ALL_ROLES, type Topology } from '../../wiring/topology.js';
import { memoryStorage } from '../memory-parts.js';
import { processMemory } from '../monitoring/process-memory.js';
import { monotonicScheduler } from '../monotonic-scheduler.js';
import { SERVICE } from '../service.js';
import { THREADS } from '../threads/port.js';
import { actorsIn } from '../user-actors/actor-part.js';
import { inheritMembership } from './inherit-membership.js';
import { get, missing, one, preload, withConfigurationErrors } from './resolve.js';

/** A group, and its protocol. */
export interface ResolvedGroup {
  readonly group: Group<unknown>;
  readonly protocol: Protocol;
  /** The group's initial topology. */
  readonly topology: Topology;
}

/**
 * A resolved group with the container that creates its actors. The container uses more memory than the actors, so it is released once they
 * are created.
 */
export interface WiredGroup extends ResolvedGroup {
  readonly container: Container;
  readonly machine: StateMachine | undefined;
  /** Actors by role that were resolved in advance, because they may have async dependencies. */
  readonly actors?: ReadonlyMap<string, Actor<never>>;
}

/** Returns the groups without their containers, so that these can be garbage-collected. */
export const withoutContainers = (groups: readonly WiredGroup[]): readonly ResolvedGroup[] =>
  groups.map(({ group, protocol, topology }) => ({ group, protocol, topology }));

/** Parts that replace a default. A deployment may have at most one of each. */
const SINGLETON_PARTS: readonly (readonly [ServiceIdentifier, what: string])[] = [
  [SCHEDULER, 'scheduler'],
  [WALL_CLOCK, 'wall clock'],
  [RANDOM, 'source of randomness (RANDOM)'],
  [LOGGER, 'logger'],
  [METRICS, 'metrics'],
];

function* defaults(container: Container, parent: Container | undefined, { self }: NodeIdentity): Steps<void> {
  // Rebind the logger locally, because it is adapted on activation, and that must not affect the parent's logger.
  if (parent?.isBound(LOGGER) && !container.isCurrentBound(LOGGER)) {
    const logger = yield* one(new Container({ parent }), LOGGER, 'the parent container', 'logger');
    container.bind(LOGGER).toConstantValue(logger);
  }
  container.onActivation(LOGGER, (_, logger) => adaptLogger(logger));
  const given = SINGLETON_PARTS.filter(([token]) => container.isBound(token));
  const bind = <T>(token: ServiceIdentifier<T>, value: T): void => {
    if (!container.isBound(token)) container.bind(token).toConstantValue(value);
  };
  bind(SCHEDULER, monotonicScheduler);
  bind(WALL_CLOCK, { now: () => Date.now() });
  bind<Random>(RANDOM, systemRandom());
  bind<Logger>(LOGGER, consoleLogger(self));
  bind<Tracing>(TRACING, 'off');
  if (!container.isBound(MEMORY)) container.bind(MEMORY).toDynamicValue(processMemory);
  for (const [token, what] of given) yield* one(container, token, 'the node', what);
}

/** The loaded parts of a deployment. */
export interface Deployment {
  readonly scope: Scope;
  /** The resolution mode, which determines whether bindings may be async. */
  readonly mode: Mode;
  readonly container: Container;
  readonly identity: NodeIdentity;
  /** A warning to log, unless the node's stored data explains the situation. */
  readonly doubt?: string;
}

/**
 * Creates the scope of a node with these parts. A node has one transport and one storage, even if their classes are bound in transient
 * scope.
 */
export const nodeScopeOf = (parts: readonly unknown[]): Scope => new Scope(parentAmong(parts), [TRANSPORT, STORAGE]);

/** Loads the parts of a deployment. Throws a `ConfigurationError` that names the missing part, or the two that conflict. */
export function* deploymentOf(scope: Scope, mode: Mode, given: NodeIdentity, parts: readonly ContainerModule[]): Steps<Deployment> {
  const { container } = scope;
  yield* loadParts(scope, 'the node', parts);
  const isGivenStorage = container.isBound(STORAGE);
  // A node that joins by address and has no storage is a client.
  const identity = given.join !== undefined && !isGivenStorage ? { ...given, joins: false } : given;
  container.bind(NODE_IDENTITY).toConstantValue(identity);
  yield* defaults(container, parentAmong(parts), identity);
  const transport: Transport = yield* single(container, TRANSPORT, 'transport', 'zmqTransport({ … }) or memoryTransport(network)');
  // A client has no state that must be durable.
  const isClient = !isMemberOrJoining(identity);
  if (isClient && !isGivenStorage) container.load(memoryStorage());
  yield* single(container, STORAGE, 'storage', 'fileStorage({ … }) or memoryStorage()');
  if (identity.join !== undefined && transport.whoIs === undefined)
    throw new ConfigurationError(
      'CANNOT_JOIN',
      `the transport of node ${identity.self} has a fixed set of peers, so it cannot join through an address. Instead of "join", set "cluster" to the cluster's initial topology, and add "joins: true" if the node should become a member`,
    );
  container.bind(LIMITS).toConstantValue(transport.capabilities);
  yield* preload(container, [SERVICE, CERTIFICATES, THREADS, MEMORY, TRACING, ACTOR_DECORATOR, GROUP]);
  const { self = identity.self } = transport;
  return {
    scope,
    mode,
    container,
    identity: self === identity.self ? identity : { ...identity, self, called: identity.self },
    ...(isClient && isGivenStorage && { doubt: misplaced(identity) }),
  };
}

/**
 * Resolves exactly one binding like `one`, and requires it to be a singleton. A binding in the parent container, or an alias, keeps its own
 * scope, and is rejected if that is transient.
 */
function* single<T>(container: Container, token: ServiceIdentifier<T>, what: string, example: string): Steps<T> {
  const part = yield* one(container, token, 'the node', what, example);
  if (part === get(container, token)) return part;
  throw new ConfigurationError('BAD_PART', `the ${what} of the node is created again for each use; bind it inSingletonScope()`);
}

/** Returns the name that the program gave the node. */
export const nameOf = ({ self, called = self }: NodeIdentity): string => called;

/** True if the node is a member or may become one. All other nodes are clients. */
export const isMemberOrJoining = ({ self, topology, joins = false }: NodeIdentity): boolean => joins || topology.nodes.includes(self);

/**
 * Returns the warning for a client that was given a storage. A client needs none, so this may be a listed node whose name is misspelled.
 */
const misplaced = ({ self, topology }: NodeIdentity): string =>
  `node ${self} was given a storage, but is not in the topology (${topology.nodes.join(', ')}): it joins as a client, which neither votes nor stores data. If it should be one of these nodes, correct "self"; if it is a client, omit the storage`;

/**
 * Resolves the groups of a deployment. Throws `ConfigurationError`: `MISSING_PART`, `OVERLAPPING_PARTS`, `UNKNOWN_ROLE`, or the error of a
 * protocol that cannot run on this topology.
 */
export function* groupsOf(scope: Scope, identity: NodeIdentity): Steps<readonly WiredGroup[]> {
  const { container } = scope;
  const { topology } = identity;
  const groups = container.isBound(GROUP) ? container.getAll(GROUP) : [];
  if (groups.length === 0 && actorsIn(container).length === 0)
    throw new ConfigurationError('MISSING_PART', 'the node has no group: add group(name, multiPaxos(), stateMachine)');
  const names = new Set<string>();
  const resolved: WiredGroup[] = [];
  for (const group of groups) {
    if (names.has(group.name))
      throw new ConfigurationError('OVERLAPPING_PARTS', `two groups are named ${JSON.stringify(group.name)}; give each its own name`);
    names.add(group.name);
    resolved.push(yield* resolvedGroup(scope, group, identity, groups.length > 1));
  }
  checkRoles(container, topology, resolved);
  for (const each of resolved) each.protocol.validate(each.topology);
  return inheritMembership(resolved, identity);
}

function* resolvedGroup(node: Scope, group: Group<unknown>, identity: NodeIdentity, isOneOfMany: boolean): Steps<WiredGroup> {
  const scope = new Scope(node, [STATE_MACHINE]);
  const inner = scope.container;
  inner.bind(SCOPE).toConstantValue(scope);
  const began = identity.quorumsAtFirst?.get(group.name);
  if (began !== undefined) inner.bind(QUORUMS_AT_FIRST).toConstantValue(began);
  inner.bind(GROUP_NAME).toConstantValue(group.name);
  inner.bind(ONE_OF_MANY).toConstantValue(isOneOfMany);
  const owner = `group ${group.name}`;
  if (parentAmong(group.parts) !== undefined)
    throw new ConfigurationError('BAD_PART', `parentContainer(…) is a part of ${owner}; pass it to the node instead`);
  yield* loadParts(scope, owner, group.parts);
  for (const { name } of actorsIn(inner))
    throw new ConfigurationError('BAD_PART', `actor ${name} is a part of ${owner}; pass it to startNode instead`);
  // Bind the identity again for the group, because the node's parts were created before the initial topology was known.
  const own = identityIn(group.name, identity, inner.isCurrentBound(INITIAL_MEMBERS) ? inner.get(INITIAL_MEMBERS) : undefined);
  inner.bind(NODE_IDENTITY).toConstantValue(own);
  const prepareMachine = async (): Promise<void> => {
    for (const prepare of inner.getAll(PREPARE_MACHINE)) await prepare();
  };
  if (inner.isBound(PREPARE_MACHINE))
    yield* withConfigurationErrors(
      `the state machine of ${owner}`,
      step(() => {}, prepareMachine),
    );
  const machine = inner.isBound(STATE_MACHINE) ? yield* one(inner, STATE_MACHINE, owner, 'state machine') : undefined;
  if (machine !== undefined && inner.isCurrentBound(MACHINE_RESOLVED))
    for (const resolved of inner.getAll(MACHINE_RESOLVED)) resolved(machine);
  yield* preload(inner, [ACTOR_DECORATOR]);
  try {
    const protocol = yield* one(inner, PROTOCOL, owner, 'protocol', 'multiPaxos()');
    return { group, protocol, topology: own.topology, container: inner, machine };
  } catch (error) {
    // A state machine is required only if the protocol injects one.
    if (error instanceof ConfigurationError && !inner.isBound(STATE_MACHINE) && error.message.includes(String(STATE_MACHINE)))
      throw missing(owner, 'state machine', STATE_MACHINE_EXAMPLE);
    throw error;
  }
}

const STATE_MACHINE_EXAMPLE = 'stateMachine(() => …) or state({ … })';

/** Returns the roles of a protocol that this node has. */
export const rolesOn = ({ self, topology, joins = false }: NodeIdentity, { roles }: Protocol): readonly RoleDefinition[] => {
  if (topology.nodes.includes(self)) return roles.filter(({ name }) => topology.plays(self, name));
  return joins ? roles : roles.filter(({ onClients }) => onClients);
};

/** Returns the roles of this node that may run in a different thread from their callers. */
export const offloadableRoles = (identity: NodeIdentity, protocol: Protocol): readonly RoleDefinition[] =>
  rolesOn(identity, protocol).filter(({ name, withCallers }) => name !== protocol.entry && !withCallers);

/** Rejects unknown role names in the topology and in decorators. A misspelled name would otherwise silently have no effect. */
const checkRoles = (container: Container, topology: Topology, groups: readonly WiredGroup[]): void => {
  const named = ({ protocol }: ResolvedGroup): readonly string[] => protocol.roles.map(({ name }) => name);
  const all = [...new Set(groups.flatMap(named))];
  for (const node of topology.nodes)
    for (const role of topology.roles(node))
      if (role !== ALL_ROLES && !all.includes(role))
        throw new ConfigurationError(
          'UNKNOWN_ROLE',
          `the topology gives node ${node} the role ${JSON.stringify(role)}, which no group has; the roles are ${all.join(', ')}`,
        );
  const checkDecorated = (scope: Container, known: readonly string[], where: string): void => {
    for (const { role } of scope.isCurrentBound(ACTOR_DECORATOR) ? scope.getAll(ACTOR_DECORATOR) : [])
      if (role !== ALL_ROLES && !known.includes(role))
        throw new ConfigurationError(
          'UNKNOWN_ROLE',
          `decorate(${JSON.stringify(role)}, …) ${where}; the available roles are ${known.join(', ')}`,
        );
  };
  checkDecorated(container, [...all, ...actorsIn(container).map(({ name }) => name)], 'names a role that no group has');
  for (const resolved of groups)
    checkDecorated(resolved.container, named(resolved), `names a role that group ${resolved.group.name} does not have`);
};

/**
 * Wraps an actor in its decorators, in the order in which they were given: first the node's, then the group's. Throws `ConfigurationError`
 * (`BAD_DECORATOR`).
 */
export const decorated = (actor: Actor, container: Container, role: string): Actor =>
  (container.isBound(ACTOR_DECORATOR) ? container.getAll<DecoratedRole>(ACTOR_DECORATOR, { chained: true }) : [])
    .filter((each) => each.role === role || each.role === ALL_ROLES)
    .reduce((inner, { role: named, decorator }) => {
      const refuse = (what: string, cause?: unknown): never => {
        throw new ConfigurationError(
          'BAD_DECORATOR',
          `decorate(${JSON.stringify(named)}, …) ${what}, given the ${role}; it must return an actor`,
          {
            cause,
          },
        );
      };
      let outer: unknown;
      try {
        outer = decorator(inner);
      } catch (thrown) {
        return refuse(`threw "${errorFrom(thrown).message}"`, thrown);
      }
      return typeof outer === 'function' ? (outer as Actor) : refuse(`returned ${outer === null ? 'null' : typeof outer}`);
    }, actor);

/** Returns the most detailed tracing level that any part requests. Throws `ConfigurationError` (`BAD_TRACING`). */
export const tracingOf = (container: Container): Tracing => {
  const levels = container.getAll(TRACING);
  const wrong = levels.find((level) => !TRACING_LEVELS.includes(level));
  if (wrong === undefined) return TRACING_LEVELS.findLast((level) => levels.includes(level)) ?? 'off';
  const allowed = TRACING_LEVELS.map((one) => JSON.stringify(one)).join(', ');
  throw new ConfigurationError('BAD_TRACING', `TRACING is bound to ${JSON.stringify(wrong)}; bind one of ${allowed}`);
};

export { get, optional } from './resolve.js';
