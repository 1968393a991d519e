import { ConfigError } from './config-error.js';
import { describeValue } from './describe-value.js';
import { type Environment, nonEmpty } from './variables.js';

interface Peer {
  readonly id: string;
  /** An endpoint such as `tcp://kv-a:7101`, or the id if SYNOD_PEERS lists only names. */
  readonly address: string;
}

export interface Placement {
  /** The initial nodes of the cluster. */
  readonly peers: readonly Peer[];
  /** True if this node is not one of them. */
  readonly isJoining: boolean;
  readonly address: string;
  readonly listen: string;
}

/**
 * Reads the place of node `id` from SYNOD_PEERS, SYNOD_ADDRESS and SYNOD_LISTEN. With `allowsNames`, SYNOD_PEERS may list names without
 * addresses, which is how a transport with a broker finds nodes. Throws `ConfigError`.
 */
export const placementIn = (env: Environment, id: string, allowsNames = false): Placement => {
  const entries = (nonEmpty(env.SYNOD_PEERS) ?? '').replace(/,\s*$/, '').split(',');
  const hasOnlyNames = allowsNames && entries.every((entry) => /^\s*[\w-]+\s*$/.test(entry));
  const peers = entries.map((entry) => (hasOnlyNames ? { id: entry.trim(), address: entry.trim() } : peerOf(entry)));
  const listed = peers.find((peer) => peer.id === id);
  const address = hasOnlyNames ? id : (listed?.address ?? joiningAddressIn(env, id));
  const listen = nonEmpty(env.SYNOD_LISTEN);
  return { peers, isJoining: listed === undefined, address, listen: listen === undefined ? listenFor(address) : endpointOf(listen) };
};

const peerOf = (entry: string): Peer => {
  const [, id, hostPort] = /^\s*([^\s=]+)=(\S+)\s*$/.exec(entry) ?? [];
  if (id !== undefined && hostPort !== undefined) return { id, address: endpointOf(hostPort) };
  throw new ConfigError(
    `SYNOD_PEERS: found ${describeValue(entry)}; expected ID=HOST:PORT for each node, separated by commas, such as a=kv-a:7101,b=kv-b:7101,c=kv-c:7101`,
  );
};

const joiningAddressIn = ({ SYNOD_ADDRESS }: Environment, id: string): string => {
  const address = nonEmpty(SYNOD_ADDRESS);
  if (address !== undefined) return endpointOf(address);
  throw new ConfigError(
    `SYNOD_ADDRESS: not set, and SYNOD_PEERS does not list node ${id}; to join these nodes, set it to this node's address, such as kv-${id}:7101`,
  );
};

export const endpointOf = (hostPort: string): string => (/^\w+:\/\//.test(hostPort) ? hostPort : `tcp://${hostPort}`);

/**
 * Returns the address to bind. A host name binds all interfaces, because it may later resolve to another address, and on some machines
 * resolves to one that peers cannot reach. IP addresses and `localhost`, which means only this machine, are bound as they are.
 */
const listenFor = (address: string): string => {
  const [, host, port] = /^tcp:\/\/(.+):(\d+)$/.exec(address) ?? [];
  return host === undefined || /^(\[.*\]|[\d.]+|(.+\.)?localhost\.?)$/i.test(host) ? address : `tcp://*:${port}`;
};
