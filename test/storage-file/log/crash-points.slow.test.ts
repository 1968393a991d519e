import type { Storage } from '@synod/core/storage';
import { expect, test } from 'vitest';
import { byTier, seeds } from '../../support/tier.js';
import { MemoryDisk, type Survives } from '../memory-disk.js';
import { Model } from '../model.js';
import { follow, IDENTITY, record, seededRandom, storageOn } from '../support.js';

/** Crashes a storage at each disk operation in turn, loses parts of the unsynced data, and crashes the recovery too. */

/** The steps of one run of a node. A step returns false if it did not complete. */
function* workload(storage: Storage, model: Model, idle: () => void, name: string): Generator<() => boolean> {
  const append =
    (...records: [role: string, content: string][]) =>
    () => {
      for (const [role, content] of records) model.appended.push({ role, content });
      const { state } = follow(storage.append(records.map(([role, content]) => record(content, role))));
      if (state === 'done') model.acknowledged = model.appended.length;
      return state === 'done';
    };
  const checkpoint = (role: string, covers: number) => () => {
    const content = `${name} ${role} below ${covers}`;
    const made = { covers, content, acknowledged: false };
    model.checkpoints.set(role, [...(model.checkpoints.get(role) ?? []), made]);
    const { state } = follow(storage.checkpoint(role, covers, [Buffer.from(content.slice(0, 5)), Buffer.from(content.slice(5))]));
    made.acknowledged = state === 'done';
    return state === 'done';
  };
  const letTimePass = () => {
    idle();
    return true;
  };
  yield append(['rare', `${name} rare`], ['small', `${name} first`]);
  yield append(['big', `${name} ${'x'.repeat(300)}`]);
  yield letTimePass;
  for (let i = 0; i < 4; i++) yield append(['small', `${name} small ${i}`], ['big', `${name} ${i} ${'y'.repeat(200)}`]);
  yield () => checkpoint('small', model.acknowledged)();
  yield append(['big', `${name} oversized ${'z'.repeat(1500)}`]);
  yield () => checkpoint('big', model.acknowledged - 1)();
  yield letTimePass;
  for (let i = 4; i < 8; i++) yield append(['small', `${name} small ${i}`], ['big', `${name} ${i} ${'w'.repeat(250)}`]);
  yield () => checkpoint('big', model.acknowledged)();
  yield () => checkpoint('small', model.acknowledged)();
  yield append(['small', `${name} last`]);
  yield () => checkpoint('rare', model.acknowledged)();
  yield append(['rare', `${name} again`]);
  yield () => follow(storage.close()).state === 'done';
}

/** Opens the disk, checks the recovered data, and runs until the disk crashes. Returns whether the run completed. */
const run = (disk: MemoryDisk, model: Model, name: string): boolean => {
  const { storage, idle } = storageOn(disk);
  const opened = follow(storage.open(IDENTITY));
  if (opened.error) throw opened.error;
  if (!opened.value) return false;
  model.check(opened.value);
  for (const step of workload(storage, model, idle, name)) if (!step() && disk.crashed) return false;
  return !disk.crashed;
};

const allFates: [string, (seed: number) => Survives][] = [
  ['no unsynced write survives', () => () => false],
  ['all unsynced writes survive', () => () => true],
  ...seeds(1, 3).map((round): [string, (seed: number) => Survives] => [
    `a random subset of unsynced writes survives (${round})`,
    (seed) => {
      const draw = seededRandom(seed * 31 + round);
      return () => draw() < 0.5;
    },
  ]),
];

/** The number of operations between two crash points. */
const EVERY = byTier(3, 1);

const operationsOf = (runs: number): number => {
  const disk = new MemoryDisk();
  const model = new Model();
  let current = disk;
  let operations = 0;
  for (let i = 0; i < runs; i++) {
    expect(run(current, model, `workload ${i}`)).toBe(true);
    operations = current.operations;
    current = current.afterCrash(() => false);
  }
  return operations;
};

test.each(allFates)('after a crash at any operation, recovery returns every acknowledged record and invents none: %s', (_, fate) => {
  const operations = operationsOf(1);
  expect(operations).toBeGreaterThan(100);
  for (let crashAt = 1; crashAt <= operations; crashAt += EVERY) {
    const model = new Model();
    const disk = new MemoryDisk();
    disk.crashAt = crashAt;
    try {
      expect(run(disk, model, 'first')).toBe(false);
      const second = disk.afterCrash(fate(crashAt));
      expect(run(second, model, 'second')).toBe(true);
      expect(
        run(
          second.afterCrash(() => false),
          model,
          'third',
        ),
      ).toBe(true);
    } catch (error) {
      throw new Error(`crash at operation ${crashAt}, ${disk.history.at(-1)}`, { cause: error });
    }
  }
});

