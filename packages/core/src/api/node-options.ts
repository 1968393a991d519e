import type { NodeTimeouts } from '../wiring/node-timeouts.js';
import type { Topology } from '../wiring/topology.js';

/** Options that identify a node and its cluster. */
export interface NodeOptions {
  /** This node's id. If `cluster` lists it, the node has the roles given there; otherwise it connects as a client. */
  readonly self: string;
  /**
   * The cluster's initial nodes and their roles. Must be the same on every node, and must never change. After a membership change, each
   * node uses the membership in its stored data.
   */
  readonly cluster: Topology;
  /** The name of the deployment; defaults to `synod`. Frames and data of a deployment with another name are rejected. */
  readonly name?: string;
  /**
   * True if this node is not listed in `cluster` but is to become a member, and its transport knows the other nodes' addresses. `join` is
   * usually simpler.
   */
  readonly joins?: boolean;
  /**
   * Addresses at which nodes that were added later may run. A node of `cluster` that has no data asks them for two seconds whether its
   * cluster already exists, and then joins it instead of founding a new one. Nothing needs to run there.
   */
  readonly seeds?: readonly string[];
  /**
   * True founds the cluster, as `synod init` does, once all initial voters have answered that they have no data. One initial voter needs it,
   * for one start: take it from a command-line flag, because it would found an empty cluster again after the loss of all disks. With false,
   * a node without data waits for its cluster, and `startNode` does not resolve until then. Default: false, except that nodes whose transport
   * is local to the machine found a cluster by themselves.
   */
  readonly init?: boolean | undefined;
  /**
   * The nodes at the addresses in `seeds` and `join`, for a transport that finds nodes by name.
   * @internal
   */
  readonly namesByAddress?: ReadonlyMap<string, string>;
  /**
   * Metadata that this program publishes to the programs on other nodes (`Node.remarks`), up to 1,000 characters. It is not replicated, and
   * not confidential.
   */
  readonly remark?: string;
  /**
   * The node whose replica answers this node's reads with `consistency: 'local'`, such as a nearby read replica. Another replica answers
   * while it does not. Ignored for groups of which this node has its own replica.
   */
  readonly readFrom?: string | undefined;
  /** Timeouts for all groups. A group's own option takes precedence, followed by the variable `SYNOD_TIMEOUTS`. */
  readonly timeouts?: NodeTimeouts | undefined;
}

/** Options for a node that is to join a running cluster as a member or, if it has no storage, as a client. */
export interface JoinOptions extends Pick<NodeOptions, 'self' | 'name' | 'remark' | 'readFrom' | 'init' | 'timeouts'> {
  /**
   * Addresses of members, as their transports report them (`reachedAt`). One is enough; list several in case one is down. The node fetches
   * the cluster's configuration from them and stores it, so later starts need none of these addresses. Then call `node.members.change({ add:
   * [self] })` on any node to add it as a member. A client stores nothing, and asks at every start.
   */
  readonly join: readonly string[];
  /** @internal Lets the node try without a time limit, and receives the reasons why its addresses have failed. */
  readonly onJoinFailure?: (reasons: readonly string[]) => void;
}

/** The public names of `NodeOptions` and `JoinOptions`. */
export const NODE_OPTION_NAMES = ['self', 'cluster', 'name', 'join', 'joins', 'seeds', 'init', 'remark', 'readFrom', 'timeouts'];
