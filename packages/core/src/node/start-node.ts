import type { ContainerModule } from 'inversify';
import { concat, defer, lastValueFrom, timer } from 'rxjs';
import type { RunningNode } from '../api/node.js';
import type { NodeEvent } from '../api/node-event.js';
import type { JoinOptions, NodeOptions } from '../api/node-options.js';
import { nodeScopeOf } from '../deployment/load-deployment.js';
import { unclaimReplicas } from '../deployment/resolve-groups.js';
import { runEagerly } from '../wiring/setup-steps.js';
import { compose } from './create-node.js';

/**
 * Creates a node from its parts and starts it. Modules and bindings may be async. Rejects with `ConfigurationError` if the parts do not fit
 * together, with `StorageError` if the stored data does not belong to this node, or with the error of the transport or of any other failure
 * during startup. After a rejection, nothing is left open.
 */
export const startNode = async (options: NodeOptions | JoinOptions, ...parts: ContainerModule[]): Promise<RunningNode> => {
  const scope = nodeScopeOf(parts);
  const composed = runEagerly(compose(scope, 'async', options, parts));
  const node = composed instanceof Promise ? await composed.catch(scope.abortWith) : composed;
  await lastValueFrom(node.start$(), { defaultValue: undefined }).catch((error) => {
    unclaimReplicas(scope);
    throw error;
  });
  // The caller cannot subscribe to events yet. Buffer them, and replay them to subscribers that attach right after this function resolves.
  const bufferedEvents: NodeEvent[] = [];
  const all$ = node.events$;
  const subscription = all$.subscribe((event) => bufferedEvents.push(event));
  // Check the cluster id with a peer before callers can read data that may belong to another cluster.
  await node.waitForFirstContact();
  timer(0).subscribe(() => {
    subscription.unsubscribe();
    bufferedEvents.length = 0;
  });
  const events$ = defer(() => concat([...bufferedEvents], all$));
  // One Ctrl-C may run a signal handler twice, and a second stop would overtake the first one's wait for running work.
  let stopped: Promise<void> | undefined;
  const stop = (): Promise<void> => (stopped ??= lastValueFrom(node.stopGracefully$(), { defaultValue: undefined }));
  return Object.assign(node, { events$, stop, [Symbol.asyncDispose]: stop });
};
