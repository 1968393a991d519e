import { once } from 'node:events';
import { settingsOf, tell } from '@synod/example-processes';
import { startNode } from 'synod';
import { tcpTransport } from 'synod/transport-tcp';
import { cluster, type Order, orders } from './deployment.ts';
import { SavedPosition } from './saved-position.ts';

export interface MailerSettings {
  readonly peers: Readonly<Record<string, string>>;
  /** The file that stores the mailer's position in the change feed. */
  readonly position: string;
}

/** `key`: the idempotency key by which the post office detects a duplicate. It replies "taken". */
export interface Mail {
  readonly is: 'mail';
  readonly key: string;
  readonly to: string;
}

const { peers, position: path } = settingsOf<MailerSettings>();
process.once('disconnect', () => process.exit());

const send = async ({ id, customer }: Order): Promise<void> => {
  tell({ is: 'mail', key: id, to: customer } satisfies Mail);
  await once(process, 'message');
};

// A node outside the topology: it stores only its position.
const node = await startNode({ self: 'mailer', cluster }, tcpTransport({ peers }), orders);
const saved = new SavedPosition(path);
for await (const { command, state, position } of node.of(orders).changes({ after: await saved.read(), states: true })) {
  // For orders that were truncated from the log, the post office detects duplicates.
  for (const order of state === undefined ? [command] : state.query('all')) await send(order);
  await saved.write(position);
}
