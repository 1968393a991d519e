import { ContainerModule } from 'inversify';
import { firstValueFrom, from, lastValueFrom, timeout } from 'rxjs';
import { silentLogger } from '../../actor/logger.js';
import type { NodeOptions } from '../../api/node-options.js';
import { ClusterInquiry, type ClusterReport, type InquiryProgress } from '../../cluster/identity/cluster-inquiry.js';
import { membersIn } from '../../cluster/identity/founding-evidence.js';
import { memoryStorage } from '../../deployment/in-memory-modules.js';
import { deploymentOf, nodeScopeOf } from '../../deployment/load-deployment.js';
import { errorFrom, StorageError, SynodError } from '../../errors.js';
import { LOGGER, SCHEDULER, TRANSPORT } from '../../wiring/injection-tokens.js';
import { runAsync } from '../../wiring/setup-steps.js';

/** Max time in ms for the whole inquiry. A transport whose broker is down never starts. */
const MAX_INQUIRY_MS = 15_000;

type Options = Pick<NodeOptions, 'self' | 'cluster' | 'seeds'> & { readonly name: string };

/**
 * Asks the other nodes, as `self`, whether a cluster named `name` exists already. Rejects with `StorageError` (`OTHER_CLUSTER`) if one
 * does, or if `self` is running. Resolves with the reason if it cannot ask, as on a machine that lacks the node's address. A cluster that
 * it misses still stops the restored node at its first start.
 */
export const refuseRunningCluster = async (options: Options, transport: ContainerModule): Promise<string | undefined> => {
  const { self, name } = options;
  let report: ClusterReport | undefined;
  try {
    report = await findMember(options, transport);
  } catch (error) {
    if (!isInUse(error)) return errorFrom(error).message;
    throw new StorageError(
      'OTHER_CLUSTER',
      `node ${self} seems to be running, so a cluster "${name}" may exist. Nothing was written. Stop all nodes before a restore. Its transport reports: ${error.message}`,
      { cause: error },
    );
  }
  if (report === undefined) return undefined;
  throw new StorageError(
    'OTHER_CLUSTER',
    `node ${report.by} already runs a cluster named "${name}". Nothing was written. To keep that cluster, start node ${self} without a restore: it catches up from the others. To replace it, stop all nodes, and restore under a new name`,
  );
};

const findMember = async ({ self, name, cluster, seeds = [] }: Options, part: ContainerModule): Promise<ClusterReport | undefined> => {
  const parts = [part, memoryStorage(), new ContainerModule(({ bind }) => void bind(LOGGER).toConstantValue(silentLogger))];
  const scope = nodeScopeOf(parts);
  try {
    const { container, identity } = await runAsync(deploymentOf(scope, 'async', { self, cluster: name, topology: cluster }, parts));
    const [transport, scheduler] = [container.get(TRANSPORT), container.get(SCHEDULER)];
    const inquiry = new ClusterInquiry({ identity, transport, scheduler }, { nodes: cluster.nodes, addresses: { seeds } });
    try {
      return (await firstValueFrom(inquiry.until$(conclude).pipe(timeout({ first: MAX_INQUIRY_MS, scheduler })))).report;
    } finally {
      await lastValueFrom(from(transport.stop()), { defaultValue: undefined });
    }
  } finally {
    await scope.abort();
  }
};

/** Only a member proves that a cluster exists, since a client may have outlived its cluster. */
const conclude = ({ reports, isComplete }: InquiryProgress): { readonly report: ClusterReport | undefined } | undefined => {
  const report = reports.find(
    (each) => each.data?.isRestored || ((each.clusterId !== undefined || each.groups.length > 0) && membersIn(each).includes(each.by)),
  );
  return report !== undefined || isComplete ? { report } : undefined;
};

const isInUse = (error: unknown): error is SynodError =>
  error instanceof SynodError &&
  (error.code === 'DUPLICATE_NODE' || (error.diagnosis?.code === 'CANNOT_LISTEN' && error.diagnosis.errno === 'EADDRINUSE'));
