import { randomBytes } from 'node:crypto';
import { mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ScratchFiles } from '../../../packages/durable-actors/src/store/file/scratch-files.js';

const BLOCKS = Array.from({ length: 10 }, (_, i) => randomBytes(1_100_000 + i));
const isLinux = process.platform === 'linux';

let folder: string;
let files: ScratchFiles;
const warn = vi.fn();

/** Returns the paths through which this process can reach the open scratch files. */
const openFiles = (): string[] =>
  readdirSync('/proc/self/fd')
    .map((descriptor) => join('/proc/self/fd', descriptor))
    .filter((path) => {
      try {
        return readlinkSync(path).startsWith(folder);
      } catch {
        return false;
      }
    });

beforeEach(() => {
  warn.mockClear();
  folder = mkdtempSync(join(tmpdir(), 'synod-scratch-'));
  files = new ScratchFiles(folder, { warn });
});
afterEach(() => {
  files.close();
  rmSync(folder, { recursive: true, force: true });
});

test('blocks can be read until the files are closed, and leave no file behind', () => {
  const blocks = BLOCKS.map((bytes) => files.write(bytes));
  expect(blocks.map((block, i) => BLOCKS[i]?.equals(block?.read() as Uint8Array))).toEqual(BLOCKS.map(() => true));
  expect(readdirSync(folder)).toEqual([]);
  files.close();
  expect([blocks[3]?.read(), files.write(Buffer.from('late'))]).toEqual([undefined, undefined]);
  expect(warn).not.toHaveBeenCalled();
});

test.runIf(isLinux)('a file is freed when all its blocks are released', async () => {
  const blocks = BLOCKS.map((bytes) => files.write(bytes));
  expect(openFiles()).toHaveLength(3);
  for (const block of blocks.slice(0, 7)) block?.release();
  await expect.poll(openFiles).toHaveLength(2);
  files.close();
  await expect.poll(openFiles).toEqual([]);
});

test.runIf(isLinux)('a damaged block is not returned', () => {
  const block = files.write(Buffer.from('an entry'));
  writeFileSync(openFiles()[0] as string, 'an Entry');
  expect(block?.read()).toBeUndefined();
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('a block is corrupt'));
});

test('after a failed write, no free space is reported', () => {
  expect(files.freeBytes()).toBeGreaterThan(0);
  rmSync(folder, { recursive: true });
  expect([files.write(Buffer.from('an entry')), files.freeBytes()]).toEqual([undefined, 0]);
  expect(warn).toHaveBeenCalledOnce();
});
