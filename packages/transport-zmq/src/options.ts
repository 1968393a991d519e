import type { NodeIdentity } from '@synod/core';
import type { AccessOptions } from '@synod/core/text';
import { checkLimits, type LimitBounds, resolveOptionAlias } from '@synod/core/transport';
import type { ZmqCurve, ZmqServerCurve } from './curve.js';
import { checkEndpoint, endpointAt, isConnectable, isWildcard, withProtocol } from './endpoint.js';
import { quoted, refuse } from './option-error.js';

/** Limits and intervals of the ZeroMQ transport. All have defaults. */
export interface ZmqLimits {
  /**
   * Max size in bytes of a sent or received frame. A larger incoming frame is dropped, and if it also exceeds 16 MiB its sender is
   * disconnected. Default: 16 MiB.
   */
  readonly maxFrameBytes?: number;
  /** Max number of frames queued for one slow peer. Default: 1,000. */
  readonly queueFrames?: number;
  /** Max bytes of frames queued for one peer. Must be at least `maxFrameBytes`. Default: 64 MiB. */
  readonly queueBytes?: number;
  /** Max number of clients that a server tracks at `clientBind`. The least recently seen is evicted first. Default: 1,024. */
  readonly maxClients?: number;
  /** Heartbeat interval in ms. A connection that is silent for five intervals is considered dead. Default: 1,000. */
  readonly heartbeat?: number;
  /** Number of ZeroMQ I/O threads. Default: 1, which is enough for gigabytes per second. */
  readonly ioThreads?: number;
}

/** Options for a node that accepts connections: one that the topology lists, or that joins a running cluster. */
export interface ZmqServerOptions extends ZmqLimits, AccessOptions {
  /** The endpoint on which this node receives frames from other nodes. */
  readonly bind: string;
  /**
   * Maps node ids to the endpoints at which others reach them, for every other node in the topology. A node that is not listed yet may omit
   * it. This node's own entry is the endpoint that it advertises to nodes that join later.
   */
  readonly peers?: Readonly<Record<string, string>>;
  /**
   * This machine's host name or address, advertised to nodes that join later. Needed if `bind` is a wildcard address and `peers` has no
   * entry for this node.
   */
  readonly host?: string;
  /** The endpoint on which this node accepts clients. If omitted, it serves no clients over the network. */
  readonly clientBind?: string;
  /**
   * Enables CURVE encryption, and accepts only the listed keys. Either all nodes and clients use it, or none. It takes the place of
   * `SYNOD_SECRET`.
   */
  readonly curve?: ZmqServerCurve;
  readonly servers?: never;
}

/** Options for a client: a node that the topology does not list, and that needs no listening port. */
export interface ZmqClientOptions extends ZmqLimits, AccessOptions {
  /**
   * Maps node ids to their `clientBind` endpoints. Omitted nodes cannot be reached. A client with `join` lists none, because it learns the nodes'
   * addresses from the cluster.
   */
  readonly servers?: Readonly<Record<string, string>>;
  /** Enables CURVE encryption. Either all nodes and clients use it, or none. */
  readonly curve?: ZmqCurve;
  readonly bind?: never;
  readonly peers?: never;
  readonly clientBind?: never;
  readonly host?: never;
}

/** Server options with `listen` in place of `bind`, as in `tcpTransport`. */
export interface ZmqListenOptions extends Omit<ZmqServerOptions, 'bind'> {
  readonly listen: string;
  readonly bind?: never;
}

/** Options of `zmqTransport`, for either a cluster node or a client. */
export type ZmqOptions = ZmqServerOptions | ZmqClientOptions;

const normalizeEndpoint = (endpoint: unknown): unknown => (typeof endpoint === 'string' ? withProtocol(endpoint) : endpoint);

const eachWithProtocol = (endpoints: unknown): unknown =>
  typeof endpoints === 'object' && endpoints !== null && !Array.isArray(endpoints)
    ? Object.fromEntries(Object.entries(endpoints).map(([node, endpoint]) => [node, normalizeEndpoint(endpoint)]))
    : endpoints;

/**
 * Normalizes options written in the style of `tcpTransport`: renames `listen` to `bind`, and adds a missing `tcp://` to endpoints. Throws
 * `ConfigurationError`.
 */
export const normalizeOptions = (input: ZmqOptions | ZmqListenOptions): ZmqOptions => {
  const options = resolveOptionAlias(input, 'bind', 'listen', (message) => refuse('BAD_OPTION', message));
  const normalized = Object.entries(options).map(([name, value]) => {
    if (name === 'bind' || name === 'clientBind') return [name, normalizeEndpoint(value)];
    return [name, name === 'peers' || name === 'servers' ? eachWithProtocol(value) : value];
  });
  return Object.fromEntries(normalized) as ZmqOptions;
};

const DEFAULTS: Required<ZmqLimits> = {
  maxFrameBytes: 16 * 1024 * 1024,
  queueFrames: 1_000,
  queueBytes: 64 * 1024 * 1024,
  maxClients: 1_024,
  heartbeat: 1_000,
  ioThreads: 1,
};

const BOUNDS: LimitBounds<keyof ZmqLimits> = {
  maxFrameBytes: [1_024, 1024 ** 3, 'bytes'],
  queueFrames: [1, 1_000_000, 'frames'],
  queueBytes: [1_024, 1024 ** 4, 'bytes'],
  maxClients: [1, 1_000_000, 'clients'],
  heartbeat: [100, 60_000, 'ms'],
  ioThreads: [1, 64, 'threads'],
};

