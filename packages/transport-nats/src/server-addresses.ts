import { ConfigurationError } from '@synod/core';

const SERVER_FORMATS = 'nats://<host>:<port> or tls://<host>:<port>, where the host is a name, an IPv4 address or a bracketed IPv6 address';
const SERVER = /^(?:(nats|tls):\/\/)?(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9_.-]+)(?::(\d{1,5}))?\/?$/;
const DEFAULT_PORT = 4222;

const badServerError = (found: unknown, allowed: string): ConfigurationError =>
  new ConfigurationError('BAD_SERVER', `natsTransport: servers holds ${JSON.stringify(found)}; allowed: ${allowed}`);

/** Splits a list in the format of `NATS_URL`. A value with credentials stays whole, because a password may contain a comma. */
const splitAtCommas = (entry: unknown): readonly unknown[] => {
  const urls = typeof entry === 'string' && !entry.includes('@') ? entry.split(',').flatMap((url) => url.trim() || []) : [];
  return urls.length > 0 ? urls : [entry];
};

/**
 * Validates the servers, and returns them as `host:port` along with whether any requires TLS. Throws `ConfigurationError` `BAD_SERVER`,
 * naming the invalid value and the allowed forms.
 */
export const checkServers = (input: unknown): { readonly servers: readonly string[]; readonly secure: boolean } => {
  const list = [input].flat().flatMap(splitAtCommas);
  if (list.length === 0) throw badServerError(list, `at least one server: ${SERVER_FORMATS}`);
  let secure = false;
  const servers = list.map((server) => {
    // Do not echo the value, because it may contain a password.
    if (typeof server === 'string' && server.includes('@'))
      throw badServerError('<user>@<host>', 'a server URL without credentials. Use the options user and pass, or token');
    const [, scheme, host, port = `${DEFAULT_PORT}`] = (typeof server === 'string' && SERVER.exec(server)) || [];
    if (host === undefined) throw badServerError(server, SERVER_FORMATS);
    if (Number(port) === 0 || Number(port) > 65_535) throw badServerError(server, 'a port from 1 to 65535');
    secure ||= scheme === 'tls';
    return `${host}:${port}`;
  });
  return { servers: [...new Set(servers)], secure };
};

/** Splits a validated server address into host and port. */
export const hostAndPort = (server: string): { readonly host: string; readonly port: number } => {
  const colon = server.lastIndexOf(':');
  return { host: server.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(server.slice(colon + 1)) };
};
