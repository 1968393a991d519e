import type { ContainerModuleLoadOptions, ResolutionContext, ServiceIdentifier } from 'inversify';
import type { Actor, ActorContext } from '../actor/actor.js';
import type { Effects } from '../actor/effect.js';
import type { Message } from '../actor/envelope.js';
import { react } from '../actor/react.js';
import type { Role } from '../actor/role.js';
import { ConfigurationError } from '../errors.js';
import type { ReplicatedClient } from '../replication/client-types-and-errors.js';
import type { StateMachine } from '../replication/state-machine.js';
import { fitLimits } from '../transport/fit-limits.js';
import { MEMBERSHIP_SOURCES } from '../wiring/dependent-group.js';
import { ProtocolPart, type StateMachinePart } from '../wiring/group.js';
import { LIMITS, NODE_IDENTITY, STATE_MACHINE } from '../wiring/injection-tokens.js';
import type { NodeTimeouts } from '../wiring/node-timeouts.js';
import { PROTOCOL, type Protocol } from '../wiring/protocol.js';
import type { Topology } from '../wiring/topology.js';
import type { Quorums } from './quorum.js';
import { QUORUMS } from './quorums/quorum-module.js';

/** Token in a group's container: bound if its protocol executes no state machine. */
export const TAKES_NO_STATE_MACHINE = Symbol.for('@synod/core/takes-no-state-machine') as ServiceIdentifier<true>;

/**
 * The definition of a protocol whose roles need only the role placement, the options and, with `machineProtocolPart`, the state machine.
 */
export interface ProtocolParts<Name extends string, Placement, Options, Client, More extends readonly unknown[] = []> {
  /**
   * The prefix of the dependency injection token of each role's actor, which has the form `SCOPE/ROLE`. It consists of the names of the
   * package and the protocol.
   */
  readonly scope: string;
  /** Returns the role placement. `quorums` is the group's quorum rule, if it has one. Throws `ConfigurationError` (`BAD_QUORUMS`). */
  placement(topology: Topology, quorums?: Quorums, joins?: boolean): Placement;
  /**
   * Returns the protocol's options, with size limits adjusted so that messages fit `maxFrameBytes`. `timeouts` are the node's defaults
   * for all groups. Throws `ConfigurationError` (`BAD_OPTION`).
   */
  options(maxFrameBytes: number, placement: Placement, timeouts: NodeTimeouts): Options;
  /**
   * Adapts the assignment of roles to nodes (placement) for a group that inherits its membership from another group. That group then sends
   * each membership change to every role, as a `MembershipUpdate`.
   */
  following?(placement: Placement): Placement;
  /** A factory for each role. */
  readonly roles: Readonly<
    Record<Name, (context: ActorContext, effects: Effects, placement: Placement, options: Options, ...extraArgs: More) => Role<never>>
  >;
  /** Builds the `Protocol`. `actors` holds the container token of each role's actor. */
  protocol(
    placement: Placement,
    options: Options,
    actors: Readonly<Record<Name, ServiceIdentifier<Actor>>>,
    ...extraArgs: More
  ): Protocol<Client>;
}

/**
 * Builds the component that is passed to `group` to select a protocol, from a `ProtocolParts` definition. All roles of a node share one
 * placement and one options object.
 */
export const protocolPart = <Name extends string, Placement, Options, Client>(
  parts: ProtocolParts<Name, Placement, Options, Client>,
): ProtocolPart<Client> => {
  const bindParts = binding(parts, (): [] => []);
  return new ProtocolPart((module) => {
    module.bind(TAKES_NO_STATE_MACHINE).toConstantValue(true);
    bindParts(module);
  });
};

/**
 * Like `protocolPart`, for a protocol whose roles execute a state machine themselves. Pass `'of the group'` to use the state machine given
 * to the group. Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if `machine` is missing.
 */
