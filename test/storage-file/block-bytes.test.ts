import { expect, test } from 'vitest';
import { blockBytes } from '../../packages/storage-file/src/statfs-block-size.js';

const FUSE = 0x65735546;
const EXT4 = 0xef53;
const ZFS = 0x2fc12fc1;

test.each([
  ['the size that Node tells counts, whatever the best size of a write is', { type: FUSE, bsize: 1 << 20, frsize: 16_384 }, 16_384],
  ['before Node 26, blocks of Docker Desktop have 4 KiB, though writes of 1 MiB are best', { type: FUSE, bsize: 1 << 20 }, 4096],
  ['blocks of FUSE may be smaller', { type: FUSE, bsize: 512 }, 512],
  ['a file system of the kernel counts in what it tells', { type: EXT4, bsize: 4096 }, 4096],
  ['also in large ones', { type: ZFS, bsize: 131_072 }, 131_072],
  ['one that tells no size of its own is taken at the other', { type: EXT4, bsize: 4096, frsize: 0 }, 4096],
])('%s', (_, found, bytes) => {
  expect(blockBytes(found)).toBe(bytes);
});
