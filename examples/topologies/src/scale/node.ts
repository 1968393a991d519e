import { setTimeout as sleep } from 'node:timers/promises';
import { SynodError, startNode, topology } from 'synod';
import { fileStorage } from 'synod/storage-file';
import { tcpTransport } from 'synod/transport-tcp';
import { serveParent } from '../node-process.ts';
import { handle, type Kind, stock } from './requests.ts';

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
  readonly cpu: number;
  readonly requests: number;
}

const { self, roles, peers, directory }: NodeSettings = JSON.parse(process.argv[2] as string);
const transport = tcpTransport({ listen: peers[self] as string, peers });
const node = await startNode({ self, cluster: topology(roles) }, transport, fileStorage({ directory }), stock);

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
serveParent(node, (load: Load): Usage => {
  ({ kinds } = load);
  for (; callers < load.callers; callers++) void call();
  const { user, system } = process.cpuUsage();
  return { cpu: user + system, requests };
});
