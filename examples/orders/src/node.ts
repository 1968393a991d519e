import { once } from 'node:events';
import { readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type NodeWords, serve, settingsOf, tell } from '@synod/example-processes';
import { ContainerModule } from 'inversify';
import { colocated, createNode, logger, silentLogger } from 'synod';
import { fileStorage } from 'synod/storage-file';
import { tcpTransport } from 'synod/transport-tcp';
import { Order, type Payments, shop } from './order.ts';

export interface Settings {
  readonly self: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly directory: string;
}

export type Report = NodeWords | { readonly is: 'charging'; readonly idempotencyKey: string; readonly isFirst: boolean };

const { self, peers, directory } = settingsOf<Settings>();

/** A payment provider that keeps one file per charge. Its first answer never arrives, which leaves time to kill this process. */
const payments: Payments = {
  async charge(total, { idempotencyKey, signal }) {
    const charges = join(directory, 'charges');
    const isFirst = (await readdir(charges)).length === 0;
    await writeFile(join(charges, idempotencyKey), String(total));
    tell<Report>({ is: 'charging', idempotencyKey, isFirst });
    if (isFirst) await once(signal, 'abort');
  },
};

serve(
  createNode(
    { self, cluster: colocated(Object.keys(peers)) },
    tcpTransport({ listen: peers[self] as string, peers }),
    fileStorage({ directory: join(directory, self) }),
    logger(silentLogger),
    new ContainerModule(({ bind }) => void bind(Order).toDynamicValue(() => new Order(payments))),
    shop,
  ),
);
