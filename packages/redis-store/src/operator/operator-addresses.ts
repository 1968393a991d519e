import type { KvConfig, NodeConfig } from '../config.js';
import { ENVIRONMENT } from '../environment-config.js';
import type { ListenAddress } from '../server/listen-address.js';

/** Wildcard hosts, which can be listened on but not connected to. */
const WILDCARD_HOSTS: readonly string[] = ['0.0.0.0', '::', '*'];

/** Formats an address as `host:port`, with brackets around an IPv6 host. */
export const formatHostPort = ({ host, port }: ListenAddress): string => `${host.includes(':') ? `[${host}]` : host}:${port}`;

/**
 * Returns each node's admin HTTP address, as far as this node's configuration has it. For a wildcard host, the host of the node's peer
 * address is used. Environment variables configure only this node's admin port; if that is on a wildcard host, the other nodes are assumed
 * to use the same port.
 */
export const operatorAddresses = (
  { nodes, file }: Pick<KvConfig, 'nodes' | 'file'>,
  { operator: own }: NodeConfig,
): Readonly<Record<string, string>> => {
  const fallback = file === ENVIRONMENT && own !== undefined && WILDCARD_HOSTS.includes(own.host) ? own : undefined;
  return Object.fromEntries(
    nodes.flatMap(({ id, address, operator = fallback }) => {
      if (operator === undefined || operator.port === 0) return [];
      if (!WILDCARD_HOSTS.includes(operator.host)) return [[id, formatHostPort(operator)]];
      const host = /^tcp:\/\/(.+):\d+$/.exec(address ?? '')?.[1];
      return host === undefined ? [] : [[id, `${host}:${operator.port}`]];
    }),
  );
};
