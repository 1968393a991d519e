import { execFile } from 'node:child_process';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { memoryStorage, type QueryOptions, type Replicated, type SubmitOptions } from '@synod/core';
import { threads } from '@synod/threads';
import { firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { directory } from '../support/machine.js';
import { LONG_DEADLINE, startAlone } from '../support/single-node.js';
import { exportOf } from '../support/thread-module.js';

const THREE_NODES = fileURLToPath(new URL('three-nodes.js', import.meta.url));

/** Runs three nodes with these thread counts, and returns their summary. */
const run = async (data: string, ...counts: readonly number[]): Promise<unknown> => {
  const { stdout } = await promisify(execFile)(process.execPath, [THREE_NODES, data, ...counts.map(String)], { timeout: 120_000 });
  return JSON.parse(stdout);
};

const found = (runs: number) => ({
  totals: Array.from({ length: 8 }, () => runs),
  notes: runs,
  backup: true,
  handedOver: true,
  roles: ['proposer', 'leader', 'acceptor', 'learner'],
  applied: true,
  measured: true,
});

test('nodes with and without threads form one cluster, and may restart with a different thread count', async () => {
  const data = await directory();
  expect(await run(data, 2, 0, 1)).toEqual(found(1));
  expect(await run(data, 0, 3, 2)).toEqual(found(2));
});

test('nodes with threads are restored from a backup, and from their data directories', async () => {
  const program = fileURLToPath(new URL('restored-nodes.js', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program, await directory()], { timeout: 120_000 });
  expect(JSON.parse(stdout)).toEqual([[1], [2], [3]]);
});

test('a program may be the module of its own threads', async () => {
  const program = fileURLToPath(new URL('self-starting.js', import.meta.url));
  expect((await promisify(execFile)(process.execPath, [program])).stdout).toBe('worker\n');
});

test('a thread injects async services and roles, is the only one to open the directory, and deactivates its services', async () => {
  const folder = await directory();
  const program = fileURLToPath(new URL('injected-node.js', import.meta.url));
  const env = { ...process.env, DATA: join(folder, 'data') };
  const { stdout } = await promisify(execFile)(process.execPath, [program], { env, timeout: 120_000 });
  expect(stdout).toBe('9\n');
  expect(await readFile(join(folder, 'journal'), 'utf8')).toBe(
    'promised 0 in thread\nplug-in started in thread\nopened in thread\ndeactivated in thread\ndeactivated in main\n',
  );
});

test('partitions that share logs run in worker threads', async () => {
  const { stdout } = await promisify(execFile)(process.execPath, [fileURLToPath(new URL('shared-logs-node.js', import.meta.url))]);
  expect(JSON.parse(stdout)).toEqual([10, 11, 12, 13, 14]);
});

interface Bank {
  pay(sum: number, options: SubmitOptions): Promise<number>;
  hang(argument: undefined, options: QueryOptions): Promise<never>;
}

process.argv.push('--fee=3');
const BANK = new URL('bank.js', import.meta.url);
const bank = await exportOf<Replicated<Bank>>(BANK, 'bank');

test('a worker sees the arguments of the program', async () => {
  const node = await startAlone(memoryStorage(), bank, threads(1, BANK));
  expect(await node.of(bank).pay(10, LONG_DEADLINE)).toBe(87);
  await node.stop();
});

test('a worker that hangs fails the node', async () => {
  const node = await startAlone(memoryStorage(), bank, threads(1, BANK, { timeout: 5000 }));
  expect(await node.of(bank).pay(10, LONG_DEADLINE)).toBe(87);
  const read = node.of(bank).hang(undefined, LONG_DEADLINE);
  await expect(Promise.all([firstValueFrom(node.failure$), read.catch(({ code }) => code)])).resolves.toMatchObject([
    { code: 'THREAD_HUNG', message: expect.stringContaining('group replicated') },
    'STOPPED',
  ]);
  await node.stop();
});
