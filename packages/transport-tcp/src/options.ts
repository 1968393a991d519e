import { isIPv6 } from 'node:net';
import { ConfigurationError, type NodeIdentity } from '@synod/core';
import type { AccessOptions } from '@synod/core/text';
import { checkLimits, type LimitBounds, resolveOptionAlias } from '@synod/core/transport';
import { ENDPOINT_FORMATS, type Endpoint, formatEndpoint, isConnectable, isWildcard, parseEndpoint } from './endpoint.js';
import type { TcpTls } from './tls.js';
import { MAX_WIRE_FRAME_BYTES } from './wire.js';

/** Limits and intervals of the TCP transport. All have defaults. */
export interface TcpLimits {
  /** Max size in bytes of a sent or received frame. Use the same value on all nodes. Default: 16 MiB. */
  readonly maxFrameBytes?: number;
  /** Max number of frames queued for one slow node or client. Default: 1,000. */
  readonly queueFrames?: number;
  /** Max bytes of frames queued for one node or client. Must be at least `maxFrameBytes`. Default: 64 MiB. */
  readonly queueBytes?: number;
  /** Max number of connected clients. Members and joining nodes do not count, and are admitted at the limit too. Default: 1,024. */
  readonly maxConnections?: number;
  /**
   * Heartbeat interval in ms. A connection that is silent for five intervals is considered dead. Use the same value on all nodes. Default:
   * 1,000.
   */
  readonly heartbeat?: number;
}

/** Options of `tcpTransport`. */
export interface TcpOptions extends TcpLimits, AccessOptions {
  /** The `host:port` on which this node listens for nodes and clients. Omit it on a client. */
  readonly listen?: string;
  /** Alias of `listen`, under the name that `zmqTransport` uses. */
  readonly bind?: string;
  /**
   * Maps node ids to the `host:port` at which others reach them. A node needs an entry for every other node in the topology, and a client
   * for the nodes that it should use. Omit them with `join`. This node's own entry is the address that it advertises to nodes that join
   * later.
   */
  readonly peers?: Readonly<Record<string, string>>;
  /**
   * This machine's host name or address, advertised to nodes that join later. Needed if `listen` is a wildcard address and `peers` has no
   * entry for this node.
   */
  readonly host?: string;
  /**
   * Enables mutual TLS. Only peers whose certificate is signed by the same authority and names their id are accepted. A function is called
   * for every connection, so that certificates can be renewed without a restart. Either all nodes and clients use certificates, or none.
   * They take the place of `SYNOD_SECRET`.
   */
  readonly tls?: TcpTls | (() => TcpTls) | undefined;
}

/** The validated options of one node. */
export interface Settings {
  readonly listen: Endpoint | undefined;
  /** Endpoints of the other nodes, by id. */
  readonly peers: ReadonlyMap<string, Endpoint>;
  /** This node's advertised endpoint, where port 0 stands for the port that it listens on. Undefined if the options do not specify it. */
  readonly advertised: Endpoint | undefined;
  readonly limits: Required<TcpLimits>;
}

const DEFAULTS: Required<TcpLimits> = {
  maxFrameBytes: 16 * 1024 * 1024,
  queueFrames: 1_000,
  queueBytes: 64 * 1024 * 1024,
  maxConnections: 1_024,
  heartbeat: 1_000,
};

const BOUNDS: LimitBounds<keyof TcpLimits> = {
  maxFrameBytes: [1_024, MAX_WIRE_FRAME_BYTES, 'bytes'],
  queueFrames: [1, 1_000_000, 'frames'],
  queueBytes: [1_024, 1024 ** 4, 'bytes'],
  maxConnections: [1, 1_000_000, 'connections'],
  heartbeat: [10, 60_000, 'ms'],
};

const KEYS = ['listen', 'peers', 'host', 'tls', 'secret', 'alternateSecret', 'insecure', ...Object.keys(BOUNDS)];

const refuse = (code: string, message: string, addressOption?: string): never => {
  const diagnosis = addressOption === undefined ? undefined : ({ code: 'BAD_ENDPOINT', option: addressOption } as const);
  throw new ConfigurationError(code, `tcpTransport: ${message}`, { diagnosis });
};

const endpointOf = (key: string, text: unknown): Endpoint =>
  parseEndpoint(text) ?? refuse('BAD_ENDPOINT', `${key} is ${JSON.stringify(text)}; expected ${ENDPOINT_FORMATS}`, key);

