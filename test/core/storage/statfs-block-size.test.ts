import { expect, test } from 'vitest';
import { blockBytes } from '../../../packages/core/src/storage/statfs-block-size.js';

const FUSE = 0x65735546;
const EXT4 = 0xef53;
const ZFS = 0x2fc12fc1;

test.each([
  ['the fragment size takes precedence over the preferred write size', { type: FUSE, bsize: 1 << 20, frsize: 16_384 }, 16_384],
  ['without a fragment size, a FUSE block has at most 4 KiB, as in Docker Desktop', { type: FUSE, bsize: 1 << 20 }, 4096],
  ['a FUSE block may be smaller than 4 KiB', { type: FUSE, bsize: 512 }, 512],
  ['a kernel file system uses the block size that it reports', { type: EXT4, bsize: 4096 }, 4096],
  ['a kernel file system may have large blocks', { type: ZFS, bsize: 131_072 }, 131_072],
  ['a fragment size of 0 is ignored', { type: EXT4, bsize: 4096, frsize: 0 }, 4096],
])('%s', (_, found, bytes) => {
  expect(blockBytes(found)).toBe(bytes);
});
