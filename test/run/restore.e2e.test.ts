import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { fetchAsOperator } from '../support/operator-request.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { isDeep } from '../support/tier.js';

const PROGRAM = fileURLToPath(new URL('restored-program.mjs', import.meta.url));

const contentsOf = (directory: string) =>
  readdirSync(directory, { recursive: true, encoding: 'utf8' }).map((name) => {
    const path = join(directory, name);
    return [name, statSync(path).isFile() ? createHash('sha1').update(readFileSync(path)).digest('hex') : 'directory'];
  });

test('a program whose machines were all replaced gains a group, loses two disks, and is restored from the third', async () => {
  const cluster = await ProcessCluster.open({ ids: [...'abcdef'] });
  const at = (id: string) => `127.0.0.1:${cluster.peerPort(id)}`;
  const peersOf = (ids: string) => [...ids].map((id) => `${id}=${at(id)}`).join();
  const spawn = (id: string, variables: NodeJS.ProcessEnv) => {
    const own = { SYNOD_NODE: id, SYNOD_ADDRESS: at(id), PORT: `${cluster.clientPort(id)}` };
    const shared = { KUBERNETES_SERVICE_HOST: '', SYNOD_OPERATOR: '127.0.0.1:0', SYNOD_PEERS: peersOf('abc'), SYNOD_DATA: 'old' };
    return cluster.spawn([process.execPath, PROGRAM], { ...shared, ...own, ...variables }, cluster.directory);
  };
  const start = (ids: string, variables: NodeJS.ProcessEnv = {}) =>
    Promise.all(
      [...ids].map(async (id) => {
        const program = spawn(id, variables);
        await program.prints('has started');
        return program;
      }),
    );
  const visit = async (id: string) => (await fetch(`http://127.0.0.1:${cluster.clientPort(id)}`)).json();

  const first = await start('abcdef');
  expect(await visit('a')).toEqual({ actor: 1, actorOnDisk: 1, rows: 1 });
  const changeMembers = async (through: number, change: object) => {
    const operator = /answers operators at (\S+)/.exec(first[through]!.output)![1]!;
    const response = await fetchAsOperator(`${operator}/members`, { method: 'POST', body: JSON.stringify(change) });
    expect(await response.text()).toContain('"done":true,"members"');
  };
  await changeMembers(2, { add: ['d'], remove: ['a'] });
  await changeMembers(2, { add: ['e'], remove: ['b'] });
  await changeMembers(3, { add: ['f'], remove: ['c'] });
  await Promise.all(first.map((program) => program.kill('SIGTERM')));
  const release = { JOBS_ON: 'd,e,f' };
  const second = await start('def', release);
  expect(await visit('f')).toEqual({ actor: 2, actorOnDisk: 2, rows: 2, jobs: 1 });
  // d and e can acknowledge a write before f has stored its vote, so only a graceful stop certainly leaves all writes on its disk.
  await second[2]!.kill('SIGTERM');
  await Promise.all(second.map((program) => program.kill('SIGKILL')));
  const [old, copy] = [join(cluster.directory, 'old'), join(cluster.directory, 'copy')];
  cpSync(join(old, 'f'), copy, { recursive: true });
  rmSync(old, { recursive: true });
  const before = contentsOf(copy);

  const renamed = { ...release, SYNOD_CLUSTER: 'shop-2', SYNOD_DATA: 'new' };
  const restore = (id: string, variables: NodeJS.ProcessEnv = {}) => spawn(id, { ...renamed, SYNOD_RESTORE: copy, ...variables }).ending();
  const [code, output] = await restore('f');
  expect([code, output]).toEqual([2, expect.stringContaining('SYNOD_PEERS: lacks d, e, f')]);
  const SYNOD_PEERS = /^SYNOD_PEERS=(.*)$/m.exec(output)?.[1];
  expect(SYNOD_PEERS).toBe(peersOf('fde'));
  expect(existsSync(join(cluster.directory, 'new'))).toBe(false);

  const confirmed = { SYNOD_PEERS, SYNOD_RESTORE_CONFIRM: 'shop-2' };
  expect(await restore('f', confirmed)).toEqual([0, expect.stringContaining('has the data of cluster "synod"')]);
  const [f] = await start('fde', { ...renamed, ...confirmed });
  expect(await visit('d')).toEqual({ actor: 3, actorOnDisk: 3, rows: 3, jobs: 2 });
  expect(contentsOf(copy)).toEqual(before);
  if (!isDeep) return;

  await f!.kill('SIGTERM');
  expect(await restore('f', confirmed)).toEqual([2, expect.stringContaining('NOT_EMPTY')]);
  await start('f', { ...renamed, SYNOD_PEERS });
  expect(await visit('f')).toEqual({ actor: 4, actorOnDisk: 4, rows: 4, jobs: 3 });
});
