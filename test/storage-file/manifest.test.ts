import { expect, test } from 'vitest';
import { allocateOrFail } from '../../packages/storage-file/src/log/disk-space-budget.js';
import { Manifest } from '../../packages/storage-file/src/log/manifest.js';
import { sequence } from '../../packages/storage-file/src/log/observable-coroutines.js';
import { MemoryDisk } from './memory-disk.js';
import { follow, now } from './support.js';

const written = () => {
  const disk = new MemoryDisk();
  const facts = { about: 'a' };
  const contents = now(sequence(() => Manifest.create({ disk, generation: 'first', take: allocateOrFail }, facts)));
  const times = (operation: string): number => disk.history.filter((one) => one === operation).length;
  return { disk, contents, times, save: () => follow(sequence(() => contents.save())) };
};

test('after an error in one copy, nobody writes over the other, which may be the only whole one', () => {
  const { disk, times, save } = written();
  disk.hold();
  const saving = [save(), save()];
  disk.fails = (operation) => operation === 'writeDurably CONTENTS';
  disk.releaseAll();
  expect([...saving, save()].map(({ state }) => state)).toEqual(['failed', 'failed', 'failed']);
  expect(times('writeDurably CONTENTS')).toBe(1);
});

test('a file that had become too small, and could not be made anew, is closed once', () => {
  const { disk, contents, times, save } = written();
  contents.facts.about = 'a'.repeat(10_000);
  disk.fails = (operation) => operation === 'open CONTENTS.tmp';
  expect(save().state).toBe('failed');
  now(sequence(() => contents.close()));
  expect(times('close CONTENTS')).toBe(1);
});
