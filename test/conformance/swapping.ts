import { type JoinOptions, logger, type NodeOptions, type RunningNode, silentLogger, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import type { ContainerModule } from 'inversify';
import { onTestFinished } from 'vitest';
import { directory } from '../support/machine.js';
import { overNats, overTcp, overZeroMq, type TransportSetup } from './joining.js';

export const TRANSPORTS = { NATS: overNats, ZeroMQ: overZeroMq, TCP: overTcp } satisfies Record<string, () => Promise<TransportSetup>>;
export type TransportName = keyof typeof TRANSPORTS;

/** Contains each of the nine swaps once. A swap to the same transport changes only the addresses, or the NATS server. */
export const EVERY_SWAP: readonly TransportName[] = ['NATS', 'ZeroMQ', 'TCP', 'NATS', 'TCP', 'TCP', 'ZeroMQ', 'ZeroMQ', 'NATS', 'NATS'];

/** Starts nodes that run `group` and keep their data from one start to the next. */
export const machinesFor = async (group: ContainerModule) => {
  const data = await directory();
  const running = new Map<string, RunningNode>();
  const launch = async (options: NodeOptions | JoinOptions, ...parts: ContainerModule[]): Promise<RunningNode> => {
    const node = await startNode(options, ...parts, group, logger(silentLogger));
    running.set(options.self, node);
    return node;
  };
  const stopAll = async (): Promise<void> => {
    await Promise.all([...running.values()].map((node) => node.stop()));
    running.clear();
  };
  onTestFinished(stopAll);
  return {
    start: (options: NodeOptions | JoinOptions, transport: ContainerModule) =>
      launch(options, transport, fileStorage({ directory: `${data}/${options.self}` })),
    startClient: launch,
    stopAll,
  };
};
