import {
  counts,
  initialMembers,
  majority,
  multiPaxos,
  type Quorums,
  quorums,
  replicated,
  sets,
  type Topology,
  weighted,
} from '@synod/core';
import { election, replicatedLog } from '@synod/core/multi-paxos';
import { type FastQuorums, fastCounts, fastMajority, fastSets, twoThirds } from '@synod/fast-paxos';
import type { QuorumRule } from '../../packages/core/src/replication/log/membership.js';
import { fastPaxos } from '../simulator/src/fixed-limit-fast-paxos.js';
import type { GroupSpec, ProtocolEdit, QuorumShape } from './history.js';

const SHORT_LOG = { snapshot: { slots: 8 }, tail: 2 };

/** A custom rule, whose only fast quorum is the first majority by name. */
const homeSite: FastQuorums = (members) => {
  const classic = fastMajority(members);
  const home = members.toSorted().slice(0, (members.length >> 1) + 1);
  const isFast = (nodes: ReadonlySet<string>): boolean => home.every((node) => nodes.has(node));
  const isPhase2 = (nodes: ReadonlySet<string>, step = 0): boolean => (step < 0 ? isFast(nodes) : classic.isPhase2(nodes));
  return { ...classic, isFast, isPhase2, fingerprint: `homeSite(${members.toSorted()})` };
};

export const HOME_SITE: QuorumRule = { name: 'homeSite' };

type Rules = Readonly<Record<string, (given: never) => Quorums>>;

const FAST_RULES: Rules = { fastMajority: () => fastMajority, twoThirds: () => twoThirds, fastCounts, fastSets, homeSite: () => homeSite };
const RULES: Rules = { majority: () => majority, counts, weighted, sets, ...FAST_RULES };

export const quorumsOf = ({ name, given }: QuorumRule): Quorums => RULES[name]!(given as never);

export const isFastRule = ({ name }: QuorumRule): boolean => name in FAST_RULES;

/** The line `fastPaxos({ startedAs })` in a group's program, with the rule that it asks for. */
export interface ProtocolLine extends Pick<ProtocolEdit, 'slip'> {
  readonly rule?: QuorumRule;
}

/** Returns true if a program with `line`, or else the group's first program, can vote under `rule`. */
export const knowsRule = ({ protocol }: GroupSpec, line: ProtocolLine | undefined, rule: QuorumRule): boolean =>
  line === undefined ? isFastRule(rule) === (protocol === 'fast') : line.slip === undefined;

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

export const ROLES = ['proposer', 'leader', 'acceptor', 'learner'];

export const hasRole = ({ roles }: { readonly roles: readonly string[] }, role: string): boolean =>
  roles.includes('*') || roles.includes(role);

export const initialRuleOf = (spec: GroupSpec, topology: Topology): QuorumRule => {
  const voters = initialRolesOf(spec, topology).flatMap((member) => (hasRole(member, 'acceptor') ? member.node : []));
  return quorumRuleFor(spec.quorums ?? 'majority', spec, voters);
};

interface ProgramOptions {
  readonly shortLogs?: boolean | undefined;
  readonly isPrevious?: boolean | undefined;
  readonly line?: ProtocolLine | undefined;
}

const identityOf = (spec: GroupSpec, topology: Topology, { slip }: ProtocolLine) => {
  const isFast = spec.protocol === 'fast';
  if (slip === 'no startedAs') return {};
  if (slip === 'other startedAs') return { startedAs: isFast ? 'multiPaxos' : 'fastPaxos' } as const;
  const wrongShape = spec.quorums === undefined ? 'small writes' : undefined;
  const shape = slip === 'other initialQuorums' ? wrongShape : spec.quorums;
  const initialQuorums = shape && quorumsOf(initialRuleOf({ ...spec, quorums: shape }, topology));
  return { startedAs: isFast ? 'fastPaxos' : 'multiPaxos', ...(initialQuorums && { initialQuorums }) } as const;
};

const protocolOf = (spec: GroupSpec, topology: Topology, { shortLogs, isPrevious, line }: ProgramOptions) => {
  const { protocol } = spec;
  const settings = shortLogs ? SHORT_LOG : {};
  if (line !== undefined) return fastPaxos({ ...settings, ...identityOf(spec, topology, line) });
  if (protocol === 'fast') return fastPaxos(settings);
  if (protocol === undefined) return multiPaxos(settings);
  return replicatedLog({ name: 'variant/1', takes: ['election'], ...(isPrevious && { rules: { majority: () => majority } }) }, settings);
};

/** Creates a group that holds a list of keys. Each write returns the whole list, which shows the history that acknowledged it. */
export const keyList = (spec: GroupSpec, topology: Topology, options: ProgramOptions = {}) => {
  const rule = options.line ? options.line.rule : spec.quorums && initialRuleOf(spec, topology);
  return replicated(
    {
      name: spec.name,
      protocol: protocolOf(spec, topology, options),
      initial: { keys: [] as string[] },
      commands: {
        put: (value, key: string) => {
          value.keys.push(key);
          return [...value.keys];
        },
      },
      reads: { keys: (value) => [...value.keys] },
    },
    ...(spec.members ? [initialMembers(spec.members)] : []),
    ...(spec.election ? [election(() => spec.election!)] : []),
    ...(rule ? [quorums(quorumsOf(rule))] : []),
  );
};

export type KeyList = ReturnType<typeof keyList>;
