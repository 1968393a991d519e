import { memoryStorage, type Replicated, SCHEDULER, type SubmitOptions } from '@synod/core';
import { threads } from '@synod/threads';
import { ContainerModule } from 'inversify';
import { asyncScheduler } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { extraSnapshots } from '../../packages/run/src/extra-snapshots.js';
import { LONG_DEADLINE, startAlone } from '../support/single-node.js';
import { exportOf } from '../support/thread-module.js';

const BANK = new URL('bank.js', import.meta.url);
const bank = await exportOf<Replicated<{ pay(sum: number, options: SubmitOptions): Promise<number> }>>(BANK, 'bank');

test('a node executes commands in a worker thread', async () => {
  const node = await startAlone(memoryStorage(), bank, threads(1, BANK));
  expect(await node.of(bank).pay(10, LONG_DEADLINE)).toBe(90);
});

test('a worker thread starts without the extra snapshots of runNode', async () => {
  const node = await startAlone(memoryStorage(), bank, threads(1, BANK), extraSnapshots());
  expect(await node.of(bank).pay(10, LONG_DEADLINE)).toBe(90);
});

test('a scheduler on another clock is refused', async () => {
  const scheduler = new ContainerModule(({ bind }) => void bind(SCHEDULER).toConstantValue(asyncScheduler));
  await expect(startAlone(memoryStorage(), bank, scheduler, threads(1, BANK))).rejects.toThrow('cannot share a SCHEDULER');
});

test.each([{ timeout: 0 }, { timeout: Number.NaN }, { timeout: '5000' }, { timeOut: 5000 }])('the options %o are refused', (options) => {
  expect(() => threads(1, BANK, options as never)).toThrow(expect.objectContaining({ code: 'BAD_OPTION' }));
});

describe('threads(…) refuses', () => {
  const REMEDY = "Pass new URL('./groups.js', import.meta.url), or require.resolve('./groups')";
  test.each([
    ['a relative path', './orders.js'],
    ['a missing file', new URL('nowhere.js', import.meta.url)],
    ['the group itself', { name: 'orders' } as never],
  ])('%s', (_, module) => {
    expect(() => threads(2, module)).toThrow(expect.objectContaining({ code: 'BAD_OPTION', message: expect.stringContaining(REMEDY) }));
  });

  test('a thread count of 0 or 1.5', () => {
    for (const count of [0, 1.5])
      expect(() => threads(count, BANK)).toThrow(`threads(…) was given ${count} threads; the count must be from 1 to 1024`);
  });
});
