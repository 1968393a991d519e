import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { NodeDisk } from '@synod/storage-file';
import { throwError } from 'rxjs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { append, directory, life } from './support.js';

const removeAll = (at: string, pattern: RegExp): void => {
  for (const name of readdirSync(at)) if (pattern.test(name)) rmSync(join(at, name));
};

test('a storage whose log was removed acknowledges nothing more', async () => {
  const at = directory();
  await life(at, async (storage) => {
    await append(storage, 'before');
    removeAll(at, /\.log$/);
    const appending = async (): Promise<never> => {
      for (;;) await append(storage, 'after');
    };
    await expect(appending()).rejects.toMatchObject({ name: 'StorageError', code: 'DAMAGED_LOG', message: expect.stringContaining(at) });
    await expect(append(storage, 'later')).rejects.toMatchObject({ code: 'DAMAGED_LOG' });
  });
});

test('a database whose logs were removed while nobody used it is refused', async () => {
  const at = directory();
  await life(at, (storage) => append(storage, 'one'));
  removeAll(at, /\.log$/);
  await expect(life(at, () => {})).rejects.toMatchObject({
    code: 'DAMAGED_LOG',
    message: expect.stringContaining('its *.log files are missing'),
  });
});

test('a process that has too many files open to look after its own goes on', async () => {
  const list = vi.spyOn(NodeDisk.prototype, 'list');
  onTestFinished(() => list.mockRestore());
  await life(directory(), async (storage) => {
    list.mockImplementation(() => throwError(() => Object.assign(new Error('EMFILE: too many open files, scandir'), { code: 'EMFILE' })));
    list.mockClear();
    while (list.mock.calls.length === 0) await append(storage, 'one');
    await append(storage, 'after');
  });
});