export const machineProtocolPart = <Name extends string, Placement, Options, Command, Result, Query, Answer>(
  machine: StateMachinePart<Command, Result, Query, Answer> | 'of the group',
  parts: ProtocolParts<Name, Placement, Options, ReplicatedClient, [machine: StateMachine]>,
): ProtocolPart<ReplicatedClient<Command, Result, Query, Answer>> => {
  if (machine !== 'of the group' && typeof machine?.load !== 'function')
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `${parts.scope}: this protocol executes the state machine itself. Pass stateMachine(…) or state(…) as its first argument, not to the group`,
    );
  const bindParts = binding(parts, (node): [StateMachine] => [node.get(STATE_MACHINE)]);
  return new ProtocolPart((module) => {
    if (machine !== 'of the group') machine.load(module);
    bindParts(module);
  });
};

const binding = <Name extends string, Placement, Options, Client, More extends readonly unknown[]>(
  parts: ProtocolParts<Name, Placement, Options, Client, More>,
  extraArgsOf: (node: ResolutionContext) => More,
): ((module: ContainerModuleLoadOptions) => void) => {
  // These tokens are private to this part, so that a group with two such parts is rejected for having two protocols.
  const PLACEMENT = Symbol('placement') as ServiceIdentifier<Placement>;
  const OPTIONS = Symbol('options') as ServiceIdentifier<Options>;
  const names = Object.keys(parts.roles) as Name[];
  const actors = Object.fromEntries(names.map((name) => [name, Symbol.for(`${parts.scope}/${name}`)])) as Record<
    Name,
    ServiceIdentifier<Actor>
  >;
  return ({ bind }) => {
    bind(PLACEMENT)
      .toDynamicValue((node) => {
        const { topology, joins } = node.get(NODE_IDENTITY);
        return parts.placement(topology, node.get(QUORUMS, { optional: true }), joins);
      })
      .inSingletonScope();
    bind(OPTIONS)
      .toDynamicValue((node) => {
        const { timeouts = {} } = node.get(NODE_IDENTITY);
        return fitLimits(node.get(LIMITS), (maxFrameBytes) => parts.options(maxFrameBytes, node.get(PLACEMENT), timeouts));
      })
      .inSingletonScope();
    for (const name of names)
      bind(actors[name]).toDynamicValue((node) => {
        const [first, options] = [node.get(PLACEMENT), node.get(OPTIONS)];
        const follows = node.get(MEMBERSHIP_SOURCES, { optional: true }) !== undefined;
        const placement = (follows ? parts.following?.(first) : undefined) ?? first;
        const extraArgs = extraArgsOf(node);
        return react<Message>((context, effects) => parts.roles[name](context, effects, placement, options, ...extraArgs) as Role<Message>);
      });
    bind(PROTOCOL)
      .toDynamicValue((node) => parts.protocol(node.get(PLACEMENT), node.get(OPTIONS), actors, ...extraArgsOf(node)) as Protocol)
      .inSingletonScope();
  };
};

/**
 * Throws `ConfigurationError` (`MISSING_ROLE`) if one of `roles` is not assigned to any node. `protocol` is the name to use in the error
 * message.
 */
export const needRoles = (topology: Pick<Topology, 'playing'>, roles: readonly string[], protocol: string): void => {
  for (const name of roles)
    if (topology.playing(name).length === 0)
      throw new ConfigurationError('MISSING_ROLE', `no node of the topology has the role ${name}, but ${protocol} needs at least one`);
};

/**
 * Throws `ConfigurationError` (`BAD_STATE_MACHINE`) if a state machine has deadlines or versions. These need a protocol whose log records a
 * shared clock and format versions.
 */
export const refuseDeadlines = ({ deadline, versions }: Pick<StateMachine, 'deadline' | 'versions'>, protocol: string): void => {
  // Check for versions first, to give the right error: a versioned state machine always defines `deadline`, even if no version uses it.
  if (deadline !== undefined && versions !== undefined)
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `the state machine has versions, but ${protocol} cannot switch between them. Use multiPaxos() or fastPaxos()`,
    );
  if (deadline !== undefined)
    throw new ConfigurationError(
      'BAD_STATE_MACHINE',
      `the state machine has deadlines, but ${protocol} has no log time to enforce them. Use multiPaxos()`,
    );
};
