import { Container, type ContainerModule, type ServiceIdentifier } from 'inversify';
import type { Actor } from '../actor/actor.js';
import { isNodeName } from '../actor/address.js';
import { InitialEffectBuffer } from '../actor/initial-effect-buffer.js';
import { adaptLogger, consoleLogger, type Logger } from '../actor/logger.js';
import { monotonicScheduler } from '../actor/monotonic-scheduler.js';
import { type Random, systemRandom } from '../actor/random.js';
import { withSingleSubscription } from '../actor/single-subscription.js';
import { TRACING_LEVELS, type Tracing } from '../actor/tracer.js';
import { SERVICE } from '../api/service.js';
import { THREADS } from '../api/thread-port.js';
import { withAddressesFor } from '../cluster/identity/contact-addresses.js';
import { ROLE_TOKENS } from '../consensus/multi-paxos/injection/role-tokens.js';
import { extendedRolesOf } from '../consensus/multi-paxos/relays.js';
import { ConfigurationError, errorFrom } from '../errors.js';
import { MemoryBudget } from '../memory/memory-budget.js';
import { MemoryStorage } from '../storage/memory-storage.js';
import type { Transport } from '../transport/transport.js';
import { actorsIn } from '../wiring/actor-definition.js';
import { ContainerScope, SCOPE } from '../wiring/container-scope.js';
import { ACTOR_DECORATOR, type DecoratedRole } from '../wiring/decorate-actors.js';
import { GROUP, type Group } from '../wiring/group.js';
import { INITIAL_MEMBERS, identityIn } from '../wiring/initial-members.js';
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
  STATE_ARCHIVE,
  STATE_MACHINE,
  STORAGE,
  TRACING,
  TRANSPORT,
  WALL_CLOCK,
} from '../wiring/injection-tokens.js';
import { JOIN_POLICY, joinPolicyOf } from '../wiring/join-policy.js';
import { loadParts } from '../wiring/load-parts.js';
import { localReplicaPolicyOf } from '../wiring/local-replica.js';
import { MACHINE_RESOLVED, PREPARE_MACHINE } from '../wiring/machine-bindings.js';
import { parentAmong } from '../wiring/parent-container.js';
import { PROTOCOL } from '../wiring/protocol.js';
import { get, missing, one, preload, withConfigurationErrors } from '../wiring/resolve-dependencies.js';
import { isMemberOrJoining, type ResolvedGroup, type WiredGroup } from '../wiring/resolved-group.js';
import { type Mode, type Steps, step } from '../wiring/setup-steps.js';
import { ALL_ROLES, type Topology, UNKNOWN_TOPOLOGY } from '../wiring/topology.js';
import { BackupArchive } from './backup-archive.js';
import { checkInjectedRoles } from './check-group-parts.js';
import { bindClients, type ClientSource } from './client-token.js';
import { memoryStorage } from './in-memory-modules.js';
import { inheritMembership } from './inherit-membership.js';
import { nodeTimeoutsOf } from './read-timeouts.js';

/** Dependencies with a default that a program may replace. A node may be given at most one replacement for each. */
const SINGLETON_PARTS: readonly (readonly [ServiceIdentifier, what: string])[] = [
  [SCHEDULER, 'scheduler'],
  [WALL_CLOCK, 'wall clock'],
  [RANDOM, 'source of randomness (RANDOM)'],
  [LOGGER, 'logger'],
  [METRICS, 'metrics'],
  [MEMORY, 'memory budget'],
];

function* bindDefaults(container: Container, parent: Container | undefined, { self }: NodeIdentity): Steps<void> {
  // Give the node its own binding of the parent container's logger, because the node wraps its logger in an adapter, and the application's
  // binding must stay unchanged.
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
  if (!container.isBound(MEMORY)) container.bind(MEMORY).toConstantValue(new MemoryBudget());
  for (const [token, what] of given) yield* one(container, token, 'the node', what);
}

/**
 * A node's configuration after its parts (transport, storage, groups and others) have been loaded into a dependency-injection container.
 */
export interface Deployment {
  readonly scope: ContainerScope;
  /** Whether the node's dependencies are resolved synchronously (`createNode`) or may be async (`startNode`). */
  readonly mode: Mode;
  readonly container: Container;
  readonly identity: NodeIdentity;
  readonly clientSource: ClientSource;
  /**
   * The warning to log if a node was given a storage although it is only a client, which needs none. Dropped if the stored data shows that
   * the node is a member or is joining.
   */
  readonly doubt?: string;
}

/**
 * Creates the dependency-injection container (`ContainerScope`) for a node with these modules. It creates the transport and the storage only once
 * each, even if their classes are bound as transient.
 */
