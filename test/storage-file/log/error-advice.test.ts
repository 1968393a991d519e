import { expect, test } from 'vitest';
import { MemoryDisk } from '../memory-disk.js';
import { failure, IDENTITY, storageOn } from '../support.js';

test.each([
  ['EACCES', 'chown -R the directory'],
  ['EROFS', 'Remount it read-write'],
  ['ENOTDIR', 'Specify a directory that is absent, empty or this node'],
  ['EMFILE', 'raise the limit'],
  ['ENOLCK', 'Use a local disk'],
  ['EIO', 'see the kernel log'],
  ['EWHAT', 'Fix the cause. Then start the node again'],
])('the error for an open that fails with %s includes a remedy', (code, advice) => {
  const disk = new MemoryDisk();
  disk.fails = (operation) => operation === 'lock' && code;
  expect(failure(storageOn(disk).storage.open(IDENTITY))).toMatchObject({
    code: 'STORAGE_FAILED',
    message: expect.stringContaining(advice),
  });
});
