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
import { startPgBouncer, startPostgres } from '../support/postgres-server.js';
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
  await restoreNode(
    { self: 'a', name: 'new', cluster: colocated(ids), confirm: () => true },
    copies,
    postgresStorage({ url, schema: 'new a' }),
    account,
  );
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

describe('on a hosted service', () => {
  const nodesAt = (at: string, name: string, ids: readonly string[] = ['a']) =>
    new RealTimeNodes({
      ids,
      name,
      parts: (self, network) => [
        memoryTransport(network),
        postgresStorage({ url: at, schema: `${name}_${self}` }),
        account,
        logger(silentLogger),
      ],
    });
  const pooler = async (settings: Record<string, string | number>) => {
    const server = await startPgBouncer(url, settings);
    onTestFinished(server.stop);
    return server.url;
  };
  /** Resolves once the server or pooler has closed a session that became idle after this call. */
  const idleTimeout = async (at: string) => {
    const { admin } = postgresStorages(at);
    await admin.query('SELECT 1');
    await once(admin, 'error');
    await admin.end();
  };

  test.each([
    ['the server', async () => `${url}?options=-c%20idle_session_timeout%3D2s`],
    ['a pooler', () => pooler({ pool_mode: 'transaction', client_idle_timeout: 4, idle_transaction_timeout: 4 })],
  ])('an idle node outlasts the idle timeout of %s', async (name, urlOf) => {
    const at = await urlOf();
    const node = await nodesAt(at, name.replace(' ', '_')).start('a');
    await node.of(account).deposit(5, LONG_DEADLINE);
    // The node may write once more after its reply.
    for (let i = 0; i < 2; i++) await idleTimeout(at);
    expect(await node.of(account).deposit(2, LONG_DEADLINE)).toBe(7);
  });

  test('a user who owns only a schema starts in it', async () => {
    await subject.admin.query('CREATE USER app; CREATE SCHEMA owned_a AUTHORIZATION app');
    const node = await nodesAt(url.replace('synod@', 'app@'), 'owned').start('a');
    expect(await node.of(account).deposit(5, LONG_DEADLINE)).toBe(5);
  });

  test.each(['session', 'transaction'])('behind a pooler in %s mode, each node keeps its lock and its data', async (mode) => {
    const [at, ids] = [await pooler({ pool_mode: mode }), ['a', 'b', 'c']];
    const nodes = nodesAt(at, mode, ids);
    for (const id of ids) await nodes.start(id);
    for (const id of ids) await nodes.node(id).of(account).deposit(5, LONG_DEADLINE);
    for (const id of ids) await expect(nodesAt(at, mode, ids).start(id)).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
    await nodes.stopAll();
    const direct = nodesAt(url, mode, ids);
    await direct.startAll();
    expect(await direct.node('b').of(account).deposit(2, LONG_DEADLINE)).toBe(17);
  });

  test('behind a pooler, an acknowledged write is committed, and the open transaction does not delay VACUUM', async () => {
    const at = await pooler({ pool_mode: 'transaction' });
    const storage = postgresStorage({ url: `${at}?application_name=vacuum`, schema: 'vacuum' }).storage();
    onTestFinished(async () => void (await awaitLast(storage.close())));
    await awaitLast(storage.open({ cluster: 'shop', node: 'a', newGeneration: 'first' }));
    await awaitLast(storage.append([{ role: 'votes', bytes: Uint8Array.of(7, 8) }]));
    expect((await subject.admin.query('SELECT role FROM vacuum.records')).rows).toEqual([{ role: 'votes' }]);
    const session = "SELECT state, backend_xmin FROM pg_stat_activity WHERE application_name = 'vacuum'";
    await expect
      .poll(async () => (await subject.admin.query(session)).rows)
      .toEqual([{ state: 'idle in transaction', backend_xmin: null }]);
  });

  test('a pooler in statement mode is refused with the remedy', async () => {
    const starting = nodesAt(await pooler({ pool_mode: 'statement' }), 'statement').start('a');
    await expect(starting).rejects.toMatchObject({
      code: 'STORAGE_FAILED',
      message: expect.stringContaining('session or transaction mode'),
    });
  });
});

test('the tables and rows that the driver of 0.10 wrote are read, and continued in their format', async () => {
  await subject.admin.query(`
    CREATE SCHEMA released;
    CREATE TABLE released.owner (cluster text, node text, generation text);
    CREATE TABLE released.records (position bigint PRIMARY KEY, role text, bytes bytea);
    CREATE TABLE released.checkpoints (role text PRIMARY KEY, covers bigint, id uuid);
    CREATE TABLE released.chunks (role text, id uuid, index int, bytes bytea, PRIMARY KEY (role, id, index));
    INSERT INTO released.owner VALUES ('shop', 'a', 'first');
    INSERT INTO released.checkpoints VALUES ('votes', 3, md5('id')::uuid);
    INSERT INTO released.chunks VALUES ('votes', md5('id')::uuid, 0, 'state');
    INSERT INTO released.records VALUES (3, 'votes', 'old')`);
  const storage = postgresStorage({ url, schema: 'released' }).storage();
  const recovered = await awaitLast(storage.open({ cluster: 'shop', node: 'a', newGeneration: 'second' }));
  await awaitLast(storage.append([{ role: 'votes', bytes: Buffer.from('new') }]));
  await awaitLast(storage.close());
  expect(recovered).toMatchObject({ generation: 'first', position: 4 });
  const votes = recovered.roles.get('votes');
  expect([...(votes?.checkpoint ?? []), ...(votes?.records ?? [])].map((bytes) => `${Buffer.from(bytes)}`)).toEqual(['state', 'old']);
  const { rows } = await subject.admin.query("SELECT encode(bytes, 'escape') AS text FROM released.records ORDER BY position");
  expect(rows).toEqual([{ text: 'old' }, { text: 'new' }]);
});
