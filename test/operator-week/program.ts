import { counts, initialMembers, majority, multiPaxos, type Quorums, quorums, replicated, type Topology, weighted } from '@synod/core';
import { election, replicatedLog } from '@synod/core/multi-paxos';
import { fastCounts, fastMajority, fastPaxos, twoThirds } from '@synod/fast-paxos';
import type { QuorumRule } from '../../packages/core/src/replication/log/membership.js';
import type { GroupSpec, QuorumShape } from './history.js';

const SHORT_LOG = { snapshot: { slots: 8 }, tail: 2 };

const RULES: Readonly<Record<string, (given: never) => Quorums>> = {
  majority: () => majority,
  counts,
  weighted,
  fastMajority: () => fastMajority,
  twoThirds: () => twoThirds,
  fastCounts,
};

export const quorumsOf = ({ name, given }: QuorumRule): Quorums => RULES[name]!(given as never);

/** Returns the rule of a protocol that is closest to `shape`. */
export const quorumRuleFor = (shape: QuorumShape, { protocol }: GroupSpec, voters: readonly string[]): QuorumRule => {
  const small = Math.max(1, Math.floor(voters.length / 2));
  const large = voters.length + 1 - small;
  if (protocol === 'fast') {
    if (shape === 'majority') return { name: 'fastMajority' };
    if (shape === 'small writes') return { name: 'fastCounts', given: { phase1: large, phase2: small, fast: voters.length } };
    return { name: 'twoThirds' };
  }
  if (shape === 'majority') return { name: 'majority' };
  if (shape === 'weighted')
    return { name: 'weighted', given: { weights: Object.fromEntries(voters.map((id, i) => [id, i === 0 ? 2 : 1])) } };
  const most = Math.ceil((2 * voters.length) / 3);
  if (shape === 'two thirds') return { name: 'counts', given: { phase1: most, phase2: most } };
  return { name: 'counts', given: shape === 'small elections' ? { phase1: small, phase2: large } : { phase1: large, phase2: small } };
};

/** Returns the initial members of a group with their roles. A member that `topology` does not list has all roles. */
export const initialRolesOf = ({ members }: GroupSpec, topology: Topology): readonly { node: string; roles: readonly string[] }[] =>
  (members ?? topology.nodes).map((node) => ({ node, roles: topology.nodes.includes(node) ? topology.roles(node) : ['*'] }));

export const hasRole = ({ roles }: { readonly roles: readonly string[] }, role: string): boolean =>
  roles.includes('*') || roles.includes(role);

export const initialRuleOf = (spec: GroupSpec, topology: Topology): QuorumRule => {
  const voters = initialRolesOf(spec, topology).flatMap((member) => (hasRole(member, 'acceptor') ? member.node : []));
  return quorumRuleFor(spec.quorums ?? 'majority', spec, voters);
};

interface ProgramOptions {
  readonly shortLogs?: boolean | undefined;
  readonly isPrevious?: boolean | undefined;
}

const protocolOf = ({ protocol }: GroupSpec, { shortLogs, isPrevious }: ProgramOptions) => {
  const settings = shortLogs ? SHORT_LOG : {};
  if (protocol === 'fast') return fastPaxos(settings);
  if (protocol === undefined) return multiPaxos(settings);
  return replicatedLog({ name: 'variant/1', takes: ['election'], ...(isPrevious && { rules: { majority: () => majority } }) }, settings);
};

/** Creates a group that holds a list of keys. Each write returns the whole list, which shows the history that acknowledged it. */
export const keyList = (spec: GroupSpec, topology: Topology, options: ProgramOptions = {}) =>
  replicated(
    {
      name: spec.name,
      protocol: protocolOf(spec, options),
      initial: { keys: [] as string[] },
      commands: {
        put: (value, key: string) => {
          value.keys.push(key);
          return [...value.keys];
        },
      },
    },
    ...(spec.members ? [initialMembers(spec.members)] : []),
    ...(spec.election ? [election(() => spec.election!)] : []),
    ...(spec.quorums ? [quorums(quorumsOf(initialRuleOf(spec, topology)))] : []),
  );

export type KeyList = ReturnType<typeof keyList>;
