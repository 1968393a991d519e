import { ContainerModule } from 'inversify';
import { firstValueFrom, lastValueFrom, race, timer } from 'rxjs';
import { ClusterWait } from '../api/cluster-wait.js';
import type { Node, RunningNode } from '../api/node.js';
import type { JoinOptions, NodeOptions } from '../api/node-options.js';
import type { NodeStatus } from '../api/node-status.js';
import { nodeScopeOf } from '../deployment/load-deployment.js';
import { ConfigurationError, StoppedError } from '../errors.js';
import type { LogClient } from '../replication/client-types-and-errors.js';
import { GROUP, type Group } from '../wiring/group.js';
import { SCHEDULER, STORAGE } from '../wiring/injection-tokens.js';
import { Partitioned, partitionedClient } from '../wiring/partitioned.js';
import { runEagerly } from '../wiring/setup-steps.js';
import { compose } from './create-node.js';
import { isActorPart } from './user-actors/actor-part.js';
import { waitingClient } from './waiting-client.js';

/** Max time for which the start waits for the cluster, so that a mistake in the configuration usually rejects it. */
const MAX_START_WAIT_MS = 1000;

/**
 * Starts a client, and resolves even if no member answers. The node then stays in the state `starting` and keeps trying, and its calls wait
 * until their deadlines. An error after that point goes to `failure$`.
 */
export const startClient = async (
  options: (JoinOptions & Pick<NodeOptions, 'namesByAddress'>) | NodeOptions,
  ...parts: ContainerModule[]
): Promise<RunningNode> => {
  const scope = nodeScopeOf(parts);
  const onJoinFailure = (reasons: readonly string[]): void => {
    wait.reasons = reasons;
  };
  const create = async () => runEagerly(compose(scope, 'async', { ...options, onJoinFailure }, [...parts, refuseStorage()]));
  const node = await create().catch(scope.abortWith);
  const { container } = scope;
  const scheduler = container.get(SCHEDULER);
  const wait = new ClusterWait(options.name ?? 'synod', scheduler);
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopped ??= lastValueFrom(node.stopGracefully$(), { defaultValue: undefined }));
  const statusOf = node.status.bind(node);
  const client = Object.assign(node, {
    clusterWait: wait,
    status: (): NodeStatus => {
      const status = statusOf();
      return status.state === 'starting' && wait.reasons.length > 0 ? { ...status, joinWaitReason: wait.summary } : status;
    },
    of: clientsOf(node, wait, container.isBound(GROUP) ? container.getAll(GROUP) : []),
    stop,
    [Symbol.asyncDispose]: stop,
  });

  node.failure$.subscribe({
    next: (cause) => {
      const message = `node ${node.id} has failed; nothing was sent. It failed because ${cause.message}`;
      wait.end(new StoppedError('NOT_RUNNING', message, { cause }));
    },
    complete: () => wait.end(new StoppedError('STOPPED', `node ${node.id} stopped before it had found its cluster; nothing was sent`)),
  });
  const started = lastValueFrom(node.start$(), { defaultValue: undefined })
    .then(() => node.waitForFirstContact())
    .then(() => wait.end());
  await firstValueFrom(race(started, timer(MAX_START_WAIT_MS, scheduler)));
  return client;
};

/** With a storage, a node that joins would ask to become a member. */
const refuseStorage = (): ContainerModule =>
  new ContainerModule(({ isBound }) => {
    if (isBound(STORAGE))
      throw new ConfigurationError('BAD_PART', 'a client stores nothing, but was given a storage. Remove that part, or call runNode');
  });

/** Returns a replacement for `node.of` that also works before the node knows its cluster. */
const clientsOf = (node: Node, wait: ClusterWait, groups: readonly Group<unknown>[]): Node['of'] => {
  const realClientOf = node.of.bind(node);
  const clientOf = (part: Parameters<Node['of']>[0]): unknown => {
    if (wait.isConnected || typeof part !== 'object' || part === null) return realClientOf(part);
    if (isActorPart(part)) {
      const client = realClientOf(part) as object;
      return waitingClient(wait, () => client);
    }
    if ('on' in part) return realClientOf(part);
    if (part instanceof Partitioned) return partitionedClient(part.groups.map(clientOf) as LogClient[], part.partitions);
    if (groups.includes(part)) return waitingClient(wait, () => realClientOf(part) as object);
    throw new ConfigurationError(
      'UNKNOWN_GROUP',
      `group ${JSON.stringify(part.name)} is not a part of node ${node.id}; pass it to connect`,
    );
  };
  return clientOf as Node['of'];
};
