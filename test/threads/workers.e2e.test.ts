import { memoryStorage, type QueryOptions, type Replicated, SCHEDULER, type SubmitOptions } from '@synod/core';
import { threads } from '@synod/threads';
import { ContainerModule } from 'inversify';
import { asyncScheduler, firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { LONG_DEADLINE, startAlone } from '../support/single-node.js';
import { exportOf } from '../support/thread-module.js';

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

test('a scheduler on another clock is refused', async () => {
  const scheduler = new ContainerModule(({ bind }) => void bind(SCHEDULER).toConstantValue(asyncScheduler));
  await expect(startAlone(memoryStorage(), bank, scheduler, threads(1, BANK))).rejects.toThrow('cannot share a SCHEDULER');
});

test.each([{ timeout: 0 }, { timeout: Number.NaN }, { timeout: '5000' }, { timeOut: 5000 }])('the options %o are refused', (options) => {
  expect(() => threads(1, BANK, options as never)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
});
