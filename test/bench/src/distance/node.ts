import { colocated } from '@synod/core';
import { tcpTransport } from '@synod/transport-tcp';
import type { StorageName } from '../../../../packages/redis-store/dist/config.js';
import { storageIn } from '../../../../packages/redis-store/dist/node-components.js';
import { startStoreOn } from '../../../../packages/redis-store/dist/start-store-node.js';
import { agreementOf, type BenchProtocol } from '../agreements.js';
import type { Target } from '../closed-loop.js';
import { mustLive, targetOf } from '../synod.js';
import { distant } from './delayed.js';

export interface DistantNode {
  readonly self: string;
  /** Where each node listens, by its name. */
  readonly peers: Readonly<Record<string, string>>;
  /** The one-way delay to each other node, in ms. */
  readonly distance: number;
  readonly protocol: BenchProtocol;
  readonly storage: StorageName;
  readonly directory: string;
  readonly bytes: number;
}

/** A node of the store over TCP, and its own client. */
export const startDistantNode = async (options: DistantNode): Promise<Target> => {
  const { self, peers, distance, protocol, storage, directory, bytes } = options;
  const transport = tcpTransport({ listen: peers[self]!, peers });
  const cluster = colocated(Object.keys(peers));
  const node = await startStoreOn(
    agreementOf(protocol),
    { self, cluster },
    transport,
    distant(() => distance),
    storageIn(storage, directory),
  );
  mustLive(node);
  return targetOf(node, bytes);
};