export const nodeScopeOf = (parts: readonly unknown[]): ContainerScope => new ContainerScope(parentAmong(parts), [TRANSPORT, STORAGE]);

/**
 * Loads a node's parts into its container, adds defaults, and resolves the transport and the storage. Throws a `ConfigurationError` that
 * names the missing part, or the two that conflict.
 */
export function* deploymentOf(
  scope: ContainerScope,
  mode: Mode,
  given: NodeIdentity,
  parts: readonly ContainerModule[],
): Steps<Deployment> {
  const { container } = scope;
  yield* loadParts(scope, 'the node', parts);
  const clientSource = bindClients(scope, parts);
  const isGivenStorage = container.isBound(STORAGE);
  // A node that joins by address and has no storage is a client.
  const isJoiningClient = given.join !== undefined && !isGivenStorage;
  const timeouts = nodeTimeoutsOf(container, given.timeouts);
  const identity = { ...given, ...(isJoiningClient && { joins: false }), ...(timeouts && { timeouts }) };
  container.bind(NODE_IDENTITY).toConstantValue(identity);
  yield* bindDefaults(container, parentAmong(parts), identity);
  const transport: Transport = yield* resolveSingleton(
    container,
    TRANSPORT,
    'transport',
    'zmqTransport({ … }) or memoryTransport(network)',
  );
  // A client persists nothing that must survive a restart, so it defaults to an in-memory storage.
  const isClient = !isMemberOrJoining(identity);
  if (isClient && !isGivenStorage) container.load(memoryStorage());
  const storage = yield* resolveSingleton(container, STORAGE, 'storage', 'fileStorage({ … }) or memoryStorage()');
  if (identity.join !== undefined && transport.identify === undefined)
    throw new ConfigurationError(
      'CANNOT_JOIN',
      `the transport of node ${identity.self} has a fixed set of peers, so it cannot join through an address. Instead of "join", set "cluster" to the cluster's initial topology, and add "joins: true" if the node should become a member`,
    );
  container.bind(LIMITS).toConstantValue(transport.capabilities);
  yield* preload(container, [SERVICE, CERTIFICATES, THREADS, MEMORY, TRACING, ACTOR_DECORATOR, GROUP]);
  const { self = identity.self } = transport;
  if (!isNodeName(self))
    throw new ConfigurationError(
      'BAD_NODE_ID',
      `the transport names this node ${JSON.stringify(self)}. Use 1 to 255 printable ASCII characters, the first of which is not *`,
    );
  const isDevelopment = transport.isLocal ?? storage instanceof MemoryStorage;
  const init = isClient ? undefined : (identity.init ?? (isDevelopment ? undefined : false));
  const named = self === identity.self ? identity : { ...identity, self, called: identity.self };
  return {
    scope,
    mode,
    container,
    clientSource,
    identity: withAddressesFor(transport, init === identity.init ? named : { ...named, init }),
    ...(isClient && isGivenStorage && { doubt: clientWithStorageWarning(identity) }),
  };
}

/**
 * Resolves exactly one binding like `one`, and requires it to be a singleton. A binding in the parent container, or an alias, keeps its own
 * scope, and is rejected if that is transient.
 */
function* resolveSingleton<T>(container: Container, token: ServiceIdentifier<T>, what: string, example: string): Steps<T> {
  const part = yield* one(container, token, 'the node', what, example);
  if (part === get(container, token)) return part;
  throw new ConfigurationError('BAD_PART', `the ${what} of the node is created again for each use; bind it inSingletonScope()`);
}

/**
 * Returns the warning for a client that was given a storage. A client needs none, so this may be a listed node whose name is misspelled.
 */
const clientWithStorageWarning = ({ self, topology }: NodeIdentity): string =>
  `node ${self} was given a storage, but is not in the topology (${topology.nodes.join(', ')}): it joins as a client, which neither votes nor stores data. If it should be one of these nodes, correct "self"; if it is a client, omit the storage`;

/**
 * Resolves the groups of a deployment. Throws `ConfigurationError`: `MISSING_PART`, `OVERLAPPING_PARTS`, `UNKNOWN_ROLE`, or the error of a
 * protocol that cannot run on this topology.
 */
export function* groupsOf(scope: ContainerScope, identity: NodeIdentity): Steps<readonly WiredGroup[]> {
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
  // A client need not have all groups of the cluster whose topology it has fetched.
  checkRoles(container, identity.join !== undefined && !identity.joins ? UNKNOWN_TOPOLOGY : topology, resolved);
  checkInjectedRoles(container, resolved);
  for (const each of resolved) each.protocol.validate(each.topology);
  return inheritMembership(resolved, identity);
}

