import { expect, test } from 'vitest';
import { allocateOrFail } from '../../../packages/storage-file/src/log/disk-space-budget.js';
import { Manifest } from '../../../packages/storage-file/src/log/manifest.js';
import { sequence } from '../../../packages/storage-file/src/log/observable-coroutines.js';
import { MemoryDisk } from '../memory-disk.js';
import { follow, now } from '../support.js';

const written = () => {
  const disk = new MemoryDisk();
  const facts = { about: 'a' };
  const contents = now(sequence(() => Manifest.create({ disk, generation: 'first', take: allocateOrFail }, facts)));
  const times = (operation: string): number => disk.history.filter((one) => one === operation).length;
  return { disk, contents, times, save: () => follow(sequence(() => contents.save())) };
};

test('after a failed write of one copy, the other copy is never overwritten', () => {
  const { disk, times, save } = written();
  disk.hold();
  const saving = [save(), save()];
  disk.fails = (operation) => operation === 'writeDurably CONTENTS';
  disk.releaseAll();
  expect([...saving, save()].map(({ state }) => state)).toEqual(['failed', 'failed', 'failed']);
  expect(times('writeDurably CONTENTS')).toBe(1);
});

test('a manifest file is closed once if it has become too small and cannot be replaced', () => {
  const { disk, contents, times, save } = written();
  contents.facts.about = 'a'.repeat(10_000);
  disk.fails = (operation) => operation === 'open CONTENTS.tmp';
  expect(save().state).toBe('failed');
  now(sequence(() => contents.close()));
  expect(times('close CONTENTS')).toBe(1);
});

/** Returns the manifest that a restart finds, after the copy number `corrupted` has been zeroed. */
const reopened = (disk: MemoryDisk, corrupted?: number, generation = 'first') => {
  const after = disk.afterCrash(() => false);
  const half = after.contents('CONTENTS').length / 2;
  if (corrupted !== undefined) after.contents('CONTENTS').fill(0, corrupted * half, (corrupted + 1) * half);
  return {
    after,
    manifest: now(sequence(() => Manifest.open<{ about: string }>({ disk: after, generation, take: allocateOrFail }, ['CONTENTS']))),
  };
};

const copiesIn = (disk: MemoryDisk) => [0, 1].map((corrupted) => reopened(disk, corrupted).manifest?.facts.about).sort();

test('each save overwrites the older copy, also after a restart, and open returns the newer one', () => {
  let { disk, contents } = written();
  expect(copiesIn(disk)).toEqual(['a', 'a']);
  for (const [previous, about] of ['ab', 'bc', 'cd', 'de']) {
    contents.facts.about = String(about);
    now(sequence(() => contents.save()));
    expect(copiesIn(disk)).toEqual([previous, about]);
    const { after, manifest } = reopened(disk);
    expect(manifest?.facts).toEqual({ about });
    if (about !== 'b') [disk, contents] = [after, manifest as typeof contents];
  }
});

test('a manifest of any size around the capacity of a copy keeps both copies intact', () => {
  for (let length = 4054; length < 4060; length++) {
    const { disk, contents, save } = written();
    contents.facts.about = 'b'.repeat(length);
    save();
    expect(copiesIn(disk), `length ${length}`).toEqual([expect.any(String), contents.facts.about]);
  }
});

test('the manifest of another generation is not accepted', () => {
  expect(reopened(written().disk, undefined, 'second').manifest).toBeUndefined();
});

test('saves that are requested during a write share the next write, and complete only after it', () => {
  const { disk, contents, times, save } = written();
  disk.hold();
  const first = save();
  contents.facts.about = 'b';
  const all = [first, save(), save()];
  disk.release();
  expect(all.map(({ state }) => state)).toEqual(['done', 'running', 'running']);
  disk.releaseAll();
  expect(all.map(({ state }) => state)).toEqual(['done', 'done', 'done']);
  expect([times('writeDurably CONTENTS'), reopened(disk).manifest?.facts.about]).toEqual([2, 'b']);
});
