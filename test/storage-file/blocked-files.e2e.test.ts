import fs, { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { retryIfBlocked } from '@synod/core/internal';
import { NodeDisk } from '@synod/storage-file';
import { lastValueFrom } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { NodeFile } from '../../packages/storage-file/src/node-file.js';
import { directory } from '../support/machine.js';
import { simulatePlatform, simulateStatWithoutDevice, simulateVirusScanner, systemError } from '../support/other-platforms.js';

const diskWithDraft = async (): Promise<NodeDisk> => {
  const disk = new NodeDisk(await directory());
  writeFileSync(join(disk.directory, 'draft'), 'data');
  return disk;
};

test('on Windows, a blocked rename and a blocked deletion are repeated', async () => {
  const disk = await diskWithDraft();
  simulatePlatform('win32');
  const blocked = simulateVirusScanner(disk.directory);
  await lastValueFrom(disk.rename('draft', 'final'));
  expect(readdirSync(disk.directory)).toEqual(['final']);
  await lastValueFrom(disk.remove('final'));
  expect(readdirSync(disk.directory)).toEqual([]);
  expect([...blocked]).toEqual(['rename', 'unlink']);
});

test('a file does not count as moved if `stat` and `fstat` report different devices', async () => {
  const path = join(await directory(), 'log');
  simulateStatWithoutDevice();
  const file = await NodeFile.open(path, 'create', () => {});
  expect(await file.place.check()).toBeUndefined();
  await lastValueFrom(file.close());
});

test('on Linux, a blocked rename is final', async () => {
  const disk = await diskWithDraft();
  simulatePlatform('linux');
  simulateVirusScanner(disk.directory);
  await expect(lastValueFrom(disk.rename('draft', 'final'))).rejects.toMatchObject({ code: 'EPERM' });
});

test('on Windows, the failed sync of a renamed file is never repeated', async () => {
  const disk = await diskWithDraft();
  simulatePlatform('win32');
  const sync = vi.spyOn(fs, 'fsync').mockImplementationOnce((_, done) => done(systemError('EPERM')));
  onTestFinished(() => sync.mockRestore());
  await expect(lastValueFrom(disk.rename('draft', 'final'))).rejects.toMatchObject({ code: 'EPERM' });
  expect(sync).toHaveBeenCalledOnce();
});

test.each([
  ['EBUSY', 2550],
  ['EIO', 0],
])('on Windows, a lasting %s is reported after %i ms', async (code, expectedMs) => {
  simulatePlatform('win32');
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const outcome = retryIfBlocked(() => Promise.reject(systemError(code))).catch((error) => [error.code, Date.now()]);
  await vi.runAllTimersAsync();
  expect(await outcome).toEqual([code, expectedMs]);
});
