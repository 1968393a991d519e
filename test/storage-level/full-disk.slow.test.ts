import type { Logger } from '@synod/core';
import { NodeDisk } from '@synod/storage-file';
import { of } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { LevelStorage } from '../../packages/storage-level/src/level-storage.js';
import { append, contents, directory, done, IDENTITY, withStorage } from './support.js';

const GIGABYTE = 1 << 30;

test('on a full disk an append waits for space and then resumes, and both are logged', async () => {
  const at = directory();
  let free = 0;
  const space = vi.spyOn(NodeDisk.prototype, 'space').mockImplementation(() => of({ free, total: GIGABYTE }));
  onTestFinished(() => space.mockRestore());
  const events: string[] = [];
  const log = (message: string): void => void events.push(message);
  const full = new Promise<string>((resolve) => {
    const logger: Logger = { debug: log, info: log, warn: log, error: resolve };
    const storage = new LevelStorage({ directory: at, logger });
    onTestFinished(() => done(storage.close()));
    void done(storage.open(IDENTITY)).then(async () => {
      await append(storage, 'one');
      log('appended');
      await done(storage.close());
      log('closed');
    });
  });
  expect(await full).toContain(`the disk of ${at} is full`);
  expect(events).toEqual([expect.stringContaining('is nearly full: 0 MiB of 1024 MiB are free')]);
  free = GIGABYTE;
  await expect.poll(() => events.slice(1)).toEqual([`${at} has free space again: writes resume`, 'appended', 'closed']);
  await withStorage(at, (_, recovered) => expect(contents(recovered)).toEqual(['one']));
});

test('appends continue when no space is left for checkpoints', async () => {
  const MIB = 1 << 20;
  let free = 60 * MIB;
  const space = vi.spyOn(NodeDisk.prototype, 'space').mockImplementation(() => of({ free, total: GIGABYTE }));
  onTestFinished(() => space.mockRestore());
  const storage = new LevelStorage({ directory: directory() });
  onTestFinished(() => done(storage.close()));
  await done(storage.open(IDENTITY));
  await append(storage, 'one');
  expect(storage.freeBytes()).toBe(28 * MIB);
  free = 30 * MIB;
  const checkpoint = done(storage.checkpoint('counters/learner', 1, [new Uint8Array(2 * MIB)]));
  const first = await Promise.race([checkpoint.then(() => 'checkpoint'), append(storage, 'two').then(() => 'append')]);
  expect(first).toBe('append');
  free = GIGABYTE;
  await checkpoint;
});
