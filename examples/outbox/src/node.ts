import { serve, settingsOf } from '@synod/example-processes';
import { createNode } from 'synod';
import { fileStorage } from 'synod/storage-file';
import { tcpTransport } from 'synod/transport-tcp';
import { cluster, orders } from './deployment.ts';

/** The startup settings of a node process. */
export interface NodeSettings {
  readonly self: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
}

const { self, peers, directory } = settingsOf<NodeSettings>();
serve(createNode({ self, cluster }, tcpTransport({ listen: peers[self] as string, peers }), fileStorage({ directory }), orders));
