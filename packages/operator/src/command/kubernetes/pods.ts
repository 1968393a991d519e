import { lookup } from 'node:dns/promises';
import { isIPv6 } from 'node:net';
import type { AdminAddress } from '../../view/admin-address.js';
import { CliError, EXIT, failure } from '../../view/cli-error.js';
import { fetchStatus } from '../../view/fetch-statuses.js';
import { assertSingleCluster, type StatusSuccess } from '../../view/single-cluster.js';

/** The desired state of a StatefulSet, whose pods `NAME-0`, `NAME-1` and so on are nodes of the same names. */
export interface StatefulSet {
  readonly name: string;
  readonly replicas: number;
  /** The cluster name that the pods are to have, if it is known. */
  readonly cluster?: string | undefined;
}

export type Pod = StatusSuccess;

/** Returns the names of the desired pods, by ordinal. */
export const podNames = ({ name, replicas }: StatefulSet): readonly string[] =>
  Array.from({ length: replicas }, (_, ordinal) => `${name}-${ordinal}`);

/** True if the node is a pod of the StatefulSet that does not exist at its desired size. */
export const isSurplus = (node: string, { name, replicas }: StatefulSet): boolean => {
  const ordinal = node.slice(name.length + 1);
  return node.startsWith(`${name}-`) && /^(0|[1-9]\d*)$/.test(ordinal) && Number(ordinal) >= replicas;
};

/** Resolves host names to all their IP addresses. A headless service has one per pod, and is unknown while it has no pods. */
export const podAddresses = async (services: readonly AdminAddress[]): Promise<readonly AdminAddress[]> => {
  const resolve = async (service: AdminAddress): Promise<readonly AdminAddress[]> => {
    const found = await lookup(service.host, { all: true }).catch(({ code, message }: NodeJS.ErrnoException) => {
      if (code === 'ENOTFOUND') return [];
      throw new CliError(EXIT.noResponse, `cannot look up ${service.host}: ${message}`, 'NOBODY_ANSWERS');
    });
    return found.map(({ address: host }) => ({ ...service, host, text: `${isIPv6(host) ? `[${host}]` : host}:${service.port}` }));
  };
  return (await Promise.all(services.map(resolve))).flat();
};

/** Returns the pods that respond. Throws `CliError` if none does and some refuse the credentials, since these are not down. */
export const respondingPods = async (addresses: readonly AdminAddress[]): Promise<readonly Pod[]> => {
  const answers = await Promise.all(addresses.map((address) => fetchStatus(address)));
  const pods = answers.flatMap((answer) => ('status' in answer ? [answer] : []));
  const refusal = answers.flatMap((answer) => ('problem' in answer ? [answer.problem] : [])).find(({ code }) => code === 'NOT_ALLOWED');
  if (pods.length > 0 || refusal === undefined) return pods;
  throw new CliError(
    refusal.exit,
    `${refusal.message}. The chart takes these from the keys cluster-secret and operator-token of its secret, and from the value "insecure"`,
    refusal.code,
  );
};

/**
 * Returns the pods that respond, except those with another cluster name: a cached address may belong to another program by now. Throws
 * `CliError` if all have another name, or if they form several clusters.
 */
export const fetchPods = async (addresses: readonly AdminAddress[], { cluster }: StatefulSet): Promise<readonly Pod[]> => {
  const responding = await respondingPods(addresses);
  const pods = responding.filter(({ status }) => cluster === undefined || status.cluster === cluster);
  const [other] = responding;
  if (pods.length === 0 && other !== undefined)
    throw failure(
      `the pods run the cluster ${JSON.stringify(other.status.cluster)}, but the values name ${JSON.stringify(cluster)}. Correct "cluster" or "restore.cluster". To switch between restored and previous data, set replicas=0 first`,
      'OTHER_CLUSTER',
    );
  assertSingleCluster(pods);
  return pods;
};
