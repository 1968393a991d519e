import { type JoinOptions, logger, type NodeOptions, silentLogger } from '@synod/core';
import type { ContainerModule } from 'inversify';
import { directory } from '../support/machine.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { smallFileStorage } from '../support/small-file-storage.js';
import { overNats, overTcp, overZeroMq, type TransportSetup } from './joining.js';

export const TRANSPORTS = { NATS: overNats, ZeroMQ: overZeroMq, TCP: overTcp } satisfies Record<string, () => Promise<TransportSetup>>;
export type TransportName = keyof typeof TRANSPORTS;

/** Contains each of the nine swaps once. A swap to the same transport changes only the addresses, or the NATS server. */
export const EVERY_SWAP: readonly TransportName[] = ['NATS', 'ZeroMQ', 'TCP', 'NATS', 'TCP', 'TCP', 'ZeroMQ', 'ZeroMQ', 'NATS', 'NATS'];

/** Starts nodes that run `group` and keep their data from one start to the next. */
export const machinesFor = async (group: ContainerModule) => {
  const data = await directory();
  const nodes = new RealTimeNodes({ parts: () => [group, logger(silentLogger)] });
  return {
    start: (options: NodeOptions | JoinOptions, transport: ContainerModule) =>
      nodes.start(options, transport, smallFileStorage(`${data}/${options.self}`)),
    startClient: (options: NodeOptions | JoinOptions, transport: ContainerModule) => nodes.start(options, transport),
    stopAll: () => nodes.stopAll(),
  };
};
