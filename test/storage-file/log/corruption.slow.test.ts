import { StorageError } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { seeds } from '../../support/tier.js';
import { MemoryDisk } from '../memory-disk.js';
import { checkpointOf, contents, failure, follow, IDENTITY, now, pieces, seededRandom, segment, storageOn } from '../support.js';

/** Returns a closed storage with every kind of file. */
const written = (): { disk: MemoryDisk; found: (disk: MemoryDisk) => unknown } => {
  const disk = new MemoryDisk();
  const { storage, open, append } = storageOn(disk);
  open();
  for (let i = 0; i < 12; i++) append(`record ${i} `.padEnd(60 + i * 9, '.'), `and ${i}`);
  now(storage.checkpoint('counters/acceptor', 5, pieces('a checkpoint', ' in', '', ' pieces')));
  append('the last');
  now(storage.close());
  const found = (opened: MemoryDisk): unknown => {
    const recovered = storageOn(opened).open();
    return { position: recovered.position, checkpoint: checkpointOf(recovered), records: contents(recovered) };
  };
  return { disk: disk.afterCrash(() => false), found };
};

const { disk: original, found } = written();
const expected = found(original.afterCrash(() => true));
const copy = (): MemoryDisk => original.afterCrash(() => true);
/** Samples the zero padding of the manifest, and visits every other byte. */
const stepIn = (name: string, at: number): number => (name === 'CONTENTS' && original.contents(name)[at] === 0 ? 301 : 1);

describe.each([...original.names.keys()])('in %s', (name) => {
  test('a flipped bit at any offset is refused or harms no acknowledged record', () => {
    const length = original.contents(name).length;
    let refused = 0;
    for (let offset = 0; offset < length; offset += stepIn(name, offset)) {
      const disk = copy();
      const bytes = disk.contents(name).slice();
      bytes[offset] = (bytes[offset] as number) ^ (1 << (offset % 8));
      disk.put(name, bytes);
      const { storage } = storageOn(disk);
      const { error } = follow(storage.open(IDENTITY));
      if (error) {
        refused++;
        expect(error, `byte ${offset}`).toBeInstanceOf(StorageError);
        expect(error.code, `byte ${offset}`).toMatch(/^DAMAGED_(LOG|CHECKPOINT|IDENTITY)$/);
        expect(error.message).toContain(`./data/a/${name.startsWith('segment') ? 'segment-' : name}`);
      } else expect(found(disk.afterCrash(() => false)), `byte ${offset}`).toEqual(expected);
    }
    // Checksums cover every byte of a checkpoint and of the identity, but not the padding or the unused end of a segment.
    if (name === 'CONTENTS') expect(refused, 'there are two copies').toBe(0);
    else if (!name.startsWith('segment')) expect(refused).toBe(length);
  });

  test('truncation at any offset is refused or harms no acknowledged record', () => {
    for (let length = 0; length < original.contents(name).length; length += name.startsWith('segment') ? 5 : stepIn(name, length)) {
      const disk = copy();
      disk.put(name, disk.contents(name).slice(0, length));
      const { error } = follow(storageOn(disk).storage.open(IDENTITY));
      if (error) expect(error.code, `cut at ${length}`).toMatch(/^DAMAGED_(LOG|CHECKPOINT|IDENTITY)$/);
      else expect(found(disk.afterCrash(() => false)), `cut at ${length}`).toEqual(expected);
    }
  });
});

test.each(['the log was idle for a moment', 'a storage was opened on it'])(
  'corruption of the last two batches is refused once %s',
  (since) => {
    const disk = new MemoryDisk();
    const { open, append, idle } = storageOn(disk);
    open();
    append('first');
    const before = disk.contents(segment(1)).slice();
    append('last but one');
    append('last');
    const isIdle = since === 'the log was idle for a moment';
    if (isIdle) idle();
    const left = disk.afterCrash(() => false);
    if (!isIdle) storageOn(left).open();
    const after = left.contents(segment(1));
    for (let at = 0; at < after.length; at++) {
      if (after[at] === before[at]) continue;
      const damaged = left.afterCrash(() => false);
      damaged.put(
        segment(1),
        after.map((byte, i) => (i === at ? byte ^ 1 : byte)),
      );
      expect(failure(storageOn(damaged).storage.open(IDENTITY)).code, `byte ${at}`).toBe('DAMAGED_LOG');
    }
  },
);

describe('a last batch that was never acknowledged', () => {
  const before = 'acknowledged';
  const batch = ['one', `two ${'.'.repeat(300)}`, 'three'];

  const during = (tear: (bytes: Uint8Array, from: number, to: number) => Uint8Array): MemoryDisk => {
    const disk = new MemoryDisk();
    const { open, append } = storageOn(disk);
    open();
    append(before);
    const without = disk.contents(segment(1)).slice();
    append(...batch);
    const withIt = disk.contents(segment(1)).slice();
    const from = without.findIndex((byte, at) => byte !== withIt[at]);
    const to = withIt.findLastIndex((byte) => byte !== 0) + 1;
    const after = disk.afterCrash(() => false);
    after.put(segment(1), tear(withIt, from, to));
    return after;
  };

  const check = (disk: MemoryDisk, what: string): void => {
    const second = storageOn(disk);
    const records = contents(second.open());
    expect([[before], [before, ...batch]], what).toContainEqual(records);
    second.append('next');
    expect(contents(storageOn(disk.afterCrash(() => false)).open()), what).toEqual([...records, 'next']);
  };

  test('is recovered completely or not at all if it ends at any byte, and the log continues', () => {
    let lengths = 0;
    during((bytes, from, to) => {
      lengths = to - from;
      return bytes;
    });
    for (let kept = 0; kept <= lengths; kept++) {
      check(
        during((bytes, from) => bytes.slice(0, from + kept)),
        `file cut after ${kept} bytes`,
      );
      check(
        during((bytes, from) => bytes.map((byte, at) => (at < from + kept ? byte : 0))),
        `zeros after ${kept} bytes`,
      );
    }
  });

  test('is recovered completely or not at all if any sectors are missing, and the log continues', () => {
    for (const seed of seeds(200)) {
      const draw = seededRandom(seed);
      const kept = Array.from({ length: 64 }, () => draw() < 0.5);
      check(
        during((bytes, from) => bytes.map((byte, at) => (at < from || kept[at >> 4] ? byte : 0))),
        `seed ${seed}`,
      );
    }
  });
});

