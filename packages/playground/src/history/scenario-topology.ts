import { colocated, type Topology, topology } from '@synod/core';

interface ClusterChoice {
  readonly protocol: string;
  readonly nodes: number;
  readonly roles?: 'apart' | undefined;
}

const LETTERS = 'abcdefghijklmnopqrstuvwxyz';

/** Returns the names of the first `count` nodes: a, b, c and so on. Nodes that join later continue the sequence. */
export const nodesOf = (count: number): readonly string[] => LETTERS.slice(0, count).split('');

/** Min cluster size with separate roles: one proposer, three acceptors and one learner. */
export const MIN_NODES_WITH_SEPARATE_ROLES = 5;
const ACCEPTORS = 3;

/**
 * For each protocol without a log: the roles that a proposer node, an acceptor node and a learner node run when these are separate nodes.
 * In single-decree Paxos (`synod`) a proposer is also a learner, since it needs the decision.
 */
const ROLES: Readonly<Record<string, readonly (readonly string[])[]>> = {
  synod: [['proposer', 'learner'], ['acceptor'], ['learner']],
  // A register proposer answers its caller directly, so there are no learners.
  register: [['proposer', 'caller'], ['acceptor']],
};
const ROLES_OF_A_LOG = [['proposer', 'leader'], ['acceptor'], ['learner']];

/**
 * Returns the nodes of a scenario and their roles. Either every node has all roles or, with separate roles, the proposers come first, then
 * the acceptors, then the learners.
 */
export const clusterOf = ({ protocol, nodes: count, roles }: ClusterChoice): Topology => {
  const nodes = nodesOf(count);
  if (roles !== 'apart') return colocated(nodes);
  const [proposer, acceptor, learner = proposer] = (ROLES[protocol] ?? ROLES_OF_A_LOG) as [string[], string[], string[] | undefined];
  const proposers = Math.ceil((count - ACCEPTORS) / 2);
  const rolesOf = (i: number): readonly string[] => (i < proposers ? proposer : i < proposers + ACCEPTORS ? acceptor : learner) as string[];
  return topology(Object.fromEntries(nodes.map((node, i) => [node, rolesOf(i)])));
};
