import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { coordination } from '@synod/coordination';
import { connect } from '@synod/run';
import { expect, test } from 'vitest';
import { fetchAsOperator } from '../support/operator-request.js';
import { ProcessCluster } from '../support/process-cluster.js';

const PROGRAM = fileURLToPath(new URL('roles-program.mjs', import.meta.url));

test('a cluster with a witness and a read replica is founded, joined, stopped and restored', async () => {
  const cluster = await ProcessCluster.open({ ids: ['w', 'r', 'a'] });
  const at = (id: string) => `127.0.0.1:${cluster.peerPort(id)}`;
  const shared = {
    KUBERNETES_SERVICE_HOST: '',
    SYNOD_OPERATOR: '127.0.0.1:0',
    SYNOD_PEERS: cluster.ids.map((id) => `${id}=${at(id)}`).join(),
    SYNOD_DATA: cluster.directory,
    SYNOD_ROLES: 'w=acceptor, r=learner+proposer',
  };
  const spawn = (id: string, variables: NodeJS.ProcessEnv) => {
    const own = { SYNOD_NODE: id, SYNOD_ADDRESS: at(id), PORT: `${cluster.clientPort(id)}` };
    return cluster.spawn([process.execPath, PROGRAM], { ...shared, ...own, ...variables }, cluster.directory);
  };
  const start = async (id: string, variables: NodeJS.ProcessEnv = {}) => {
    const program = spawn(id, variables);
    await program.prints('has started');
    return { program, operator: /answers operators at (\S+)/.exec(program.output)![1]! };
  };
  const untilReady = async (...nodes: { operator: string }[]) => {
    for (const { operator } of nodes)
      await expect.poll(() => fetch(`${operator}/readyz`).then(async (reply) => `${reply.status} ${await reply.text()}`)).toMatch(/^200/);
  };
  const visit = async () => (await fetch(`http://127.0.0.1:${cluster.clientPort('r')}`)).text();

  const [w, r, a, joiner] = await Promise.all([start('w'), start('r'), start('a'), start('d')]);
  await untilReady(w, r, a);
  expect(await visit()).toBe('1');
  const locks = coordination();
  const client = await connect([locks], { env: { SYNOD_PEERS: `w=${at('w')}` } });
  const held = client.of(locks).lock('visit', async () => 'held');
  expect(await held.finally(() => client.stop())).toBe('held');
  const added = await fetchAsOperator(`${a.operator}/members`, {
    method: 'POST',
    body: JSON.stringify({ add: ['d'], roles: { d: ['acceptor'] } }),
  });
  expect(added.status, await added.text()).toBe(200);
  await untilReady(joiner);
  await joiner.program.kill('SIGTERM');
  const d = await start('d');
  await untilReady(d);
  expect([w, d, r, a].map(({ program }) => program.output.includes('serve was called'))).toEqual([false, false, true, true]);

  const backup = join(cluster.directory, 'roles.backup');
  writeFileSync(backup, Buffer.from(await (await fetchAsOperator(`${r.operator}/backup`)).arrayBuffer()));
  for (const { program } of [r, w, a, d]) expect(await program.kill('SIGTERM')).toBe(0);
  const restored = { SYNOD_CLUSTER: 'restored', SYNOD_DATA: 'restored' };
  const restore = (variables = {}) => spawn('a', { ...restored, SYNOD_RESTORE: backup, ...variables }).ending();
  expect(await restore()).toEqual([2, expect.stringMatching(/SYNOD_ROLES=\S*d=acceptor/)]);
  expect(await restore({ SYNOD_RESTORE_ON_FOUNDERS: 'true' })).toEqual([0, expect.stringContaining('has the data')]);
  await untilReady(...(await Promise.all(cluster.ids.map((id) => start(id, restored)))));
  expect(await visit()).toBe('1,2');
});
