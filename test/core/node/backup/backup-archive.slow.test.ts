import { randomBytes } from 'node:crypto';
import { createReadStream, readdirSync } from 'node:fs';
import { backupCopy, memoryTransport, type Part, readData, replicated } from '@synod/core';
import { encrypted } from '@synod/encryption';
import { fileStorage } from '@synod/storage-file';
import { filter, firstValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { directory } from '../../../support/machine.js';
import { RealTimeNodes } from '../../../support/real-time-nodes.js';

const fees = (fee: number) =>
  replicated({
    name: 'fees',
    initial: { total: 0, ballast: 'x'.repeat(300_000) },
    commands: { charge: (value) => void (value.total += fee) },
    reads: { total: (value) => value.total },
  });
const [right, wrong] = [fees(1), fees(2)];

/** Lets node c diverge and repair itself, and returns the paths of the files that it has saved. */
const savedWith = async (wrap: (storage: ReturnType<typeof fileStorage>) => Part): Promise<readonly string[]> => {
  const root = await directory();
  const nodes = new RealTimeNodes({
    parts: (id, network) => [memoryTransport(network), wrap(fileStorage({ directory: `${root}/${id}` })), id === 'c' ? wrong : right],
  });
  await nodes.startAll();
  const installed = firstValueFrom(nodes.node('c').events$.pipe(filter(({ event }) => event === 'snapshot installed')));
  await nodes.node('a').of(right).charge(undefined, { deadline: 60_000 });
  await installed;
  expect(await nodes.node('c').of(wrong).total(undefined, { deadline: 60_000 })).toBe(1);
  return readdirSync(root, { recursive: true, encoding: 'utf8' }).flatMap((path) => (/@replaced./.test(path) ? [`${root}/${path}`] : []));
};

test('an outvoted replica saves its state as a backup before it is replaced', async () => {
  const paths = await savedWith((storage) => storage);
  expect(paths).toEqual([expect.stringMatching(/c\/state\/fees@replaced\/slot-\d+\.backup$/)]);
  const data = await readData(
    backupCopy('saved', () => createReadStream(paths[0] as string)),
    right,
  );
  expect(data.queryOf(right)('total')).toBe(2);
});

test('it saves no plaintext beside an encrypted storage', async () => {
  expect(await savedWith((storage) => encrypted(storage, { current: 'one', keys: { one: randomBytes(32) } }))).toEqual([]);
});
