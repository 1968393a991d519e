import { watch } from 'node:fs';
import { expect } from 'vitest';
import { natsServer } from '../../../support/nats-server.js';
import { chatList, executeSql, sqlList, webList } from '../list-clients.js';
import { until } from '../namespace.js';
import { admits, remoteEndpointsOf } from '../network-policy.js';
import { CLUSTER_SECRET, useControlPlane } from '../scenario.js';
import { backUpAndRestore, deleteAllPods, loseVolume, scale } from '../steps.js';
import { FULL_STOP } from '../write-load.js';

const SQL_VALUES = 'image=sql:1,ports[0].name=http,ports[0].port=8080,backup.enabled=true';

const scenario = useControlPlane('programs');

scenario('chat', 'an actor application goes through the steps of the tutorial', async (k, install) => {
  const values = 'image=chat:1,ports[0].name=http,ports[0].port=8080,secretName=synod,backup.enabled=true';
  await k.setSecret('synod', { 'cluster-secret': CLUSTER_SECRET });
  const load = await install(values, { connect: () => chatList(k) });
  await k.upgrade('image=chat:2');
  await load.check('update');
  await k.helm('rollback synod --wait');
  await load.check('rollback');
  await scale(k, load, '3 to 5', 5);
  await scale(k, load, '5 to 3', 3);
  await loseVolume(k, 'synod-1');
  await k.settle(3);
  await load.check('lost volume');
  await backUpAndRestore(k, load);
});

scenario('sqlite', 'SQLite has a volume for its temporary files, and is restored', async (k, install) => {
  const load = await install(SQL_VALUES, { connect: () => sqlList(k) });
  const numbers = `WITH n(i) AS (VALUES ${Array.from({ length: 1000 }, (_, i) => `(${i})`).join()})`;
  await executeSql(k, 'CREATE TABLE orders (note TEXT)');
  for (let mb = 0; mb < 30; mb++) await executeSql(k, `${numbers} INSERT INTO orders SELECT printf('%01000d', i) FROM n`);
  // SQLite's temporary files have no name, so only a watcher of the folder sees them.
  let isWritten = false;
  const watcher = watch(k.folderOfEmptyDir('synod-0', 'synod-tmp'), () => (isWritten = true));
  try {
    await executeSql(k, 'CREATE INDEX by_note ON orders (note)');
    await until(() => isWritten);
  } finally {
    watcher.close();
  }
  await load.check('index', FULL_STOP);
  await backUpAndRestore(k, load);
});

scenario('client-pod', '"clients.from" admits a pod that uses "connect", which follows the nodes', async (k, install) => {
  // The client starts before its cluster exists.
  const web = await k.runPod(
    'web',
    { app: 'web' },
    {
      image: 'list:1',
      args: ['node', 'dist/list-program.mjs', 'web'],
      env: [
        { name: 'SYNOD_CLUSTER', value: 'shop' },
        { name: 'SYNOD_PEERS', value: 'synod:7101' },
        { name: 'SYNOD_SECRET', value: CLUSTER_SECRET },
      ],
    },
  );
  /** Returns the distinct verdicts of the policy on the open connections from the client to the nodes. */
  const verdicts = async (source = web): Promise<readonly boolean[]> => {
    const policy = await k.networkPolicy();
    const each = remoteEndpointsOf(web).flatMap(({ ip, port }) =>
      k.pods().flatMap((target) => (target.status.podIP === ip ? [admits(policy, source, target, port)] : [])),
    );
    return [...new Set(each)];
  };
  const load = await install('image=list:1', { connect: () => webList(web.status.podIP!) });
  expect(await verdicts()).toEqual([false]);
  await k.upgrade('clients.from[0].podSelector.matchLabels.app=web');
  await load.check('admitted');
  expect(await verdicts()).toEqual([true]);
  expect(await verdicts({ ...web, metadata: { ...web.metadata, labels: { app: 'reports' } } })).toEqual([false]);
  await k.upgrade('image=list:2');
  await load.check('update');
  // The service that led the client to one node now leads to another.
  await until(() => k.pods().every(({ status }) => remoteEndpointsOf(web).some(({ ip }) => ip === status.podIP)));
  await deleteAllPods(k);
  await load.check('all pods deleted', FULL_STOP);
  expect(await verdicts()).toEqual([true]);
});

scenario('nats', 'a program moves to NATS, and there scales, loses a volume and is restored', async (k, install) => {
  const server = await natsServer();
  // In a pod, 127.0.0.1 is the pod itself.
  const address = `127.0.0.2:${server.port}`;
  await server.start(`listen: "${address}"\nauthorization { token: "nats-login" }`);
  await k.setSecret('synod', { 'cluster-secret': CLUSTER_SECRET, 'nats-token': 'nats-login' });
  const load = await install(`${SQL_VALUES},restore.ordinal=1`, { connect: () => sqlList(k) });
  await k.upgrade(`transport.name=nats,transport.from=tcp,transport.natsUrl=${address}`);
  await load.check('swap');
  await k.upgrade('transport.from=');
  await load.check('without TCP');
  await scale(k, load, '3 to 4', 4);
  await loseVolume(k, 'synod-0');
  await k.settle(4);
  await load.check('lost volume');
  await backUpAndRestore(k, load);
});
