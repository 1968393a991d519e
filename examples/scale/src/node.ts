import { setTimeout as sleep } from 'node:timers/promises';
import { createNode, SynodError, topology } from '@synod/core';
import { type NodeWords, serve, settingsOf, tell } from '@synod/example-processes';
import { fileStorage } from '@synod/storage-file';
import { tcpTransport } from '@synod/transport-tcp';
import { handle, type Kind, stock } from './requests.js';

/** The startup settings of a node process. */
export interface NodeSettings {
  readonly self: string;
  readonly roles: Readonly<Record<string, readonly string[]>>;
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
}

/** Starts closed-loop callers. Each cycles through these request kinds, and sends its next request once it has a reply. */
export interface Load {
  readonly callers: number;
  readonly kinds: readonly Kind[];
}

/** Totals since the process started: CPU time in µs, and requests answered. */
export interface Usage {
  readonly is: 'usage';
  readonly cpu: number;
  readonly requests: number;
}

const { self, roles, peers, directory } = settingsOf<NodeSettings>();
const transport = tcpTransport({ listen: peers[self] as string, peers });
const node = createNode({ self, cluster: topology(roles) }, transport, fileStorage({ directory }), stock);

let [callers, requests] = [0, 0];
let kinds: readonly Kind[] = [];
const call = async (): Promise<never> => {
  for (let n = 0; ; n++) {
    try {
      await handle(node, kinds[n % kinds.length] as Kind, n);
      requests++;
    } catch (error) {
      // The request timed out, as it may on a busy machine.
      if (!(error instanceof SynodError)) throw error;
      await sleep(100);
    }
  }
};
process.on('message', (load: Load) => {
  ({ kinds } = load);
  for (; callers < load.callers; callers++) void call();
  const { user, system } = process.cpuUsage();
  tell({ is: 'usage', cpu: user + system, requests } satisfies NodeWords | Usage);
});
serve(node);
