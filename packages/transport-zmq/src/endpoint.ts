import { isIP } from 'node:net';
import { ConfigurationError } from '@synod/core';

/** How an endpoint is used. A wildcard address can be bound, but not connected to. */
export type EndpointUse = 'bind' | 'connect';

const ENDPOINT_FORMATS = {
  bind: 'tcp://<address or *>:<port>, tcp://[<IPv6>]:<port> or ipc://<path>',
  connect: 'tcp://<host>:<port>, tcp://[<IPv6>]:<port> or ipc://<path>',
};
const TCP = /^tcp:\/\/(\*|\[[0-9A-Fa-f:.%\w]+\]|[A-Za-z0-9_.-]+):(\*|\d{1,5})$/;
const WILDCARD_ADDRESSES = new Set(['*', '0.0.0.0', '[::]']);
/** Max length in bytes of a UNIX domain socket path: `sun_path` without its terminating NUL. */
const MAX_PATH_BYTES = 107;

const badEndpointError = (key: string, found: unknown, allowed: string): ConfigurationError =>
  new ConfigurationError('BAD_ENDPOINT', `zmqTransport: ${key} is ${JSON.stringify(found)}; allowed: ${allowed}`, {
    diagnosis: { code: 'BAD_ENDPOINT', option: key },
  });

/** Validates an endpoint. Throws `ConfigurationError` `BAD_ENDPOINT`, naming `key`, the invalid value and the allowed forms. */
export const checkEndpoint = (key: string, endpoint: unknown, use: EndpointUse): void => {
  if (typeof endpoint !== 'string') throw badEndpointError(key, endpoint, ENDPOINT_FORMATS[use]);
  if (endpoint.startsWith('ipc://')) {
    const path = ipcPath(endpoint)!;
    if (path === '' || path === '*' || Buffer.byteLength(path) > MAX_PATH_BYTES)
      throw badEndpointError(key, endpoint, `a path of 1 to ${MAX_PATH_BYTES} bytes after ipc://`);
    return;
  }
  const [, host, port] = TCP.exec(endpoint) ?? [];
  if (host === undefined || port === undefined) throw badEndpointError(key, endpoint, ENDPOINT_FORMATS[use]);
  if (port !== '*' && Number(port) > 65_535) throw badEndpointError(key, endpoint, 'a port up to 65535');
  if (use === 'connect' && (WILDCARD_ADDRESSES.has(host) || port === '*' || Number(port) === 0))
    throw badEndpointError(key, endpoint, 'one address and port to connect to, without a wildcard');
};

export const isConnectable = (endpoint: string): boolean => {
  try {
    checkEndpoint('', endpoint, 'connect');
    return true;
  } catch {
    return false;
  }
};

/** Adds `tcp://` to an endpoint that has no protocol. */
export const withProtocol = (endpoint: string): string => (endpoint.includes('://') ? endpoint : `tcp://${endpoint}`);

export const endpointAt = (host: string, port: string): string => `tcp://${isIP(host) === 6 ? `[${host}]` : host}:${port}`;

/** True if a validated endpoint has a wildcard address. */
export const isWildcard = (endpoint: string): boolean => WILDCARD_ADDRESSES.has(TCP.exec(endpoint)?.[1] ?? '');

/** Returns the path of an `ipc` endpoint, or undefined for any other endpoint. */
export const ipcPath = (endpoint: string): string | undefined => (endpoint.startsWith('ipc://') ? endpoint.slice(6) : undefined);

/** True for a bracketed IPv6 endpoint. Host names and IPv4 addresses resolve as IPv4. */
export const isIpv6 = (endpoint: string): boolean => endpoint.startsWith('tcp://[');

/** Returns the host, without brackets, and the port of a validated `tcp` endpoint. */
export const hostAndPort = (endpoint: string): { readonly host: string; readonly port: string } | undefined => {
  const [, host, port] = TCP.exec(endpoint) ?? [];
  return host === undefined || port === undefined ? undefined : { host: host.replace(/^\[|\]$/g, ''), port };
};