/** Checks that `listen` is set for a node that is in the topology or joins the cluster, and is not set for a client. */
const checkListen = ({ self, topology, join, joins = false }: NodeIdentity, { listen }: TcpOptions): void => {
  const listed = topology.nodes.includes(self);
  if (listed && listen === undefined)
    refuse(
      'BAD_OPTION',
      `the topology lists node ${self}, but listen is missing. Set it to the address for nodes and clients, such as "0.0.0.0:7101"`,
    );
  if (joins && listen === undefined)
    refuse(
      'BAD_OPTION',
      `node ${self} has a storage, so it may become a member, but listen is missing. Set listen, or remove the storage if it is a client`,
    );
  if (listed || joins || listen === undefined) return;
  if (join !== undefined)
    refuse(
      'BAD_OPTION',
      `node ${self} has no storage, so it is a client, and needs no listen. Remove listen, or add a storage if it may become a member`,
    );
  refuse('NODE_NOT_LISTED', `node ${self} has listen, but the topology lists ${topology.nodes.join(', ')}. List it, or omit listen`);
};

const peersOf = ({ self, topology, join }: NodeIdentity, { listen, peers }: TcpOptions): Map<string, Endpoint> => {
  const others = topology.nodes.filter((node) => node !== self);
  if (peers === undefined && others.length === 0) return new Map();
  if (typeof peers !== 'object' || peers === null || Array.isArray(peers))
    return refuse('BAD_OPTION', `peers is ${JSON.stringify(peers)}; expected an object that maps node ids to addresses`);
  const found = new Map<string, Endpoint>();
  const seen = new Map<string, string>();
  for (const [node, text] of Object.entries(peers)) {
    if (node === self) continue;
    if (join !== undefined) refuse('BAD_OPTION', `peers names ${node}, but with "join" a node gets the other addresses from the cluster`);
    if (!others.includes(node)) refuse('UNKNOWN_NODE', `peers names ${node}; the topology lists ${topology.nodes.join(', ')}`);
    const endpoint = endpointOf(`peers.${node}`, text);
    const at = formatEndpoint(endpoint);
    if (!isConnectable(endpoint))
      refuse('BAD_ENDPOINT', `peers.${node} is ${at}; expected one address and port to connect to`, `peers.${node}`);
    const other = seen.get(at);
    if (other !== undefined)
      refuse('BAD_ENDPOINT', `peers.${other} and peers.${node} are both ${at}. Each node needs its own address`, `peers.${other}`);
    seen.set(at, node);
    found.set(node, endpoint);
  }
  const missing = others.filter((node) => !found.has(node));
  if (listen !== undefined && missing.length > 0)
    refuse('MISSING_PEER', `peers lacks ${missing.join(', ')}, which the topology lists. Add the address of each`);
  if (others.length > 0 && found.size === 0) refuse('BAD_OPTION', 'peers is empty. Add the address of at least one node');
  return found;
};

/** Returns this node's advertised endpoint, as far as it is known before listening. */
const advertisedEndpointOf = ({ self }: NodeIdentity, { peers, host }: TcpOptions, listen: Endpoint): Endpoint | undefined => {
  const named = host === undefined ? undefined : parseEndpoint(isIPv6(host) ? `[${host}]:0` : `${host}:0`);
  if (host !== undefined && (named === undefined || isWildcard(named)))
    refuse('BAD_OPTION', `host is ${JSON.stringify(host)}; expected the host name or address of this machine, without a port`);
  const ownEntry = peers?.[self] === undefined ? undefined : endpointOf(`peers.${self}`, peers[self]);
  if (ownEntry !== undefined && isConnectable(ownEntry)) return ownEntry;
  if (!isWildcard(listen)) return listen;
  return named && { host: named.host, port: listen.port };
};

/** Validates the options for this node. Throws `ConfigurationError`, naming the invalid option. */
export const settingsOf = (rawOptions: TcpOptions, identity: NodeIdentity): Settings => {
  const options = resolveOptionAlias(rawOptions, 'listen', 'bind', (message) => refuse('BAD_OPTION', message));
  const unknown = Object.keys(options).find((key) => !KEYS.includes(key));
  if (unknown !== undefined) refuse('BAD_OPTION', `unknown option ${unknown}. The options are ${KEYS.join(', ')}`);
  if (options.tls !== undefined && options.secret !== undefined)
    refuse('BAD_OPTION', 'both tls and secret are given. Set only one of them');
  checkListen(identity, options);
  const listen = options.listen === undefined ? undefined : endpointOf('listen', options.listen);
  const peers = peersOf(identity, options);
  const here = listen && advertisedEndpointOf(identity, options, listen);
  if (listen !== undefined && here === undefined && !identity.topology.nodes.includes(identity.self))
    refuse(
      'BAD_OPTION',
      `listen is ${options.listen}, but a joining node must advertise its address. Set host to its host name or address`,
      'listen',
    );
  return { listen, peers, advertised: here, limits: checkLimits(options, DEFAULTS, BOUNDS, (message) => refuse('BAD_OPTION', message)) };
};
