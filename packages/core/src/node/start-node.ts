import type { ContainerModule } from 'inversify';
import { concat, defer, lastValueFrom, timer } from 'rxjs';
import { runEagerly } from '../wiring/steps.js';
import { compose, type JoinOptions, type NodeOptions } from './create-node.js';
import { unclaimReplicas } from './final-groups.js';
import type { NodeEvent, RunningNode } from './node.js';
import { nodeScopeOf } from './parts.js';

/**
 * Composes a node of its parts and starts it. Modules and bindings may be async. Rejects with `ConfigurationError` if the parts do not fit, with `StorageError` if the data
 * are not this node's, or with the error of the transport or of whatever else stops the node so soon. Then nothing is left open.
 */
export const startNode = async (options: NodeOptions | JoinOptions, ...parts: ContainerModule[]): Promise<RunningNode> => {
  const scope = nodeScopeOf(parts);
  const composed = runEagerly(compose(scope, 'async', options, parts));
  const abort = async (error: unknown): Promise<never> => {
    await scope.abort();
    throw error;
  };
  const node = composed instanceof Promise ? await composed.catch(abort) : composed;
  await lastValueFrom(node.start$(), { defaultValue: undefined }).catch((error) => {
    unclaimReplicas(scope);
    throw error;
  });
  // Nobody can subscribe to its events yet. Whoever does so at once when this has resolved hears these, too.
  const early: NodeEvent[] = [];
  const all$ = node.events$;
  const hearing = all$.subscribe((event) => early.push(event));
  // Before anybody can ask it for data that may be another cluster's.
  await node.met();
  timer(0).subscribe(() => {
    hearing.unsubscribe();
    early.length = 0;
  });
  const events$ = defer(() => concat([...early], all$));
  return Object.assign(node, { events$, stop: (): Promise<void> => lastValueFrom(node.leaveAndStop$(), { defaultValue: undefined }) });
};
