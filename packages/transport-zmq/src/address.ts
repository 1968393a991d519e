import { isIP } from 'node:net';
import { badAddress } from '@synod/core/transport';
import { endpointAt, hostAndPort, isConnectable, isWildcard, withProtocol } from './endpoint.js';
import type { ZmqServerOptions } from './options.js';

/** Selects one of an address's two endpoints: nodes connect to `bind`, and clients to `clientBind`. */
export type CallerKind = 'node' | 'client';

const MAX_ADDRESS_BYTES = 1_024;
/**
 * The separator before the endpoint for clients in an advertised address: `<endpoint for nodes> door <endpoint for clients>`. A node
 * without a client endpoint appends `NO_CLIENT_ENDPOINT_SUFFIX` instead. A manually entered address has neither.
 */
const CLIENT_ENDPOINT_SUFFIX = ' door ';
const NO_CLIENT_ENDPOINT_SUFFIX = ' no door';
const EXPECTED = 'tcp://<host>:<port>, tcp://[<IPv6>]:<port> or ipc://<path>, reachable by other nodes';

/**
 * Returns the endpoint in a node's address that this kind of caller (node or client) connects to, or undefined if the node has none for it.
 * A single, manually entered endpoint serves both kinds, and may omit `tcp://`. Throws `SynodError` `BAD_ADDRESS`.
 */
export const endpointIn = (address: string, callerKind: CallerKind): string | undefined => {
  if (typeof address !== 'string' || Buffer.byteLength(address) > MAX_ADDRESS_BYTES) throw badAddress(address, EXPECTED);
  const hasClientEndpoint = !address.endsWith(NO_CLIENT_ENDPOINT_SUFFIX);
  const [forNodes = '', forClients = hasClientEndpoint ? forNodes : undefined] = hasClientEndpoint
    ? address.split(CLIENT_ENDPOINT_SUFFIX, 2).map(withProtocol)
    : [address.slice(0, -NO_CLIENT_ENDPOINT_SUFFIX.length)];
  for (const endpoint of [forNodes, forClients ?? forNodes]) if (!isConnectable(endpoint)) throw badAddress(address, EXPECTED);
  return callerKind === 'node' ? forNodes : forClients;
};

/** Returns the endpoint at which others reach a socket bound to `bound`; undefined while the host or port is unknown. */
const externalEndpoint = (bound: string, host: string | undefined): string | undefined => {
  const at = hostAndPort(bound);
  if (at === undefined) return bound;
  const named = isWildcard(bound) ? host : isIP(at.host) === 0 ? undefined : at.host;
  if (named === undefined || at.port === '*' || Number(at.port) === 0) return undefined;
  return endpointAt(named, at.port);
};

/** The endpoints that a node has actually bound, once it is listening. */
export type BoundEndpoints = Partial<Record<'bind' | 'door', string>>;

/** Matches endpoints that fit in a control frame: up to 170 printable ASCII characters. */
const ANNOUNCEABLE_ENDPOINT = /^[ -~]{1,170}$/;

/** Returns the endpoint that this node announces to peers so that they can reply. Undefined if unknown or unfit for a control frame. */
export const announcedEndpoint = (options: ZmqServerOptions, self: string, bound: BoundEndpoints): string | undefined => {
  const endpoint = ownEndpoint(options, self, bound);
  return endpoint !== undefined && ANNOUNCEABLE_ENDPOINT.test(endpoint) ? endpoint : undefined;
};

/**
 * Returns the endpoint at which other nodes reach this one: its own entry in `peers`, or else its bound endpoint, with `host` replacing a
 * wildcard.
 */
const ownEndpoint = ({ bind, peers, host }: ZmqServerOptions, self: string, bound: BoundEndpoints): string | undefined => {
  const ownEntry = peers?.[self];
  return ownEntry !== undefined && isConnectable(ownEntry) ? ownEntry : externalEndpoint(bound.bind ?? bind, host);
};

/**
 * Returns the address that this node advertises, which combines its endpoint for nodes with its endpoint for clients, if any. Undefined
 * while a host or port is unknown.
 */
export const ownAddress = (options: ZmqServerOptions, self: string, bound: BoundEndpoints = {}): string | undefined => {
  const forNodes = ownEndpoint(options, self, bound);
  if (forNodes === undefined) return undefined;
  if (options.clientBind === undefined) return forNodes + NO_CLIENT_ENDPOINT_SUFFIX;
  const forClients = externalEndpoint(bound.door ?? options.clientBind, options.host ?? hostAndPort(forNodes)?.host);
  if (forClients !== undefined) return forNodes + CLIENT_ENDPOINT_SUFFIX + forClients;
  return bound.door ? forNodes + NO_CLIENT_ENDPOINT_SUFFIX : undefined;
};
