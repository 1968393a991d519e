import { chmodSync, statSync } from 'node:fs';
import { NodeDisk } from '@synod/storage-file';
import { lastValueFrom } from 'rxjs';
import { expect, test } from 'vitest';
import { ReadOnlyDisk } from '../../packages/storage-file/src/read-only-disk.js';
import { directory } from '../support/machine.js';

const modeAfterLock = async (disk: NodeDisk | ReadOnlyDisk, mode: number): Promise<number> => {
  chmodSync(disk.directory, mode);
  expect(await lastValueFrom(disk.lock())).toBe(true);
  await lastValueFrom(disk.unlock());
  return statSync(disk.directory).mode & 0o7777;
};

test('an existing directory becomes private when a node locks it, but not when it is only read', async () => {
  const path = await directory();
  expect(await modeAfterLock(new NodeDisk(path), 0o755)).toBe(0o700);
  expect(await modeAfterLock(new ReadOnlyDisk(path), 0o755)).toBe(0o755);
});

test('a directory that all users share is refused, and keeps its mode', async () => {
  const path = await directory();
  await expect(modeAfterLock(new NodeDisk(path), 0o1777)).rejects.toThrow(/every user of this machine can read .*Use a subdirectory/);
  expect(statSync(path).mode & 0o7777).toBe(0o1777);
});
