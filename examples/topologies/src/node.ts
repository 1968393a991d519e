import { startNode } from 'synod';
import { fileStorage } from 'synod/storage-file';
import { zmqTransport } from 'synod/transport-zmq';
import { compose } from './composition.ts';
import { DEPLOYMENTS, type Deployment } from './deployments.ts';
import { serveParent } from './node-process.ts';

/** The startup settings of a node process. */
export interface NodeSettings {
  readonly deployment: string;
  readonly self: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly clientBind: string;
  readonly directory: string;
}

export interface Report {
  readonly self: string;
  readonly isLeader: boolean;
  /** The number of executed slots, if the node is a learner. */
  readonly applied: number | undefined;
  /** The result of a local query, if one was requested. */
  readonly total: number | undefined;
}

const { deployment, self, peers, clientBind, directory }: NodeSettings = JSON.parse(process.argv[2] as string);
const { cluster, counters } = compose(DEPLOYMENTS[deployment] as Deployment);
const node = await startNode(
  { self, cluster },
  zmqTransport({ bind: peers[self] as string, peers, clientBind }),
  fileStorage({ directory }),
  counters,
);

serveParent(node, async ({ query }: { query?: boolean }): Promise<Report> => {
  const { phase, applied } = node.status().groups.counters as { phase?: string; applied?: number };
  const total = query ? await node.of(counters).query('total', { consistency: 'local' }) : undefined;
  return { self, isLeader: phase === 'active', applied, total };
});
