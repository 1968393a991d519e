import type { Container, ServiceIdentifier } from 'inversify';
import { SERVICE } from '../api/service.js';
import { THREADS } from '../api/thread-port.js';
import { PLUGIN } from '../consensus/multi-paxos/injection/plugin-tokens.js';
import { ROLE_TOKENS } from '../consensus/multi-paxos/injection/role-tokens.js';
import { strategyTokens } from '../consensus/multi-paxos/leader/strategies.js';
import { TAKES_NO_STATE_MACHINE } from '../consensus/protocol-part-builder.js';
import { ConfigurationError } from '../errors.js';
import { GROUP } from '../wiring/group.js';
import { GROUP_WARNING } from '../wiring/group-warning.js';
import { INITIAL_MEMBERS } from '../wiring/initial-members.js';
import {
  CERTIFICATES,
  LOGGER,
  MEMORY,
  METRICS,
  RANDOM,
  STATE_MACHINE,
  STORAGE,
  TRACING,
  TRANSPORT,
  WALL_CLOCK,
} from '../wiring/injection-tokens.js';
import { LOCAL_REPLICA } from '../wiring/local-replica.js';
import { PROTOCOL } from '../wiring/protocol.js';
import type { WiredGroup } from '../wiring/resolved-group.js';

/** Checks for parts that would have no effect where they were given. Those that earlier releases accepted cause only a warning. */

type NamedToken = readonly [name: string, token: ServiceIdentifier];

/** The parts that a node reads only from its own container. */
const NODE_PARTS: readonly NamedToken[] = [
  ['a transport', TRANSPORT],
  ['a storage', STORAGE],
  ['logger(…)', LOGGER],
  ['clock(…)', WALL_CLOCK],
  ['random(…)', RANDOM],
  ['meter(…)', METRICS],
  ['tracing(…)', TRACING],
  ['memoryBudget(…)', MEMORY],
  ['threads(…)', THREADS],
  ['a service', SERVICE],
  ['a certificate', CERTIFICATES],
  ['another group', GROUP],
];

/** Returns true if the group's protocol was built by `replicatedLog`, and so takes injected roles and strategies. */
const isReplicatedLog = ({ protocol }: WiredGroup): boolean => protocol.roles.some(({ isInjectable }) => isInjectable);

/** Throws `ConfigurationError` (`BAD_PART`, `UNKNOWN_ROLE`) if a plug-in or a role is bound where no protocol would use it. */
export const checkInjectedRoles = (node: Container, groups: readonly WiredGroup[]): void => {
  if (node.isBound(PLUGIN))
    throw new ConfigurationError(
      'BAD_PART',
      `plug-in ${node.getAll(PLUGIN)[0]?.name} is a part of the node. Pass it to the group that it extends`,
    );
  for (const wired of groups)
    if (!isReplicatedLog(wired) && wired.container.isCurrentBound(PLUGIN))
      throw new ConfigurationError(
        'UNKNOWN_ROLE',
        `group ${wired.group.name} has the plug-in ${wired.container.getAll(PLUGIN)[0]?.name}, but ${wired.protocol.name} lacks the roles that plug-ins extend. Use multiPaxos() or fastPaxos(), or remove the plug-in`,
      );
  for (const [role, token] of Object.entries(ROLE_TOKENS)) {
    const name = role.toUpperCase();
    if (node.isBound(token))
      throw new ConfigurationError(
        'BAD_PART',
        `${name} is bound for the whole node. Pass its module to the group whose ${role} it replaces`,
      );
    for (const wired of groups)
      if (!isReplicatedLog(wired) && wired.container.isCurrentBound(token))
        throw new ConfigurationError(
          'UNKNOWN_ROLE',
          `group ${wired.group.name} binds ${name}, but ${wired.protocol.name} has no ${role} that can be replaced. Use multiPaxos() or fastPaxos(), or wrap one of its roles (${wired.protocol.roles.map((each) => each.name).join(', ')}) with decorate(…)`,
        );
  }
};

/** Returns a warning for each part that has no effect. Groups with the same mistake, such as those of a partitioned key space, share one. */
export const ignoredPartWarnings = (node: Container, groups: readonly WiredGroup[]): readonly string[] => {
  const found = groups.flatMap((wired) => problemsOf(wired).map((problem) => ({ problem, group: wired.group.name })));
  const inGroups = [...Map.groupBy(found, ({ problem }) => problem)].map(
    ([problem, [first, ...others]]) => `group ${first?.group}${others.length > 0 ? ` and ${others.length} more` : ''}: ${problem}`,
  );
  const inNode = unusedByGroups(node, groups).map((name) => `${name} is a part of the node, where no group uses it. Pass it to a group`);
  return [...inGroups, ...inNode];
};

const problemsOf = (wired: WiredGroup): readonly string[] => {
  const { container, protocol } = wired;
  const given = (parts: readonly NamedToken[]): readonly string[] =>
    parts.flatMap(([name, token]) => (container.isCurrentBound(token) ? name : []));
  const ignored = [...(protocol.ignoredParts ?? [])];
  if (!isReplicatedLog(wired)) {
    ignored.push(...given(strategyTokens()));
    if (container.isCurrentBound(TAKES_NO_STATE_MACHINE)) ignored.push(...given([['a state machine', STATE_MACHINE]]));
    // Values bind `false` themselves, so only `true` shows that the program asked for a replica.
    if (container.isCurrentBound(LOCAL_REPLICA) && container.getAll(LOCAL_REPLICA).includes(true)) ignored.push('localReplica()');
  }
  return [
    ...(container.isCurrentBound(GROUP_WARNING) ? new Set(container.getAll(GROUP_WARNING)) : []),
    ...given(NODE_PARTS).map((name) => `${name} is a part of the group, where the node ignores it. Pass it to startNode instead`),
    ...ignored.map((name) => `${protocol.name} ignores ${name}. Remove it`),
  ];
};

/** Returns the names of the node's parts that are meant for groups, and that no group inherits. */
const unusedByGroups = (node: Container, groups: readonly WiredGroup[]): readonly string[] => {
  const isInherited = (token: ServiceIdentifier, heirs = groups): boolean =>
    heirs.some(({ container }) => !container.isCurrentBound(token));
  const logs = groups.filter(isReplicatedLog);
  const logParts: readonly NamedToken[] = [...strategyTokens(), ['localReplica(…)', LOCAL_REPLICA]];
  return [
    ...(node.isCurrentBound(INITIAL_MEMBERS) ? ['initialMembers(…)'] : []),
    ...(node.isCurrentBound(PROTOCOL) && !isInherited(PROTOCOL) ? ['a protocol'] : []),
    ...logParts.flatMap(([name, token]) => (node.isCurrentBound(token) && !isInherited(token, logs) ? name : [])),
  ];
};