test('a record that ends in zeros is not recovered if the file ends before those zeros', () => {
  const disk = new MemoryDisk();
  const { open, append } = storageOn(disk);
  open();
  append('zeros:\0\0\0\0');
  const after = disk.afterCrash(() => false);
  const bytes = after.contents(segment(1));
  after.put(segment(1), bytes.slice(0, bytes.findLastIndex((byte) => byte !== 0) + 1));
  expect(contents(storageOn(after).open())).toEqual([]);
});

const temporary = (disk: MemoryDisk): string[] => [...disk.names.keys()].filter((name) => name.endsWith('.tmp'));

describe('a temporary file', () => {
  const draft = 'checkpoint-0000000002.tmp';
  /** A storage whose second checkpoint is half written. */
  const writing = () => {
    const disk = copy();
    const { storage, open } = storageOn(disk);
    open();
    disk.hold();
    const made = follow(storage.checkpoint('counters/acceptor', 9, [new Uint8Array(70_000), new Uint8Array(70_000)]));
    while (!disk.history.includes(`write ${draft}`)) disk.release();
    expect(made.state).toBe('running');
    return { disk, storage };
  };
  const check = (disk: MemoryDisk): void => {
    expect(temporary(disk)).toEqual([draft]);
    expect(found(disk)).toEqual(expected);
    expect(temporary(disk)).toEqual([]);
  };

  test('is removed at the next start after a stop', () => {
    const { disk, storage } = writing();
    const closed = follow(storage.close());
    disk.releaseAll();
    expect(closed.state).toBe('done');
    check(disk);
  });

  test('is removed at the next start after a crash', () => {
    const { disk } = writing();
    check(disk.afterCrash(() => true));
    check(writing().disk.afterKill());
  });

  test('is removed only if it is a checkpoint, a segment or the identity', () => {
    const disk = copy();
    const others = ['notes.tmp', 'checkpoint-9.tmp', 'IDENTITY.old.tmp', 'IDENTITY.old'];
    for (const name of ['checkpoint-0000000009.tmp', 'segment-0000000077.tmp', 'IDENTITY.tmp', ...others]) disk.put(name, Uint8Array.of(1));
    expect(found(disk)).toEqual(expected);
    expect([...disk.names.keys()].sort()).toEqual([...original.names.keys(), ...others].sort());
  });

  test('is kept if the directory belongs to another node', () => {
    const disk = copy();
    disk.put(draft, Uint8Array.of(1));
    expect(failure(storageOn(disk).storage.open({ ...IDENTITY, node: 'b' }))).toMatchObject({ code: 'FOREIGN_STORAGE' });
    disk.delete('IDENTITY');
    expect(failure(storageOn(disk).storage.open(IDENTITY))).toMatchObject({ code: 'DAMAGED_IDENTITY' });
    expect(temporary(disk)).toEqual([draft]);
  });
});

test('recovery deletes an old checkpoint only after it has verified the new one', () => {
  const disk = copy();
  const older = disk.contents('checkpoint-0000000001').slice();
  const { storage, open } = storageOn(disk);
  open();
  now(storage.checkpoint('counters/acceptor', 6, pieces('a newer one')));
  const crashed = disk.afterCrash(() => false);
  crashed.put('checkpoint-0000000001', older);
  const whole = crashed.contents('checkpoint-0000000002').slice();
  crashed.put('checkpoint-0000000002', whole.slice(0, -1));
  expect(failure(storageOn(crashed.afterKill()).storage.open(IDENTITY))).toMatchObject({ code: 'DAMAGED_CHECKPOINT' });
  expect(crashed.contents('checkpoint-0000000001')).toEqual(older);
  crashed.put('checkpoint-0000000002', whole);
  expect(checkpointOf(storageOn(crashed).open())).toEqual(['a newer one']);
  expect([...crashed.names.keys()].filter((name) => name.startsWith('checkpoint'))).toEqual(['checkpoint-0000000002']);
});

test('any data file without an identity file is refused and left in place', () => {
  for (const name of original.names.keys()) {
    if (name === 'IDENTITY') continue;
    const disk = new MemoryDisk();
    disk.put(name, original.contents(name));
    expect(follow(storageOn(disk).storage.open(IDENTITY)), name).toMatchObject({ error: { code: 'DAMAGED_IDENTITY' } });
    expect([...disk.names.keys()]).toEqual([name]);
  }
});
