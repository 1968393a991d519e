import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { generate } from 'selfsigned';
import { afterAll, beforeAll, test } from 'vitest';
import { installServer } from '../support/apt-get.js';
import { ProcessCluster } from '../support/process-cluster.js';
import { Cluster } from './support/cluster.js';

const PYTHON = '/usr/bin/python3';
const run = promisify(execFile);
const directory = mkdtempSync(join(tmpdir(), 'synod-sentinel-'));

beforeAll(async () => {
  cpSync(fileURLToPath(new URL('client-libraries', import.meta.url)), directory, { recursive: true });
  await run('npm', ['init', '--yes'], { cwd: directory });
  await run('npm', ['install', '--no-audit', '--no-fund', 'ioredis@6', 'redis@6'], { cwd: directory });
  await run(PYTHON, ['-c', 'import redis']).catch(() => installServer('python3-redis'));
});

afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  ['ioredis', [process.execPath, 'sentinel.mjs', 'ioredis']],
  ['node-redis', [process.execPath, 'sentinel.mjs', 'node-redis']],
  ['redis-py', [PYTHON, 'sentinel.py']],
])(
  '%s connects by TLS to the announced name, and leaves a node that is cut off',
  async (_library, command) => {
    // The certificate is not valid for the address 127.0.0.1.
    const { cert, private: key } = await generate([{ name: 'commonName', value: 'localhost' }], {
      algorithm: 'sha256',
      extensions: [{ name: 'subjectAltName', altNames: [{ type: 2, value: 'localhost' }] }],
    });
    const announce = { host: 'localhost' };
    const cluster = await Cluster.start(() => ({ tls: { cert, key }, announce, address: announce }));
    const client = (await ProcessCluster.open()).spawn(
      [...command, cert, ...cluster.ids.map((id) => String(cluster.node(id).port))],
      {},
      directory,
    );
    await client.prints('wrote at a');
    cluster.isolated.add('a');
    await client.prints(/wrote at [bc]/);
  },
  120_000,
);
