import type { ContainerModule } from 'inversify';
import { ConfigurationError } from '../errors.js';
import { isPlainName, PLAIN_NAME } from '../wiring/names.js';
import type { Scope } from '../wiring/scope.js';
import { type Mode, runSync, type Steps } from '../wiring/steps.js';
import { type Topology, UNKNOWN } from '../wiring/topology.js';
import { ComposedNode } from './composed-node.js';
import type { Node } from './node.js';
import { deploymentOf, groupsOf, nodeScopeOf } from './parts.js';

/** Which node this is, and of which cluster. */
export interface NodeOptions {
  /** This node's id. If `cluster` lists it, it plays the roles given there; if not, it joins as a client. */
  readonly self: string;
  /**
   * The nodes that the cluster begins with, and their roles: the same everywhere, and for good. Once members have changed, each node goes by
   * its data.
   */
  readonly cluster: Topology;
  /** The name of the deployment; by default `synod`. Frames and data of another are refused. */
  readonly name?: string;
  /**
   * A node that `cluster` does not list is to become a member of it, and its transport knows the addresses of the others. As a rule `join` is
   * simpler.
   */
  readonly joins?: boolean;
  /** What this program says of itself to those of other nodes (`Node.remarks`), up to 1,000 characters. It stays on this node, and is no secret. */
  readonly remark?: string;
}

/** Of a node that is to become a member of a cluster that runs; or of a client of it, which is given no storage. */
export interface JoinOptions extends Pick<NodeOptions, 'self' | 'name' | 'remark'> {
  /**
   * Addresses of members, as their transports tell them (`reachedAt`): of one, or of some in case one is down. The node asks there what it
   * must know, and keeps it with its data: later starts need none of them. Then `node.members.change({ add: [self] })` at any node takes it in.
   * A client keeps nothing, and asks at each start.
   */
  readonly join: readonly string[];
}

/**
 * Composes a node of its parts: exactly one transport, exactly one storage (a client needs none), any number of groups.
 * Throws `ConfigurationError` if they do not fit; nothing is opened before `start$` is subscribed to. Async bindings and async modules need
 * `startNode`.
 */
export const createNode = (options: NodeOptions | JoinOptions, ...parts: ContainerModule[]): Node => {
  const scope = nodeScopeOf(parts);
  try {
    return runSync(compose(scope, 'sync', options, parts));
  } catch (error) {
    void scope.abort();
    throw error;
  }
};

const MOST_REMARKED = 1_000;

/** As `createNode`. */
export function* compose(
  scope: Scope,
  mode: Mode,
  options: NodeOptions | JoinOptions,
  parts: readonly ContainerModule[],
): Steps<ComposedNode> {
  const { self, name = 'synod', cluster, joins = false, join, remark = '' }: Partial<NodeOptions & JoinOptions> = options ?? {};
  if (typeof self !== 'string' || !isPlainName(self))
    throw new ConfigurationError('BAD_NODE_ID', `node id ${JSON.stringify(self)}: allowed are ${PLAIN_NAME}`);
  if (typeof remark !== 'string' || remark.length > MOST_REMARKED)
    throw new ConfigurationError('BAD_OPTION', `"remark" is no text of up to ${MOST_REMARKED} characters`);
  if (join !== undefined) {
    checkJoin(join, cluster);
    const deployment = yield* deploymentOf(scope, mode, { self, topology: UNKNOWN, cluster: name, joins: true, join, remark }, parts);
    return new ComposedNode(deployment.identity, deployment);
  }
  if (typeof cluster?.playing !== 'function')
    throw new ConfigurationError(
      'BAD_TOPOLOGY',
      `"cluster" is ${JSON.stringify(cluster)}; it must be what colocated(['a', 'b', 'c']) or topology({ … }) returned${cluster === undefined ? '; a node that joins a running cluster has "join" instead' : ''}`,
    );
  const identity = { self, topology: cluster, cluster: name, joins, remark };
  const deployment = yield* deploymentOf(scope, mode, identity, parts);
  return new ComposedNode(deployment.identity, deployment, yield* groupsOf(scope, deployment.identity));
}

const checkJoin = (join: unknown, cluster: unknown): void => {
  if (!Array.isArray(join) || join.length === 0 || join.some((at) => typeof at !== 'string'))
    throw new ConfigurationError('BAD_OPTION', `"join" is ${JSON.stringify(join)}; give a list of addresses of members, one at least`);
  if (cluster !== undefined)
    throw new ConfigurationError(
      'BAD_OPTION',
      'both "cluster" and "join" are given: a node of the first start has "cluster", one that comes later has "join"',
    );
};
