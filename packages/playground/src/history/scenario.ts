import type { ProtocolAdapter } from '@synod/core/internal/simulation';
import { REMOVABLE_RULES } from '../rule-challenges/rules.js';
import { clusterOf, MIN_NODES_WITH_SEPARATE_ROLES, nodesOf } from './scenario-topology.js';
import { type QuorumRule, quorumsOf } from './selectable-quorums.js';

export { nodesOf };

/** A user action on the cluster, `at` ms after the simulation run started. */
export type Act = { readonly at: number } & (
  | { readonly do: 'propose'; readonly node: string; readonly text: string }
  | { readonly do: 'kill' | 'start' | 'wipe'; readonly node: string }
  | { readonly do: 'add' }
  | { readonly do: 'remove' | 'replace'; readonly node: string }
  | { readonly do: 'pause'; readonly node: string; readonly ms: number }
  | LinkAct
  /** Delivers a held message, identified by its kind and ballot, such as `prepare 1.a`. */
  | { readonly do: 'deliver'; readonly from: string; readonly to: string; readonly what: string }
);

/** A user action without its time. */
export type UntimedAct = Act extends infer Each ? (Each extends Act ? Omit<Each, 'at'> : never) : never;

/** A user action on one direction of a link. */
export type LinkAct = { readonly from: string; readonly to: string } & (
  | { readonly do: 'cut' | 'mend' }
  /** Adds `ms` to the link's latency; 0 restores the normal latency. */
  | { readonly do: 'slow'; readonly ms: number }
  /** Drops `perMille` of every 1000 messages; 0 drops none. */
  | { readonly do: 'lose'; readonly perMille: number }
);

/** All the inputs of a simulation. A scenario is deterministic: it produces the same run on every machine. */
export interface Scenario {
  /** The consensus protocol to simulate, given as the name of its `ProtocolAdapter`, such as `synod`. */
  readonly protocol: string;
  /** The number of nodes. They are named a, b, c and so on. */
  readonly nodes: number;
  readonly seed: number;
  /** The quorum system. Default: the protocol's own. */
  readonly quorums?: QuorumRule | undefined;
  /** `apart` puts proposers, acceptors and learners on separate nodes. By default every node has all roles. */
  readonly roles?: 'apart' | undefined;
  /** The name of the rule in `REMOVABLE_RULES` that is removed from the nodes. */
  readonly without?: string | undefined;
  /** True if messages are held until the user delivers them. */
  readonly byHand?: true | undefined;
  /** The user's actions, in chronological order. */
  readonly acts: readonly Act[];
}

/** The only protocol in which the user can remove a rule of Paxos to see what breaks: single-decree Paxos. */
export const CHALLENGE_PROTOCOL = 'synod';

/** Min number of nodes in a scenario. */
export const MIN_NODES = 3;
/** Max number of nodes in a scenario. */
export const MAX_NODES = 7;

const isAmount = (value: unknown): boolean => typeof value === 'number' && value >= 0 && value < Number.POSITIVE_INFINITY;

/**
 * Validators for the fields of a user action in an untrusted scenario, by field name. `ACTS` lists the fields that each action requires.
 */
const FIELDS: Readonly<Record<string, (value: unknown, nodes: readonly string[]) => boolean>> = {
  node: (value, nodes) => nodes.includes(value as string),
  from: (value, nodes) => nodes.includes(value as string),
  to: (value, nodes) => nodes.includes(value as string),
  text: (value) => typeof value === 'string',
  what: (value) => typeof value === 'string',
  ms: isAmount,
  perMille: (value) => isAmount(value) && (value as number) <= 1000,
};
const ACTS: Readonly<Record<Act['do'], readonly string[]>> = {
  propose: ['node', 'text'],
  kill: ['node'],
  start: ['node'],
  wipe: ['node'],
  pause: ['node', 'ms'],
  cut: ['from', 'to'],
  mend: ['from', 'to'],
  slow: ['from', 'to', 'ms'],
  lose: ['from', 'to', 'perMille'],
  deliver: ['from', 'to', 'what'],
  add: [],
  remove: ['node'],
  replace: ['node'],
};

