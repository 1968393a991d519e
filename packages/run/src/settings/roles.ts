import { colocated, type Member, type Topology, topology } from '@synod/core';
import { ConfigError } from './config-error.js';
import { describeValue } from './describe-value.js';
import { type Environment, nonEmpty } from './variables.js';

/** The roles that a log cannot run without. None of them accepts calls. */
const REQUIRED_ROLES = ['leader', 'acceptor', 'learner'];
const ROLES = ['proposer', ...REQUIRED_ROLES];

const wrongRoles = (found: string, expected: string): ConfigError =>
  new ConfigError(`SYNOD_ROLES: found ${describeValue(found)}; expected ${expected}, such as SYNOD_ROLES=c=acceptor,d=learner+proposer`);

/** Reads the roles of the initial nodes from SYNOD_ROLES. A node that it does not list has all roles. Throws `ConfigError`. */
export const topologyIn = (env: Environment, nodes: readonly string[]): Topology => {
  const text = nonEmpty(env.SYNOD_ROLES);
  if (text === undefined) return colocated(nodes);
  const listed = new Map<string, readonly string[]>();
  for (const entry of text.replace(/,$/, '').split(',')) {
    const [, node, names] = /^\s*([\w-]+)\s*=(.+)$/.exec(entry.trim()) ?? [];
    if (node === undefined || names === undefined) throw wrongRoles(entry, 'ID=ROLE+ROLE, with commas between nodes');
    if (!nodes.includes(node))
      throw wrongRoles(node, `a node of SYNOD_PEERS (${nodes.join(', ')}), because other nodes get their roles from "synod members add"`);
    if (listed.has(node)) throw wrongRoles(text, 'each node only once');
    const roles = names.split('+').map((role) => role.trim());
    for (const role of roles) if (!ROLES.includes(role)) throw wrongRoles(role, `one of the roles ${ROLES.join(', ')}`);
    listed.set(node, [...new Set(roles)]);
  }
  const initial = topology(Object.fromEntries(nodes.map((node) => [node, listed.get(node) ?? ['*']])));
  for (const role of REQUIRED_ROLES) if (initial.playing(role).length === 0) throw wrongRoles(text, `a node that keeps the role ${role}`);
  return initial;
};

/**
 * True if `self` is a member that is not meant to serve users: it lacks the role `proposer`, and either has no replica or is denied that
 * role by SYNOD_ROLES. A protocol with roles of its own may accept calls in any of them.
 */
export const skipsServe = (self: string, members: readonly Member[], initial: Topology): boolean => {
  const roles = members.find(({ node }) => node === self)?.roles;
  if (!roles?.every((role) => REQUIRED_ROLES.includes(role))) return false;
  const denied = initial.nodes.filter((node) => !initial.plays(node, 'proposer'));
  const protocolsHaveProposers = denied.length > 0 || members.some((member) => member.roles.includes('proposer'));
  return denied.includes(self) || (protocolsHaveProposers && !roles.includes('learner'));
};
