import { serve, settingsOf, tell } from '@synod/example-processes';
import { createNode } from 'synod';
import { type Grant, LockClient } from 'synod/coordination';
import { zmqTransport } from 'synod/transport-zmq';
import { cluster, locks } from './deployment.ts';

export interface WorkerSettings {
  readonly self: string;
  readonly doors: Readonly<Record<string, string>>;
  /** The lease duration, in ms. */
  readonly lease: number;
}

/** A command from the parent process. */
export type Order = { readonly do: 'acquire' | 'renew' | 'release' | 'write' };

/** A report to the parent process, which forwards `write` to the ledger. */
export type WorkerWords =
  | { readonly is: 'running' }
  | { readonly is: 'waiting'; readonly why: string }
  | { readonly is: 'granted'; readonly token: number }
  | { readonly is: 'write'; readonly token: number }
  | { readonly is: 'renewed'; readonly held: boolean }
  | { readonly is: 'released'; readonly held: boolean };

const LOCK = 'ledger';
const PATIENCE = 60_000;

const { self, doors, lease } = settingsOf<WorkerSettings>();
const say = (word: WorkerWords): void => tell(word);

// A node outside the topology: it proposes, and has neither port nor storage.
const node = createNode({ self, cluster }, zmqTransport({ servers: doors }), locks);
const client = new LockClient(node.of(locks), self, { deadline: 500, waiting: (why) => say({ is: 'waiting', why }) });
let grant: Grant = { lock: LOCK, token: 0, until: 0 };

const obey = async (order: Order): Promise<void> => {
  switch (order.do) {
    case 'acquire': {
      const granted = await client.acquire(LOCK, { lease, timeout: PATIENCE });
      if (granted === undefined) throw new Error(`${self} did not get the lock in ${PATIENCE / 1000} s`);
      grant = granted;
      return say({ is: 'granted', token: grant.token });
    }
    // Checking the clock first would not help: the worker could be paused between the check and the write.
    case 'write':
      return say({ is: 'write', token: grant.token });
    case 'renew':
      return say({ is: 'renewed', held: (await client.renew(grant, lease)) !== undefined });
    case 'release':
      return say({ is: 'released', held: await client.release(grant, PATIENCE) });
  }
};

process.on(
  'message',
  (order: Order) =>
    void obey(order).catch((error) => {
      console.error(`${self}: ${error.message}`);
      process.exit(1);
    }),
);
serve(node);
