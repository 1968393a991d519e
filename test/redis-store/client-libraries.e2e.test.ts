import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RedisServer } from '../../packages/redis-store/src/server/redis-server.js';
import { backendOf, LocalClient } from './support/local-client.js';

/** Libraries as people use them, each in a program of its own. They come from the npm registry. */
const PACKAGES = [
  ...[
    'redis4@npm:redis@4',
    'redis5@npm:redis@5',
    'redis6@npm:redis@6',
    'ioredis5@npm:ioredis@5',
    'ioredis@6',
    'cache-manager@7',
    'keyv@5',
    '@keyv/redis@5',
  ],
  ...[
    'connect-redis@9',
    'express@5',
    'express-session@1',
    'redlock@5.0.0-beta.2',
    'rate-limiter-flexible@11',
    'bullmq@6',
    'bull@4',
    'bee-queue@2',
  ],
];

const run = promisify(execFile);
const directory = mkdtempSync(join(tmpdir(), 'synod-libraries-'));
const server = new RedisServer(backendOf(new LocalClient()));
let url: string;

beforeAll(async () => {
  cpSync(fileURLToPath(new URL('client-libraries', import.meta.url)), directory, { recursive: true });
  await run('npm', ['init', '--yes'], { cwd: directory });
  await run('npm', ['install', '--no-audit', '--no-fund', ...PACKAGES], { cwd: directory });
  url = `redis://127.0.0.1:${await server.listen({ host: '127.0.0.1', port: 0 })}`;
}, 600_000);

afterAll(async () => {
  await server.close();
  rmSync(directory, { recursive: true });
});

const NODE_REDIS = ['OK', 2, ['2', null], ['OK', '2'], 1, { f: 'v' }, 3, []];
/** Of a pipeline and of a transaction: errors, and replies. */
const [PIPELINE, TRANSACTION] = [2, 3].map((n) => [
  [null, n],
  [null, `${n}`],
]);
const IOREDIS = ['OK', PIPELINE, TRANSACTION, 6];

test.each<[program: string, args: readonly string[], printed: unknown]>([
  ['node-redis', ['redis4', '{}'], NODE_REDIS],
  ['node-redis', ['redis5', '{}'], NODE_REDIS],
  ['node-redis', ['redis5', '{"RESP":3}'], NODE_REDIS],
  ['node-redis', ['redis6', '{}'], NODE_REDIS],
  ['ioredis', ['ioredis5'], IOREDIS],
  ['ioredis', ['ioredis'], IOREDIS],
  ['cache-manager', [], [10, true, 'gone', true, 'gone']],
  ['sessions', [], [1, 2, 'left', 1]],
  ['locks-and-limits', [], ['taken', 'free again', 0, 'turned away']],
  ['bullmq', [], [2, 4, 6, 8, 4, 0]],
  ['bull', [], [2, 4, 6]],
])('%s %j gets what it would get from Redis', async (program, args, printed) => {
  const { stdout } = await run(process.execPath, [`${program}.mjs`, url, ...args], { cwd: directory, timeout: 60_000 });
  expect(JSON.parse(stdout)).toEqual(printed);
});
