import { serve, settingsOf, tell } from '@synod/example-processes';
import { colocated, createNode, replicated } from 'synod';
import { fileStorage } from 'synod/storage-file';
import { tcpTransport } from 'synod/transport-tcp';
import { ringPaxos } from './ring-paxos.ts';

/** The startup settings of a node process. */
export interface NodeSettings {
  readonly self: string;
  /** The address of each node. */
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
}

/** The reports of the process, in addition to those about its node. */
export type Added = { readonly is: 'added'; readonly total: number };

const { self, peers, directory } = settingsOf<NodeSettings>();
const counter = replicated({
  initial: { total: 0 },
  commands: { add: (value, by: number) => (value.total += by) },
  protocol: ringPaxos(),
});
const node = createNode(
  { self, cluster: colocated(Object.keys(peers)) },
  tcpTransport({ listen: peers[self] as string, peers }),
  fileStorage({ directory }),
  counter,
);
process.on('message', (by: number) => {
  void node
    .of(counter)
    .add(by, { deadline: 30_000 })
    .then((total) => tell({ is: 'added', total } satisfies Added));
});
serve(node);