/** The tokens that have one instance in a group, whatever the scope of their bindings. */
const GROUP_SINGLETONS = [STATE_MACHINE, ...Object.values(ROLE_TOKENS)];

/** Resolves one group in a new scope below `node`. Throws `ConfigurationError`. */
export function* resolvedGroup(
  node: ContainerScope,
  group: Group<unknown>,
  identity: NodeIdentity,
  isOneOfMany: boolean,
): Steps<WiredGroup> {
  const scope = new ContainerScope(node, GROUP_SINGLETONS);
  const inner = scope.container;
  inner.bind(SCOPE).toConstantValue(scope);
  const initialQuorums = identity.quorumsAtFirst?.get(group.name);
  if (initialQuorums !== undefined) inner.bind(QUORUMS_AT_FIRST).toConstantValue(initialQuorums);
  inner.bind(GROUP_NAME).toConstantValue(group.name);
  inner.bind(STATE_ARCHIVE).toConstantValue(new BackupArchive(inner));
  inner.bind(ONE_OF_MANY).toConstantValue(isOneOfMany);
  inner.bind(JOIN_POLICY).toConstantValue(joinPolicyOf(node.container));
  const owner = `group ${group.name}`;
  if (parentAmong(group.parts) !== undefined)
    throw new ConfigurationError('BAD_PART', `parentContainer(…) is a part of ${owner}; pass it to the node instead`);
  yield* loadParts(scope, owner, group.parts);
  for (const { name } of actorsIn(inner))
    throw new ConfigurationError('BAD_PART', `actor ${name} is a part of ${owner}; pass it to startNode instead`);
  // Give the group its own `NodeIdentity`, with the group's initial members. The node-level one was bound before the cluster's initial
  // topology was known.
  const groupIdentity = identityIn(group.name, identity, inner.isCurrentBound(INITIAL_MEMBERS) ? inner.get(INITIAL_MEMBERS) : undefined);
  inner.bind(NODE_IDENTITY).toConstantValue(groupIdentity);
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
    const { topology } = groupIdentity;
    const isPlaced = inner.isCurrentBound(INITIAL_MEMBERS);
    const isLeftOut = isPlaced && !topology.nodes.includes(identity.self);
    const keepsReplica = protocol.givesState === true && localReplicaPolicyOf(inner) !== 'never';
    const isClientOnly = isLeftOut && !keepsReplica && protocol.changesMembers === undefined && protocol.follows === undefined;
    return {
      group,
      protocol,
      topology,
      isPlaced,
      isClientOnly,
      extendedRoles: extendedRolesOf(protocol, inner),
      container: inner,
      machine,
    };
  } catch (error) {
    // If the protocol failed because no state machine is bound, say so clearly. This cannot be checked earlier, since not every protocol
    // needs a state machine.
    if (error instanceof ConfigurationError && !inner.isBound(STATE_MACHINE) && error.message.includes(String(STATE_MACHINE)))
      throw missing(owner, 'state machine', STATE_MACHINE_EXAMPLE);
    throw error;
  }
}

const STATE_MACHINE_EXAMPLE = 'stateMachine(() => …) or state({ … })';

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
 * Wraps an actor in its decorators, in the order in which they were given: first the node's, then the group's. `guard` limits how often
 * each of them can subscribe. Throws `ConfigurationError` (`BAD_DECORATOR`).
 */
export const decorated = (actor: Actor, container: Container, role: string, guard = withSingleSubscription): Actor =>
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
      const buffer = new InitialEffectBuffer();
      let outer: unknown;
      try {
        outer = decorator(guard(buffer.inner(inner), `decorate(${JSON.stringify(named)}, …)`));
      } catch (thrown) {
        return refuse(`threw "${errorFrom(thrown).message}"`, thrown);
      }
      return typeof outer === 'function' ? buffer.outer(outer as Actor) : refuse(`returned ${outer === null ? 'null' : typeof outer}`);
    }, actor);

/** Returns the most detailed tracing level that any part requests. Throws `ConfigurationError` (`BAD_TRACING`). */
export const tracingOf = (container: Container): Tracing => {
  const levels = container.getAll(TRACING);
  const invalid = levels.find((level) => !TRACING_LEVELS.includes(level));
  if (invalid === undefined) return TRACING_LEVELS.findLast((level) => levels.includes(level)) ?? 'off';
  const allowed = TRACING_LEVELS.map((one) => JSON.stringify(one)).join(', ');
  throw new ConfigurationError('BAD_TRACING', `TRACING is bound to ${JSON.stringify(invalid)}; bind one of ${allowed}`);
};
