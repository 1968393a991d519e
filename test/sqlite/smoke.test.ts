import { execFile, execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';
import { nodeSqlite } from '../../packages/sqlite/dist/node-sqlite.js';
import { cachedDirectory } from '../bench/src/cache.js';
import { directory } from '../support/machine.js';

/** Returns a Node whose own SQLite is a complete driver, because `better-sqlite3` needs a compiler. It is downloaded once per machine. */
const nodeWithDriver = (): string => {
  if (nodeSqlite() !== undefined) return process.execPath;
  const installed = cachedDirectory('node-24-executable', (cwd) => {
    const options = ['--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
    execFileSync('npm', ['install', '--prefix', cwd, ...options, `node@npm:node-linux-${process.arch}@24`], { cwd, stdio: 'pipe' });
  });
  return join(installed, 'node_modules/node/bin/node');
};

const PROGRAM = `
  import { colocated, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
  import { sqliteDatabase } from '@synod/sqlite';
  import { fileStorage } from '@synod/storage-file';
  const [shop, network, ids, long] = [sqliteDatabase(), new MemoryNetwork(), ['a', 'b', 'c'], { deadline: 120_000, timeout: 120_000 }];
  const start = (self) =>
    startNode({ self, cluster: colocated(ids) }, memoryTransport(network), fileStorage({ directory: process.argv[1] + '/' + self }), shop);
  const nodes = await Promise.all(ids.map(start));
  const [a, b, c] = nodes.map((node) => node.of(shop));
  await a.batch(['CREATE TABLE seats (seat PRIMARY KEY, who)', "INSERT INTO seats VALUES ('12A', 'ada')"], long);
  const code = await b.execute("INSERT INTO seats VALUES ('12A', 'ben')", [], long).catch((error) => error.code);
  console.log(JSON.stringify([code, (await c.execute('SELECT * FROM seats', [], long)).rows]));
  await Promise.all(nodes.map((node) => node.stop()));`;

test.runIf(process.platform === 'linux' || nodeSqlite() !== undefined)('three nodes replicate rows and enforce their keys', async () => {
  const args = ['--no-warnings', '--input-type=module', '-e', PROGRAM, await directory()];
  const { stdout } = await promisify(execFile)(nodeWithDriver(), args, { cwd: new URL('.', import.meta.url) });
  expect(JSON.parse(stdout)).toEqual(['SQLITE_CONSTRAINT_PRIMARYKEY', [{ seat: '12A', who: 'ada' }]]);
});
