import { memoryTransport, type Replicated, type SubmitOptions } from '@synod/core';
import { defineStorage } from '@synod/core/storage';
import { threads } from '@synod/threads';
import { expect, test } from 'vitest';
import { MemoryDatabase } from '../../support/memory-database.js';
import { RealTimeNodes } from '../../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../../support/single-node.js';
import { exportOf } from '../../support/thread-module.js';

const ACCOUNT = new URL('../../examples/account.js', import.meta.url);
const account = await exportOf<Replicated<{ deposit(sum: number, options: SubmitOptions): Promise<number> }>>(ACCOUNT, 'account');

test('a group in a worker thread recovers from the records and checkpoints of a new store, unless they are damaged', async () => {
  const workers = threads(1, ACCOUNT, { timeout: LONG_DEADLINE.deadline });
  const nodes = new RealTimeNodes({ ids: ['a'], parts: (_, network) => [memoryTransport(network), account, workers] });
  const deposit = async (database: MemoryDatabase, sum: number) => {
    const storage = defineStorage(() => database.driver());
    const balance = await (await nodes.start('a', storage)).of(account).deposit(sum, LONG_DEADLINE);
    const crashImage = database.clone();
    await nodes.stopAll();
    return { balance, crashImage };
  };
  const database = new MemoryDatabase();
  await deposit(database, 5);
  const { crashImage } = await deposit(database, 2);
  expect((await deposit(crashImage.clone(), 4)).balance).toBe(11);

  crashImage.records.findLast(({ role }) => role.endsWith('/acceptor'))!.bytes[20]! ^= 8;
  await expect(deposit(crashImage, 4)).rejects.toMatchObject({ code: 'DAMAGED_LOG' });
});
