import { cpSync, mkdtempSync, readdirSync, renameSync, rmSync, statSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Recovered, Storage } from '@synod/core/storage';
import { NodeDisk } from '@synod/storage-file';
import { from, lastValueFrom, type ObservableInput } from 'rxjs';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { InodeGuard } from '../../packages/storage-file/src/inode-guard.js';
import { FileStorage } from '../../packages/storage-file/src/log/file-storage.js';
import { IDENTITY } from './support.js';

let parent = '';
let directory = '';
const open: Storage[] = [];

beforeEach(() => {
  parent = mkdtempSync(join(tmpdir(), 'synod-moved-'));
  directory = join(parent, 'a');
});

afterEach(async () => {
  for (const storage of open.splice(0)) await done(storage.close());
  rmSync(parent, { recursive: true, force: true });
});

const done = <T>(input: ObservableInput<T>): Promise<T | undefined> => lastValueFrom(from(input), { defaultValue: undefined });

const start = async (path = directory): Promise<{ storage: Storage; recovered: Recovered }> => {
  const storage = new FileStorage(new NodeDisk(path), { segmentBytes: 64 << 10, label: path });
  const recovered = (await done(storage.open(IDENTITY))) as Recovered;
  open.push(storage);
  return { storage, recovered };
};

test('a directory is also locked when it is opened through a symbolic link', async () => {
  await start();
  // Unlike other links, a junction needs no privilege on Windows. Other systems ignore the type.
  symlinkSync(directory, join(parent, 'other'), 'junction');
  await expect(start(join(parent, 'other'))).rejects.toMatchObject({ code: 'STORAGE_LOCKED' });
});

// Windows refuses to move a directory that has an open file.
test.skipIf(process.platform === 'win32')('nothing is removed from a copy that has replaced the directory', async () => {
  const disk = new NodeDisk(directory);
  await done(disk.lock());
  writeFileSync(join(directory, 'file'), 'kept');
  renameSync(directory, join(parent, 'elsewhere'));
  cpSync(join(parent, 'elsewhere'), directory, { recursive: true });
  await expect(done(disk.remove('file'))).rejects.toMatchObject({ code: 'DATA_MOVED' });
  expect(readdirSync(directory)).toContain('file');
  await done(disk.unlock());
});

test('a file with the same inode number on another device counts as moved', async () => {
  const { dev, ino } = statSync(parent, { bigint: true });
  expect(await new InodeGuard(parent, { dev, ino }).check()).toBeUndefined();
  expect(await new InodeGuard(parent, { dev: dev + 1n, ino }).check()).toMatchObject({ code: 'DATA_MOVED' });
});
