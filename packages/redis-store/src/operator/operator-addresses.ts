import type { KvConfig, NodeConfig } from '../config.js';
import { ENVIRONMENT } from '../environment-config.js';
import type { ListenAddress } from '../server/listen-address.js';

/** Wildcard hosts, which can be listened on but not connected to. */
const WILDCARD_HOSTS: readonly string[] = ['0.0.0.0', '::', '*'];

/** Formats an address as `host:port`, with brackets around an IPv6 host. */
export const formatHostPort = ({ host, port }: ListenAddress): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/**
 * Returns the admin addresses of a deployment's nodes by name, as far as this node's configuration has them. A node that listens on a
 * wildcard host is reached at the host of its peer address. The environment configures only this node's admin port; if that is on a
 * wildcard host, the others are assumed to use the same.
 */
export const operatorAddresses = (
  { nodes, file }: Pick<KvConfig, 'nodes' | 'file'>,
  { operator: own }: NodeConfig,
): Readonly<Record<string, string>> => {
  const usual = file === ENVIRONMENT && own !== undefined && WILDCARD_HOSTS.includes(own.host) ? own : undefined;
  return Object.fromEntries(
    nodes.flatMap(({ id, address, operator = usual }) => {
      if (operator === undefined || operator.port === 0) return [];
      if (!WILDCARD_HOSTS.includes(operator.host)) return [[id, formatHostPort(operator)]];
      const host = /^tcp:\/\/(.+):\d+$/.exec(address ?? '')?.[1];
      return host === undefined ? [] : [[id, `${host}:${operator.port}`]];
    }),
  );
};