const isAct = (act: unknown, nodes: readonly string[]): boolean => {
  const fields = (act ?? {}) as Readonly<Record<string, unknown>>;
  const { at, do: what } = fields;
  return (
    isAmount(at) &&
    Object.hasOwn(ACTS, String(what)) &&
    ACTS[what as Act['do']].every((field) => (FIELDS[field] as (typeof FIELDS)[string])(fields[field], nodes))
  );
};

const MEMBERSHIP_ACTS: readonly Act['do'][] = ['add', 'remove', 'replace'];

/** Validates an untrusted scenario, such as one from a link. Throws a human-readable error if it is invalid. */
export const scenarioOf = (
  value: unknown,
  stages: readonly Pick<ProtocolAdapter, 'name' | 'changesMembers' | 'fixedQuorums'>[],
): Scenario => {
  const { protocol, nodes, seed, quorums, roles, without, byHand, acts = [] } = (value ?? {}) as Partial<Scenario>;
  const stage = stages.find(({ name }) => name === protocol);
  if (stage === undefined)
    throw new Error(`unknown protocol ${JSON.stringify(protocol)}; use one of ${stages.map(({ name }) => name).join(', ')}`);
  if (!Number.isInteger(nodes) || (nodes as number) < MIN_NODES || (nodes as number) > MAX_NODES)
    throw new Error(`the number of nodes must be between ${MIN_NODES} and ${MAX_NODES}`);
  if (!Number.isSafeInteger(seed) || (seed as number) < 0) throw new Error('the seed must be a non-negative integer');
  if (stage.fixedQuorums !== undefined && (quorums ?? roles) !== undefined)
    throw new Error(`${protocol} does not support custom quorums or separate roles`);
  if (!Array.isArray(acts)) throw new Error('the actions must be an array');
  const countActs = (what: Act['do']): number => acts.filter((act) => act?.do === what).length;
  const changes = MEMBERSHIP_ACTS.some(countActs);
  if (stage.changesMembers !== true && changes) throw new Error(`${protocol} does not support membership changes`);
  const names = nodesOf((nodes as number) + countActs('add'));
  if (!acts.every((act) => isAct(act, names))) throw new Error('the scenario contains an unknown or invalid action');
  if (roles !== undefined && roles !== 'apart') throw new Error(`unknown role layout ${JSON.stringify(roles)}; use "apart" or omit it`);
  if (roles === 'apart' && (nodes as number) < MIN_NODES_WITH_SEPARATE_ROLES)
    throw new Error(`separate roles need at least ${MIN_NODES_WITH_SEPARATE_ROLES} nodes`);
  if (roles === 'apart' && changes) throw new Error('the playground cannot change the members when roles are separate');
  if (without !== undefined && !REMOVABLE_RULES.some(({ name }) => name === without))
    throw new Error(`unknown rule ${JSON.stringify(without)}`);
  if (byHand !== undefined && byHand !== true) throw new Error('"byHand" must be true or omitted');
  const isChallenge = (without ?? byHand) !== undefined;
  if (isChallenge && protocol !== CHALLENGE_PROTOCOL) throw new Error(`rule challenges support only the protocol ${CHALLENGE_PROTOCOL}`);
  if (isChallenge && (quorums ?? roles) !== undefined) throw new Error('rule challenges do not support custom quorums or separate roles');
  const scene = {
    protocol: protocol as string,
    nodes: nodes as number,
    seed: seed as number,
    ...(quorums && { quorums }),
    ...(roles && { roles }),
    ...(without && { without }),
    ...(byHand && { byHand }),
  };
  quorumsOf(scene, clusterOf(scene).playing('acceptor'));
  return { ...scene, acts: [...acts].sort((a, b) => a.at - b.at) };
};
