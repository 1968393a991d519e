import { badAddress } from '@synod/core/transport';

export interface Endpoint {
  /** A host name or IP address. IPv6 addresses have no brackets. */
  readonly host: string;
  readonly port: number;
}

const ENDPOINT_PATTERN = /^(?:tcp:\/\/)?(?:\[([\da-f:.]+(?:%\w+)?)\]|(\*|[\w.-]{1,253})):(\d{1,5})$/i;
const WILDCARD_ADDRESSES = new Set(['*', '0.0.0.0', '::']);

/** The accepted endpoint formats, for error messages. */
export const ENDPOINT_FORMATS = '<host>:<port> or [<IPv6>]:<port>';

/** Parses an endpoint, with an optional `tcp://` prefix. Returns undefined if it is invalid. */
export const parseEndpoint = (text: unknown): Endpoint | undefined => {
  const [, ipv6, name, port] = (typeof text === 'string' && ENDPOINT_PATTERN.exec(text)) || [];
  const host = ipv6 ?? name;
  return host === undefined || Number(port) > 65_535 ? undefined : { host, port: Number(port) };
};

/** True for a wildcard address, which can be listened on but not connected to. */
export const isWildcard = ({ host }: Endpoint): boolean => WILDCARD_ADDRESSES.has(host);

export const isConnectable = (endpoint: Endpoint): boolean => !isWildcard(endpoint) && endpoint.port !== 0;

export const isSameEndpoint = (a: Endpoint, b: Endpoint): boolean => a.host === b.host && a.port === b.port;

export const formatEndpoint = ({ host, port }: Endpoint): string => (host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`);

/** Parses an address to connect to. Throws `SynodError` `BAD_ADDRESS`. */
export const parseAddress = (at: unknown): Endpoint => {
  const endpoint = parseEndpoint(at);
  if (endpoint === undefined || !isConnectable(endpoint)) throw badAddress(at, `${ENDPOINT_FORMATS}, reachable by other nodes`);
  return endpoint;
};