const KEYS = ['bind', 'peers', 'clientBind', 'host', 'servers', 'curve', 'secret', 'alternateSecret', 'insecure', ...Object.keys(BOUNDS)];

const checkEndpoints = (key: string, input: unknown, { topology, self, join }: NodeIdentity): void => {
  if (typeof input !== 'object' || input === null || Array.isArray(input))
    refuse('BAD_OPTION', `${key} is ${JSON.stringify(input)}; expected an object of node ids to endpoints`);
  const seen = new Map<string, string>();
  for (const [node, endpoint] of Object.entries(input as object)) {
    if (node === self) continue;
    if (join !== undefined)
      refuse('BAD_OPTION', `${key} names ${quoted([node])}, but with "join" a node gets the other addresses from the cluster`);
    if (!topology.nodes.includes(node))
      refuse('UNKNOWN_NODE', `${key} names ${quoted([node])}; the topology lists ${quoted(topology.nodes)}`);
    checkEndpoint(`${key}.${node}`, endpoint, 'connect');
    const other = seen.get(endpoint);
    if (other !== undefined)
      refuse(
        'BAD_ENDPOINT',
        `${key}.${other} and ${key}.${node} are both ${endpoint}. Each node needs its own endpoint`,
        `${key}.${other}`,
      );
    seen.set(endpoint, node);
  }
};

const checkServer = (options: ZmqServerOptions, identity: NodeIdentity): void => {
  checkEndpoint('bind', options.bind, 'bind');
  if (options.clientBind !== undefined) checkEndpoint('clientBind', options.clientBind, 'bind');
  if (options.clientBind === options.bind && !/:(\*|0)$/.test(options.bind))
    refuse('BAD_ENDPOINT', `bind and clientBind are both ${options.bind}. Nodes and clients need different endpoints`, 'bind');
  if (options.host !== undefined && !isConnectable(endpointAt(options.host, '1')))
    refuse('BAD_OPTION', `host is ${JSON.stringify(options.host)}; allowed: the host name or address of this machine, without a port`);
  const { self, topology } = identity;
  const others = topology.nodes.filter((node) => node !== self);
  if (others.length > 0 || options.peers !== undefined) checkEndpoints('peers', options.peers, identity);
  const missing = others.filter((node) => options.peers?.[node] === undefined);
  if (missing.length > 0)
    refuse('MISSING_PEER', `peers lacks ${quoted(missing)}, which the topology lists. Add the endpoint that each binds`);
  if (!topology.nodes.includes(self) && isWildcard(options.bind) && options.host === undefined && options.peers?.[self] === undefined)
    refuse(
      'BAD_OPTION',
      `bind is ${options.bind}, but a joining node must advertise its address. Set host to its host name or address`,
      'bind',
    );
};

const checkClient = (servers: Readonly<Record<string, string>>, identity: NodeIdentity): void => {
  const { self, topology, join, joins } = identity;
  checkEndpoints('servers', servers, identity);
  if (Object.keys(servers).length === 0 && topology.nodes.length > 0)
    refuse('BAD_OPTION', 'servers is empty. Add the clientBind endpoint of at least one node');
  if (join !== undefined && joins)
    refuse(
      'BAD_OPTION',
      `node ${quoted([self])} has a storage, so it may become a member, but bind is missing. Set bind, or remove the storage if it is a client`,
    );
};

/**
 * Validates the options for this node, and returns the limits with defaults filled in. Throws `ConfigurationError`, naming the invalid
 * option.
 */
export const checkOptions = (options: ZmqOptions, identity: NodeIdentity): Required<ZmqLimits> => {
  const unknown = Object.keys(options).filter((key) => !KEYS.includes(key));
  if (unknown.length > 0) refuse('BAD_OPTION', `unknown option ${quoted(unknown)}. The options are ${KEYS.join(', ')}`);
  if (options.curve !== undefined && options.secret !== undefined)
    refuse('BAD_OPTION', 'both curve and secret are given. Set only one of them');
  const { self, topology } = identity;
  const listed = topology.nodes.includes(self);
  if (options.servers !== undefined && (options.bind ?? options.clientBind ?? options.peers) !== undefined)
    refuse('BAD_OPTION', 'servers is for a client, while bind, peers and clientBind are for a listed node. Do not combine them');
  const joinsAsClient = identity.join !== undefined && !identity.joins;
  if (joinsAsClient && options.bind !== undefined)
    refuse(
      'BAD_OPTION',
      `node ${quoted([self])} has no storage, so it is a client, and needs no bind. Remove bind, or add a storage if it may become a member`,
    );
  if (options.servers !== undefined || joinsAsClient) {
    if (listed) refuse('BAD_OPTION', `node ${quoted([self])} is listed in the topology. Set bind and peers instead of servers`);
    checkClient(options.servers ?? {}, identity);
  } else if (options.bind !== undefined) {
    if (!listed && !identity.joins && topology.nodes.length > 0)
      refuse(
        'NODE_NOT_LISTED',
        `node ${quoted([self])} has bind, but the topology lists ${quoted(topology.nodes)}. List it, or set servers to make it a client`,
      );
    checkServer(options, identity);
  } else
    refuse(
      'BAD_OPTION',
      `node ${quoted([self])} has neither bind nor servers. Set ${listed ? 'bind and peers' : 'servers to the client endpoints of the nodes'}`,
    );
  return checkLimits(options, DEFAULTS, BOUNDS, (message) => refuse('BAD_OPTION', message));
};
