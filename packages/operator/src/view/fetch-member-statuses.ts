import { hostIn, type PeerPorts } from '../status/peer-ports.js';
import { type AdminAddress, parseAddresses } from './admin-address.js';
import { jsonFrom, sendRequest } from './admin-http-client.js';
import { CliError } from './cli-error.js';
import { fetchStatus, fetchStatuses } from './fetch-statuses.js';
import { inSameCluster, type StatusSuccess } from './single-cluster.js';
import type { StatusResult } from './status-result.js';

/**
 * Like `fetchStatuses`, but adds the status of every other member whose operator port can be found. An address that was found, unlike a
 * given one, is left out if the member does not respond there.
 */
export const fetchMemberStatuses = async (addresses: readonly AdminAddress[]): Promise<readonly StatusResult[]> => {
  const answers = [...(await fetchStatuses(addresses))];
  const tried = new Set(addresses.map(({ text }) => text));
  // The loop also visits the nodes that it appends, which may know members or ports that the first ones do not.
  for (const source of answers) {
    if (!('status' in source)) continue;
    const hasResponded = (name: string): boolean => answers.some((answer) => 'status' in answer && answer.status.node === name);
    const missing = source.status.members?.list.filter(({ node }) => !hasResponded(node)) ?? [];
    if (missing.length === 0) continue;
    const ports = await fetchPeerPorts(source.place);
    const candidates = missing.flatMap(({ node, at }) => {
      const known = Object.hasOwn(ports, node) ? (ports[node] ?? []) : [];
      // A member that the source cannot reach has published no address. Usually all nodes use the same port.
      const host = hostIn(at);
      return known.length > 0 || host === undefined ? known : [`${host}:${source.place.port}`];
    });
    const untried = [...new Set(candidates)].filter((text) => !tried.has(text));
    for (const text of untried) tried.add(text);
    for (const found of await Promise.all(untried.map((text) => statusAt(text, source)))) {
      // A loopback address of another machine may lead to any node on this one.
      const isMissing = found !== undefined && missing.some(({ node }) => node === found.status.node) && !hasResponded(found.status.node);
      if (isMissing && inSameCluster(source, found)) answers.push(found);
    }
  }
  return answers;
};

/** Returns no ports if the node does not respond. */
const fetchPeerPorts = async (address: AdminAddress): Promise<PeerPorts> => {
  try {
    return await jsonFrom<PeerPorts>(address, await sendRequest(address, '/nodes'));
  } catch (error) {
    if (error instanceof CliError) return {};
    throw error;
  }
};

const statusAt = async (text: string, { place }: StatusSuccess): Promise<StatusSuccess | undefined> => {
  try {
    const answer = await fetchStatus({ ...place, ...parseAddresses(text, {}, place.forPrograms)[0] });
    return 'status' in answer ? answer : undefined;
  } catch (error) {
    if (error instanceof CliError) return undefined;
    throw error;
  }
};
