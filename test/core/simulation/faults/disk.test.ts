import { always, type DiskLatency, SeededRandom, SimulatedDisk, VirtualScheduler } from '@synod/core/simulation';
import type { Disk } from '@synod/core/storage';
import type { ObservableInput } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { type Damage, SECTOR_BYTES } from '../../../../packages/core/src/simulation/disk-contents.js';
import { outcomeOf } from './outcome.js';

const NONE = always(0);
const instant: DiskLatency = { read: NONE, write: NONE, sync: NONE, name: NONE };

const newDisk = (seed: number) => {
  const disk = new SimulatedDisk('a', new SeededRandom(seed), undefined, instant);
  return { disk, mount: () => disk.mount(new VirtualScheduler().child()) };
};

const resultOf = <T>(input: ObservableInput<T>): T => {
  const { value, error, ended } = outcomeOf(input);
  if (error !== undefined) throw error;
  if (!ended) throw new Error('not done');
  return value as T;
};

const sector = (value: number) => new Uint8Array(SECTOR_BYTES).fill(value);
const firstByte = (disk: Disk, name: string): number => {
  const bytes = resultOf(resultOf(disk.open(name, 'existing')).read(0, 1));
  return bytes[0] as number;
};

describe('a sync that fails', () => {
  test.each(['sync', 'writeDurably'] as const)('may leave its data on the disk, nowhere, or only in the page cache: %s', (operation) => {
    const fates = new Set<string>();
    for (let seed = 0; seed < 100; seed++) {
      const { disk, mount } = newDisk(seed);
      const mounted = mount();
      const file = resultOf(mounted.open('f', 'create'));
      resultOf(mounted.syncDirectory());
      resultOf(file.writeDurably(0, sector(1)));
      if (operation === 'sync') resultOf(file.write(0, sector(2)));
      disk.impair((asked) => (asked === operation ? 'failed sync' : undefined));
      const { error } = outcomeOf(operation === 'sync' ? file.sync() : file.writeDurably(0, sector(2)));
      expect(error).toMatchObject({ code: 'EIO' });
      expect(disk.atFault).toBe(true);
      const read = firstByte(mounted, 'f');
      disk.crash('kill');
      const killed = firstByte(mount(), 'f');
      disk.crash('power cut');
      fates.add([read, killed, firstByte(mount(), 'f')].join(' '));
    }
    // The data is durable, lost at once, readable until the process dies, or readable until a power cut.
    expect([...fates].toSorted()).toEqual(['1 1 1', '2 1 1', '2 2 1', '2 2 2']);
  });

  test('succeeds when it is retried, but does not persist the pages that the failure marked clean', () => {
    const found = new Set<number>();
    for (let seed = 0; seed < 60; seed++) {
      const { disk, mount } = newDisk(seed);
      const mounted = mount();
      const file = resultOf(mounted.open('f', 'create'));
      resultOf(mounted.syncDirectory());
      resultOf(file.writeDurably(0, sector(1)));
      resultOf(file.write(0, sector(2)));
      const end = disk.impair((operation) => (operation === 'sync' ? 'failed sync' : undefined));
      expect(outcomeOf(file.sync()).error).toBeDefined();
      end();
      if (firstByte(mounted, 'f') !== 2) continue;
      resultOf(file.sync());
      disk.crash('power cut');
      found.add(firstByte(mount(), 'f'));
    }
    expect([...found].toSorted()).toEqual([1, 2]);
  });

  test('is repaired by writing the data again before the next sync', () => {
    for (let seed = 0; seed < 30; seed++) {
      const { disk, mount } = newDisk(seed);
      const mounted = mount();
      const file = resultOf(mounted.open('f', 'create'));
      resultOf(mounted.syncDirectory());
      const end = disk.impair((operation) => (operation === 'writeDurably' ? 'failed sync' : undefined));
      expect(outcomeOf(file.writeDurably(0, sector(1))).error).toBeDefined();
      end();
      resultOf(file.writeDurably(0, sector(1)));
      disk.crash('power cut');
      expect(firstByte(mount(), 'f')).toBe(1);
    }
  });
});

describe('corruption', () => {
  const written = (seed: number, syncs: number) => {
    const { disk, mount } = newDisk(seed);
    const mounted = mount();
    const file = resultOf(mounted.open('f', 'create'));
    resultOf(mounted.syncDirectory());
    for (let i = 0; i < syncs; i++) resultOf(file.writeDurably(i * SECTOR_BYTES, sector(i + 1)));
    disk.crash('power cut');
    const read = () => {
      const again = resultOf(mount().open('f', 'existing'));
      return [...resultOf(again.read(0, again.size))];
    };
    return { disk, mount, read };
  };

  test.each(['bit rot', 'lost write', 'misdirected write'] as const)('by %s changes one sector, and can be undone', (how: Damage) => {
    const hit = new Set<number>();
    for (let seed = 0; seed < 60; seed++) {
      const { disk, read } = written(seed, 5);
      const sound = read();
      const undo = disk.damage(how, new SeededRandom(seed));
      if (undo === undefined) continue;
      expect(disk.atFault).toBe(true);
      const damaged = read();
      const places = new Set(damaged.flatMap((byte, i) => (byte === sound[i] ? [] : [Math.floor(i / SECTOR_BYTES)])));
      expect(places.size).toBe(1);
      for (const place of places) hit.add(place);
      undo();
      // Comparing strings is much faster than `toEqual` on thousands of numbers.
      expect(read().join()).toBe(sound.join());
      expect(disk.atFault).toBe(false);
    }
    // The last two syncs are never corrupted, because a log may legitimately end there.
    expect([...hit].toSorted()).toEqual([0, 1, 2]);
    expect(written(1, 2).disk.damage(how, new SeededRandom(1))).toBeUndefined();
  });

  test('that overlaps can be undone in any order', () => {
    for (let seed = 0; seed < 20; seed++) {
      const { disk, read } = written(seed, 5);
      const sound = read();
      const undos = ['one', 'two', 'three', 'four'].map((label) => disk.damage('bit rot', new SeededRandom(seed).split(label)));
      // Three sectors can be damaged, each once.
      expect(undos[3]).toBeUndefined();
      for (const undo of new SeededRandom(seed).shuffle(undos)) undo?.();
      expect(read()).toEqual(sound);
    }
  });

  test('at the end of a file can be undone after any number of crashes', () => {
    for (let seed = 0; seed < 20; seed++) {
      const { disk, mount } = newDisk(seed);
      const mounted = mount();
      resultOf(resultOf(mounted.open('new', 'create')).writeDurably(0, Uint8Array.of(1, 2, 3)));
      resultOf(mounted.rename('new', 'f'));
      resultOf(mounted.syncDirectory());
      disk.crash('power cut');
      const undo = disk.damage('bit rot', new SeededRandom(seed));
      expect(undo).toBeDefined();
      disk.crash('power cut');
      disk.crash('power cut');
      undo?.();
      expect([...resultOf(resultOf(mount().open('f', 'existing')).read(0, 9))]).toEqual([1, 2, 3]);
    }
  });

  test('is not undone in sectors that have been overwritten since', () => {
    const { disk, mount, read } = written(1, 3);
    const undo = disk.damage('bit rot', new SeededRandom(1));
    resultOf(resultOf(mount().open('f', 'existing')).writeDurably(0, sector(9)));
    undo?.();
    expect(read().slice(0, SECTOR_BYTES)).toEqual([...sector(9)]);
  });
});