test.each(allFates)('a crash at any operation of the recovery from a crash loses and invents nothing: %s', (_, fate) => {
  const operations = operationsOf(1);
  for (let crashAt = 5; crashAt <= operations; crashAt += 7 * EVERY) {
    for (let again = 1 + (crashAt % 3); again < 40; again += 3) {
      const model = new Model();
      const disk = new MemoryDisk();
      disk.crashAt = crashAt;
      run(disk, model, 'first');
      const second = disk.afterCrash(fate(crashAt));
      second.crashAt = again;
      try {
        run(second, model, 'second');
        expect(run(second.afterCrash(fate(again)), model, 'third')).toBe(true);
      } catch (error) {
        throw new Error(`crash at ${crashAt}, ${disk.history.at(-1)}, and again at ${again}, ${second.history.at(-1)}`, { cause: error });
      }
    }
  }
});

test.each(allFates)('after a process is killed at any operation, all its writes are recovered and made durable: %s', (_, fate) => {
  const operations = operationsOf(1);
  for (let crashAt = 1; crashAt <= operations; crashAt += EVERY) {
    for (const again of [12, 40]) {
      const model = new Model();
      const disk = new MemoryDisk();
      disk.crashAt = crashAt;
      run(disk, model, 'first');
      // Data recovered from the page cache must be synced before it is used, so the second run ends in a power cut.
      const second = disk.afterKill();
      second.crashAt = again + (crashAt % 11);
      try {
        run(second, model, 'second');
        expect(run(second.afterCrash(fate(crashAt)), model, 'third')).toBe(true);
      } catch (error) {
        throw new Error(`killed at operation ${crashAt}, ${disk.history.at(-1)}, and crashed at ${second.crashAt}`, { cause: error });
      }
    }
  }
});

test('a file-by-file copy of a running node is refused, or has every record that was acknowledged before the copy began', () => {
  const outcomes = { whole: 0, refused: 0 };
  for (const seed of seeds(100, 3_000)) {
    const draw = seededRandom(seed);
    const disk = new MemoryDisk();
    const model = new Model();
    const { storage, idle } = storageOn(disk);
    follow(storage.open(IDENTITY));
    const steps = [...workload(storage, model, idle, 'first')];
    const begin = Math.floor(draw() * steps.length);
    const copy = new MemoryDisk();
    let left: (() => void)[] | undefined;
    const required = new Model();
    for (const [at, step] of steps.entries()) {
      if (at === begin) {
        required.acknowledged = model.acknowledged;
        for (const [role, made] of model.checkpoints)
          required.checkpoints.set(
            role,
            made.map((one) => ({ ...one })),
          );
        left = copying(disk, copy, draw);
      }
      step();
      while (left?.length && draw() < 0.7) left.shift()?.();
    }
    for (const next of left ?? []) next();
    required.appended.push(...model.appended);
    for (const [role, made] of model.checkpoints) {
      const before = required.checkpoints.get(role) ?? [];
      required.checkpoints.set(role, [...before, ...made.slice(before.length).map((one) => ({ ...one, acknowledged: false }))]);
    }
    const found = follow(storageOn(copy).storage.open(IDENTITY));
    if (found.value) {
      outcomes.whole++;
      try {
        required.check(found.value);
      } catch (error) {
        throw new Error(`seed ${seed}, begun before step ${begin}`, { cause: error });
      }
    } else {
      outcomes.refused++;
      expect(found.error?.code, `seed ${seed}`).toMatch(/^DAMAGED_/);
    }
  }
  expect(outcomes.whole).toBeGreaterThan(5);
  expect(outcomes.refused).toBeGreaterThan(5);
});

/** Returns the steps of `cp -r`: it lists the names once, then copies each file from its start while the file may change. */
const copying = (from: MemoryDisk, to: MemoryDisk, draw: () => number): (() => void)[] => {
  const names = [...from.names.keys()].map((name) => ({ name, at: draw() })).sort((a, b) => a.at - b.at);
  return names.flatMap(({ name }) => {
    // An open file stays readable even if it is removed or replaced.
    let file: { readonly current: Uint8Array } | undefined;
    let front = new Uint8Array(0);
    return [
      () => {
        file = from.names.get(name);
        front = file?.current.slice(0, Math.floor(draw() * file.current.length)) ?? front;
      },
      () => {
        if (file === undefined) return;
        const whole = file.current.slice();
        whole.set(front);
        to.put(name, whole);
      },
    ];
  });
};
