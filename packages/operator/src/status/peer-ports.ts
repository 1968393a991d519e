import { hostname } from 'node:os';
import type { Node } from '@synod/core';

/** The response to `GET /nodes`: the addresses, as `HOST:PORT`, at which each other member's operator port may be reached, best first. */
export type PeerPorts = Readonly<Record<string, readonly string[]>>;

/** Returns the host in a member's transport address. Addresses of NATS and of the memory transport have none. */
export const hostIn = (at: string | undefined): string | undefined => /^(?:tcp:\/\/)?(\[[^\]]+\]|[^:/\s]+):\d+/.exec(at ?? '')?.[1];

/** Precedes the address of a port that listens on all interfaces. The host after it is the name of the machine. */
const ANY_HOST = '*';

/** Returns the address that a node publishes for its operator port, given the URL at which the port listens. */
export const publishedAddress = (url: string): string =>
  url.replace(/^http:\/\//, '').replace(/^(0\.0\.0\.0|\[::\])(?=:)/, `${ANY_HOST}${hostname()}`);

/** Builds the response to `GET /nodes`. `configured` is the option `nodes`. */
export const peerPortsOf = async (node: Node, configured: Readonly<Record<string, string>>): Promise<PeerPorts> => {
  const published = await node.adminAddresses?.();
  const others = node.members.list().filter((member) => member.node !== node.id);
  return Object.fromEntries(
    others.map(({ node: name, at }) => {
      const given = Object.hasOwn(configured, name) ? [configured[name] as string] : [];
      return [name, [...new Set([...given, ...reachableAs(published?.get(name), hostIn(at))])]];
    }),
  );
};

const reachableAs = (published: string | undefined, memberHost: string | undefined): readonly string[] => {
  if (published === undefined) return [];
  if (!published.startsWith(ANY_HOST)) return [published];
  return [memberHost === undefined ? published.slice(ANY_HOST.length) : `${memberHost}${published.slice(published.lastIndexOf(':'))}`];
};
