import type { Part } from '@synod/core';
import { fileStorage } from '@synod/storage-file';

/** File storage with small segments, for tests that start many nodes. With the default size, each start writes and reads 32 MiB of zeros. */
export const smallFileStorage = (directory: string): Part => fileStorage({ directory, segmentBytes: 256 << 10 });
