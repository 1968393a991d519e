import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { colocated, logger, memoryTransport, type Part, type Replicated, restoreNode, type SubmitOptions, silentLogger } from '@synod/core';
import { awaitLast } from '@synod/core/storage';
import { storageSuite } from '@synod/core/testing';
import { threads } from '@synod/threads';
import { firstValueFrom } from 'rxjs';
import { afterAll, describe, expect, it, onTestFinished, test } from 'vitest';
import { postgresStorages } from '../../examples/custom-storage/src/postgres-place.js';
import { postgresStorage } from '../../examples/custom-storage/src/postgres-storage.js';
import { startPostgres } from '../support/postgres-server.js';
import { RealTimeNodes } from '../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../support/single-node.js';
import { exportOf } from '../support/thread-module.js';

interface Account {
  deposit(sum: number, options?: SubmitOptions): Promise<number>;
  balance(argument?: undefined, options?: SubmitOptions): Promise<number>;
}

const ACCOUNT = new URL('./account.js', import.meta.url);
const account = await exportOf<Replicated<Account>>(ACCOUNT, 'account');
const { url, stop } = await startPostgres();
const subject = postgresStorages(url);

afterAll(async () => {
  await subject.admin.end();
  await stop();
});

const nodesOn = (name: string, ids: readonly string[], ...parts: readonly Part[]) =>
  new RealTimeNodes({
    ids,
    name,
    parts: (self, network) => [
      memoryTransport(network),
      postgresStorage({ url: `${url}?application_name=${name}`, schema: `${name} ${self}` }),
      account,
      logger(silentLogger),
      ...parts,
    ],
  });

storageSuite({ describe, it }, subject);

test.each([
  ['main-thread', []],
  ['worker-thread', [threads(1, ACCOUNT, { timeout: LONG_DEADLINE.deadline })]],
])('a node that has lost its lock fails, and serves no stale read of a %s group', async (name, parts) => {
  const first = await nodesOn(name, ['a'], ...parts).start('a');
  await first.of(account).deposit(1, LONG_DEADLINE);
  expect(await first.of(account).balance(undefined, LONG_DEADLINE)).toBe(1);
  await expect(nodesOn(name, ['a']).start('a')).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });

  await subject.admin.query('SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE application_name = $1', [name]);
  expect(await firstValueFrom(first.failure$)).toMatchObject({ code: 'STORAGE_FAILED' });
  const second = await nodesOn(name, ['a']).start('a');
  expect(await second.of(account).deposit(2, LONG_DEADLINE)).toBe(3);
  await expect(first.of(account).balance()).rejects.toThrow();
});

test('a cluster is restored from the schemas of two surviving nodes', async () => {
  const ids = ['a', 'b', 'c'];
  const old = nodesOn('old', ids);
  await old.startAll();
  await old.node('a').of(account).deposit(7, LONG_DEADLINE);
  await old.stopAll();
  const copies = ['b', 'c'].map((node) => postgresStorage({ url, schema: `old ${node}` }).copy(node));
  await restoreNode({ self: 'a', name: 'new', cluster: colocated(ids) }, copies, postgresStorage({ url, schema: 'new a' }), account);
  const restored = nodesOn('new', ids);
  await restored.startAll();
  expect(await restored.node('c').of(account).deposit(1, LONG_DEADLINE)).toBe(8);
});

test('reading a schema that does not exist does not create it', async () => {
  await expect(postgresStorage({ url, schema: 'absent' }).copy('absent').read()).rejects.toMatchObject({ code: 'NO_DATA' });
  expect((await subject.admin.query("SELECT FROM pg_namespace WHERE nspname = 'absent'")).rowCount).toBe(0);
});

test('a stop completes while the server does not respond to the connection', async () => {
  const silent = createServer((socket) => socket.resume()).listen(0, '127.0.0.1');
  onTestFinished(() => void silent.close());
  await once(silent, 'listening');
  const storage = postgresStorage({ url: `postgres://synod@127.0.0.1:${(silent.address() as AddressInfo).port}`, schema: 'a' }).storage();
  const opened = awaitLast(storage.open({ cluster: 'shop', node: 'a', newGeneration: 'first' })).catch((error) => error);
  await once(silent, 'connection');
  await awaitLast(storage.close());
  expect(await opened).toMatchObject({ code: 'STOPPED' });
});
