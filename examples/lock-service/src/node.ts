import { serve, settingsOf } from '@synod/example-processes';
import { createNode } from 'synod';
import { fileStorage } from 'synod/storage-file';
import { zmqTransport } from 'synod/transport-zmq';
import { cluster, locks } from './deployment.ts';

/** The startup settings of a node process. */
export interface NodeSettings {
  readonly self: string;
  readonly peers: Readonly<Record<string, string>>;
  /** The endpoint to which workers connect. */
  readonly door: string;
  readonly directory: string;
}

const { self, peers, door, directory } = settingsOf<NodeSettings>();
serve(
  createNode({ self, cluster }, zmqTransport({ bind: peers[self] as string, peers, clientBind: door }), fileStorage({ directory }), locks),
);
