import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { threads } from '@synod/threads';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const LIFE = fileURLToPath(new URL('life.js', import.meta.url));
const ORDERS = new URL('orders.js', import.meta.url);
let directory: string;

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'synod-threads-'));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

/** What a life of three nodes finds, each with so many threads. */
const life = async (...counts: readonly number[]): Promise<unknown> => {
  const { stdout } = await promisify(execFile)(process.execPath, [LIFE, directory, ...counts.map(String)], { timeout: 120_000 });
  return JSON.parse(stdout);
};

const found = (lives: number) => ({
  totals: Array.from({ length: 8 }, () => lives),
  notes: lives,
  backup: true,
  handedOver: true,
  roles: ['proposer', 'leader', 'acceptor', 'learner'],
  applied: true,
  measured: true,
});

test('nodes with and without threads form one cluster, and may restart with a different thread count', async () => {
  expect(await life(2, 0, 1)).toEqual(found(1));
  expect(await life(0, 3, 2)).toEqual(found(2));
});

test('a program may be the module of its own threads', async () => {
  const program = fileURLToPath(new URL('self-starting.js', import.meta.url));
  expect((await promisify(execFile)(process.execPath, [program])).stdout).toBe('worker\n');
});

describe('an invalid module argument is refused with the remedy', () => {
  const WAY = "Pass new URL('./groups.js', import.meta.url), or require.resolve('./groups')";
  test.each([
    ['a relative path', './orders.js'],
    ['a file that is not there', new URL('nowhere.js', import.meta.url)],
    ['the group itself', { name: 'orders' } as never],
  ])('%s', (_, module) => {
    expect(() => threads(2, module)).toThrow(expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining(WAY) }));
  });

  test('nor are 0 or 1.5 threads allowed', () => {
    for (const count of [0, 1.5])
      expect(() => threads(count, ORDERS)).toThrow(`threads(…) was given ${count} threads; the count must be from 1 to 1024`);
  });
});
