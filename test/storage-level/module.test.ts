import { createRequire } from 'node:module';
import { ConfigurationError } from '@synod/core';
import { STORAGE, type Storage } from '@synod/core/storage';
import { levelStorage } from '@synod/storage-level';
import { expect, test } from 'vitest';
import { LevelStorage } from '../../packages/storage-level/src/level-storage.js';
import { append, contents, directory, done, IDENTITY, withStorage } from './support.js';

// The tests have no dependency on Inversify, so they use the copy of the package.
const { Container } = createRequire(new URL('../../packages/storage-level/package.json', import.meta.url))('inversify') as {
  Container: new () => { load(part: unknown): void; get<T>(token: unknown): T };
};

test('levelStorage binds one storage, whose records survive a restart', async () => {
  const container = new Container();
  const at = directory();
  container.load(levelStorage({ directory: at, writeBufferBytes: 1 << 20 }));
  const storage = container.get<Storage>(STORAGE);
  expect(storage).toBeInstanceOf(LevelStorage);
  expect(container.get(STORAGE)).toBe(storage);
  expect(storage.capabilities).toEqual({ durable: true });
  expect(await done(storage.open(IDENTITY))).toMatchObject({ generation: 'first', position: 0 });
  await append(storage, 'one');
  await done(storage.close());
  await withStorage(at, (_, recovered) => expect(contents(recovered)).toEqual(['one']));
});

test.each([
  [{ directory: '' }, 'directory is ""; it must be a path'],
  [{}, 'directory is undefined; it must be a path'],
  [{ directory: 'a', writeBufferBytes: 1000 }, 'writeBufferBytes is 1000; it must be a whole number from 65536 to 1073741824 bytes'],
  [{ directory: 'a', writeBufferBytes: Number.NaN }, 'writeBufferBytes is NaN'],
  [{ directory: 'a', writeBuffer: 1 << 20 }, 'there is no option writeBuffer; there are directory, writeBufferBytes, logger'],
])('the options %o are refused: %s', (options, message) => {
  const container = new Container();
  container.load(levelStorage(options as { directory: string }));
  expect(() => container.get(STORAGE)).toThrow(ConfigurationError);
  expect(() => container.get(STORAGE)).toThrow(message);
});
