import type { Recovered } from '@synod/core/storage';
import { type Attempt, DiskSpaceBudget, sequence, wait } from '@synod/storage-file/log';
import { EMPTY, NEVER, of, VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';
import { MemoryDisk } from './memory-disk.js';
import { checkpointOf, contents, failure, follow, IDENTITY, now, pieces, record, SEGMENT_BYTES, segment, storageOn } from './support.js';

/** ms after which a storage looks again whether there is room. */
const AGAIN = 1_000;

/** A disk that takes nothing new while it is full; what it has may be written over. */
const disk = (): MemoryDisk & { full: boolean } => {
  const made = Object.assign(new MemoryDisk(), { full: false });
  made.fails = (operation) => made.full && /\.tmp$/.test(operation) && /^(open|write|writeDurably) /.test(operation) && 'ENOSPC';
  return made;
};

/** Takes a good third of a segment. */
const large = (name: string): string => name.repeat(400);

test('on a full disk what fits the last segment is taken, what does not waits for room, and nothing fails or is lost', () => {
  const full = disk();
  const { storage, open, append, scheduler, warnings } = storageOn(full);
  open();
  append(large('a'));
  full.full = true;
  // Into the segment that was prepared while there was room.
  append(large('b'));
  append(large('c'));
  append(large('d'));
  const waiting = follow(storage.append([record(large('e'))]));
  const checkpoint = follow(storage.checkpoint('counters/learner', 1, pieces('the state')));
  scheduler.maxFrames = 10 * AGAIN;
  scheduler.flush();
  expect([waiting.state, checkpoint.state]).toEqual(['running', 'running']);
  full.full = false;
  scheduler.maxFrames = 12 * AGAIN;
  scheduler.flush();
  expect([waiting.state, checkpoint.state]).toEqual(['done', 'done']);
  now(storage.close());
  expect(warnings).toEqual([]);
  const found = storageOn(full).open();
  expect(contents(found).map((content) => content[0])).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(checkpointOf(found, 'counters/learner')).toEqual(['the state']);
});

test('a segment that does not fit leaves the room that there is to checkpoints', () => {
  const full = disk();
  const { open, append, idle } = storageOn(full);
  full.fails = (operation) => operation === `writeDurably ${segment(2)}.tmp` && 'ENOSPC';
  open();
  append('a');
  expect([...full.names.keys()]).not.toContain(`${segment(2)}.tmp`);
  full.fails = () => false;
  idle();
  expect([...full.names.keys()]).toContain(segment(2));
});

test('a checkpoint that does not fit leaves the room that there is to the log, also where only a quota shows it', () => {
  const full = disk();
  const { storage, open, append, idle } = storageOn(full);
  open();
  append('a');
  full.fails = (operation) => operation.startsWith('write checkpoint') && 'ENOSPC';
  const waiting = follow(storage.checkpoint('counters/learner', 1, pieces('the state')));
  expect([waiting.state, drafts(full)]).toEqual(['running', []]);
  full.fails = () => false;
  idle();
  expect(waiting.state).toBe('done');
});

test.each(['a disk', 'a quota'])('that %s is full is told once, and that there is room again, whatever else is written', (what) => {
  const told: string[] = [];
  const tell = (message: string): void => void told.push(message);
  const full = disk();
  const space = () => of({ free: (full.full ? 1 : 100) * SEGMENT_BYTES, total: 100 * SEGMENT_BYTES });
  if (what === 'a disk') Object.assign(full, { space });
  const { open, append, scheduler } = storageOn(full, { logger: { debug: tell, info: tell, warn: () => {}, error: tell } });
  open();
  full.full = true;
  for (const name of ['a', 'b', 'c']) append(large(name));
  // Up to where they are acknowledged is noted just before the log looks for room again.
  for (let seconds = 1; seconds < 6; seconds++) scheduler.schedule(() => append('small'), seconds * AGAIN - 150);
  scheduler.schedule(() => Object.assign(full, { full: false }), 6 * AGAIN + 1);
  scheduler.flush();
  expect(told).toEqual([expect.stringContaining('the disk of ./data/a is full'), './data/a has free space again: writes resume']);
});

test.each(['EMFILE', 'ENFILE'])('a process with too many files open (%s) makes its next segment when it may open one again', (code) => {
  const crowded = disk();
  const { open, append, idle } = storageOn(crowded);
  open();
  crowded.fails = (operation) => operation.startsWith('open ') && code;
  for (const name of ['a', 'b', 'c']) append(large(name));
  expect([...crowded.names.keys()]).not.toContain(segment(3));
  crowded.fails = () => false;
  idle();
  expect([...crowded.names.keys()]).toContain(segment(3));
});

test('a storage that waits for room goes on as soon as there is some, though the clock is set back meanwhile', () => {
  const full = disk();
  const { storage, open, append, scheduler } = storageOn(full);
  open();
  append(large('a'));
  full.full = true;
  for (const name of ['b', 'c', 'd']) append(large(name));
  const waiting = follow(storage.append([record(large('e'))]));
  expect([waiting.state, storage.freeBytes()]).toEqual(['running', 0]);
  const { now: clock } = scheduler;
  scheduler.now = () => clock() - 3_600_000;
  full.full = false;
  scheduler.maxFrames = 3 * AGAIN;
  scheduler.flush();
  expect([waiting.state, storage.freeBytes()]).toEqual(['done', Number.POSITIVE_INFINITY]);
});

test('a storage that waits for room can be closed', () => {
  const full = disk();
  const { storage, open, append, idle } = storageOn(full);
  full.full = true;
  full.fails = (operation) => operation.includes(`${segment(2)}.tmp`) && 'ENOSPC';
  open();
  append('a');
  const closed = follow(storage.close());
  idle();
  expect(closed.state).toBe('done');
});

test('a node that starts for the first time on a full disk says so', () => {
  const full = disk();
  full.full = true;
  expect(failure(storageOn(full).storage.open(IDENTITY))).toMatchObject({
    name: 'StorageError',
    code: 'NO_SPACE',
    message: expect.stringContaining('Free up space, then start the node again'),
  });
});

test.each([
  [3, 100, 'is nearly full: 3 MiB of 100 MiB are free, and 10 MiB should be. Free up space'],
  [3, 3, 'is too small: 3 MiB of 3 MiB are free, and 4 MiB should be. Use a larger one'],
])('it is told once, while there is time to act, that %i MiB of %i are not enough', (free, total, text) => {
  const roomy = Object.assign(new MemoryDisk(), { space: () => of({ free: free << 20, total: total << 20 }) });
  const { open, append, warnings } = storageOn(roomy, { segmentBytes: 1 << 20 });
  open();
  for (let i = 0; i < 3; i++) append('x'.repeat(1 << 20));
  expect(warnings).toMatchObject([{ message: expect.stringContaining(`./data/a ${text}`) }]);
});

test('nothing is told while 64 segments are free, though that is less than a tenth of a large disk', () => {
  const large = Object.assign(new MemoryDisk(), { space: () => of({ free: 65 << 20, total: 1000 << 20 }) });
  const { open, warnings } = storageOn(large, { segmentBytes: 1 << 20 });
  open();
  expect(warnings).toEqual([]);
});

/** What it says is free when so much time has passed. */
const freeAfter = (ms: number, { storage, scheduler }: Pick<ReturnType<typeof storageOn>, 'storage' | 'scheduler'>): number => {
  scheduler.maxFrames = scheduler.now() + ms;
  scheduler.schedule(() => {}, ms);
  scheduler.flush();
  // The first question makes it look.
  storage.freeBytes();
  return storage.freeBytes();
};

test('it says how much is free beside two segments, and asks the disk for that once a second at most', () => {
  let [free, looks] = [9000, 0];
  const space = () => {
    looks++;
    return of({ free, total: 100_000 });
  };
  const made = storageOn(Object.assign(new MemoryDisk(), { space }));
  made.open();
  expect(freeAfter(AGAIN, made)).toBe(9000 - 2 * SEGMENT_BYTES);
  free = 5000;
  const before = looks;
  expect([freeAfter(1, made), freeAfter(1, made), looks]).toEqual([9000 - 2 * SEGMENT_BYTES, 9000 - 2 * SEGMENT_BYTES, before]);
  expect(freeAfter(AGAIN, made)).toBe(5000 - 2 * SEGMENT_BYTES);
});

test('a disk that has not answered yet how much is free is not asked again', () => {
  let looks = 0;
  const space = () => {
    looks++;
    return NEVER;
  };
  const hangs = storageOn(Object.assign(new MemoryDisk(), { space }));
  hangs.open();
  const before = looks;
  for (let second = 0; second < 3; second++) freeAfter(AGAIN, hangs);
  expect(looks).toBe(before + 1);
});

test('it says that less than a segment is free while a quota, which shows in no other way, keeps it from its next one', () => {
  const full = disk();
  const made = storageOn(full);
  made.open();
  expect(freeAfter(0, made)).toBe(Number.POSITIVE_INFINITY);
  full.full = true;
  for (const name of ['a', 'b', 'c']) made.append(large(name));
  expect(freeAfter(0, made)).toBeLessThan(SEGMENT_BYTES);
  expect(freeAfter(10 * AGAIN, made)).toBeLessThan(SEGMENT_BYTES);
  full.full = false;
  expect(freeAfter(3 * AGAIN, made)).toBe(Number.POSITIVE_INFINITY);
});

test('the log leaves to checkpoints what is less than two segments', () => {
  let free = 2 * SEGMENT_BYTES - 1;
  const small = Object.assign(new MemoryDisk(), { space: () => of({ free, total: 100_000 }) });
  const { open, append, idle } = storageOn(small);
  open();
  append('a');
  expect([...small.names.keys()]).not.toContain(segment(2));
  free++;
  idle();
  expect([...small.names.keys()]).toContain(segment(2));
});

const KB = 1000;
/** Pieces of 10 kB, each time anew. */
const state = (bytes: number): readonly Uint8Array[] => Array.from({ length: bytes / (10 * KB) }, () => new Uint8Array(10 * KB));

/** A disk of so many bytes, and a storage on it with a checkpoint of each size, of one role each. */
const smallDisk = (capacity: number, ...sizes: number[]) => {
  const small = new MemoryDisk();
  const free = (): number => made.capacity - [...small.names.keys()].reduce((sum, name) => sum + small.contents(name).length, 0);
  small.fails = (operation) => /^write.*\.tmp/.test(operation) && free() <= 0 && 'ENOSPC';
  const storage = storageOn(Object.assign(small, { space: () => of({ free: free(), total: made.capacity }) }));
  const made = {
    capacity,
    small,
    free,
    ...storage,
    checkpoint: (role: string, bytes: number) => follow(storage.storage.checkpoint(role, 1, state(bytes))),
  };
  made.open();
  made.append('a');
  for (const [index, size] of sizes.entries()) expect(made.checkpoint(`role ${index}`, size).state).toBe('done');
  return made;
};
const let10SecondsPass = ({ scheduler }: ReturnType<typeof storageOn>): void => {
  scheduler.maxFrames = scheduler.now() + 10 * AGAIN;
  scheduler.flush();
};
const drafts = (small: MemoryDisk): string[] =>
  [...small.names.keys()].filter((name) => name.startsWith('checkpoint') && name.endsWith('.tmp'));

test('a checkpoint that does not fit beside the one that it replaces is not begun, and the log has all room until it is', () => {
  const made = smallDisk(700 * KB, 400 * KB);
  const written = made.small.history.filter((operation) => operation.startsWith('write checkpoint')).length;
  const waiting = made.checkpoint('role 0', 400 * KB);
  expect(made.errors).toEqual([expect.stringContaining('has no space for the next checkpoint')]);
  for (let i = 0; i < 100; i++) made.append('x'.repeat(900));
  let10SecondsPass(made);
  expect([waiting.state, drafts(made.small)]).toEqual(['running', []]);
  expect(made.small.history.filter((operation) => operation.startsWith('write checkpoint')).length).toBe(written);
  made.capacity = 1000 * KB;
  let10SecondsPass(made);
  expect(waiting.state).toBe('done');
});

test('an unfinished checkpoint that turns out not to fit gives all its room back before it takes the last, and is written once there is more', () => {
  const made = smallDisk(300 * KB);
  const { fails } = made.small;
  let least = made.free();
  made.small.fails = (operation) => {
    least = Math.min(least, made.free());
    return fails(operation);
  };
  const waiting = made.checkpoint('new', 400 * KB);
  expect([waiting.state, drafts(made.small)]).toEqual(['running', []]);
  expect(least, 'half of the reserve is left to the log').toBeGreaterThanOrEqual(SEGMENT_BYTES);
  expect(made.free()).toBeGreaterThan(250 * KB);
  made.append('goes on');
  made.capacity = 600 * KB;
  let10SecondsPass(made);
  expect(waiting.state).toBe('done');
});

test('a storage can be closed soon although a checkpoint that took long and did not fit waits for ten times as long', () => {
  const made = smallDisk(300 * KB);
  const slow = {
    *[Symbol.iterator]() {
      for (const piece of state(400 * KB)) {
        made.scheduler.frame += AGAIN / 10;
        yield piece;
      }
    },
  };
  expect(follow(made.storage.checkpoint('new', 1, slow)).state).toBe('running');
  const closed = follow(made.storage.close());
  let10SecondsPass(made);
  expect(closed).toEqual({ state: 'done' });
});

test('a checkpoint that did not fit is written within 10 minutes, though the node slept for an hour in the midst of it', () => {
  const made = smallDisk(300 * KB);
  let hours = 1;
  const sleepy = {
    *[Symbol.iterator]() {
      made.scheduler.frame += 3_600_000 * hours;
      hours = 0;
      yield* state(400 * KB);
    },
  };
  const waiting = follow(made.storage.checkpoint('new', 1, sleepy));
  made.capacity = 1000 * KB;
  made.scheduler.maxFrames = made.scheduler.now() + 601_000;
  made.scheduler.flush();
  expect(waiting.state).toBe('done');
});

test('checkpoints that fit one after another are written so, whether or not their sizes are known', () => {
  const known = smallDisk(1300 * KB, 250 * KB, 250 * KB, 250 * KB);
  const fresh = smallDisk(1000 * KB);
  for (const made of [known, fresh]) {
    made.small.hold();
    const all = [0, 1, 2].map((index) => follow(made.storage.checkpoint(`role ${index}`, 1, state(250 * KB)[Symbol.iterator]())));
    for (let most = 10_000; made.small.held > 0 && most > 0; most--) {
      made.small.release();
      expect(made.free()).toBeGreaterThan(0);
    }
    made.small.releaseAll();
    let10SecondsPass(made);
    expect(all.map((one) => one.state)).toEqual(['done', 'done', 'done']);
  }
});

test('a checkpoint waits for one that takes more than was known, if both can be pulled only once and do not fit together', () => {
  const made = smallDisk(2000 * KB, 300 * KB, 320 * KB);
  made.capacity -= made.free() - 650 * KB;
  const once = (role: string, bytes: number) => follow(made.storage.checkpoint(role, 1, state(bytes)[Symbol.iterator]()));
  made.small.hold();
  const grown = once('role 0', 550 * KB);
  while (made.free() > 300 * KB) made.small.release();
  const other = once('role 1', 320 * KB);
  while (made.small.held > 0) made.small.release();
  made.small.releaseAll();
  let10SecondsPass(made);
  expect([grown.state, other.state]).toEqual(['done', 'done']);
});

test('where only a quota shows what fits, new checkpoints are written one after another, so that the last alone waits for room', () => {
  const made = smallDisk(650 * KB);
  Object.assign(made.small, { space: undefined });
  made.small.hold();
  const all = [0, 1, 2].map((index) => follow(made.storage.checkpoint(`role ${index}`, 1, state(250 * KB)[Symbol.iterator]())));
  while (made.small.held > 0) made.small.release();
  made.small.releaseAll();
  let10SecondsPass(made);
  expect(all.map((one) => one.state)).toEqual(['done', 'done', 'running']);
});

test('a state that can be pulled only once is written whole, however long it waits for room', () => {
  const made = smallDisk(700 * KB, 400 * KB);
  const waiting = follow(made.storage.checkpoint('role 0', 1, state(400 * KB)[Symbol.iterator]()));
  expect(waiting.state).toBe('running');
  made.capacity = 1000 * KB;
  let10SecondsPass(made);
  expect(waiting.state).toBe('done');
  const found = storageOn(made.small.afterCrash(() => false)).open();
  expect([...(found.roles.get('role 0')?.checkpoint ?? [])]).toHaveLength(40);
});

test('that appends find room is not told as news while a checkpoint waits for more', () => {
  const told: string[] = [];
  const tell = (message: string): void => void told.push(message);
  const scheduler = new VirtualTimeScheduler();
  const logger = { debug: tell, info: tell, warn: () => {}, error: tell };
  const space = () => of({ free: 3 * SEGMENT_BYTES, total: 100 * SEGMENT_BYTES });
  const disk = Object.assign(new MemoryDisk(), { space });
  const room = new DiskSpaceBudget(disk, { check: () => {} }, { segmentBytes: SEGMENT_BYTES, scheduler, logger, label: './data/a' });
  const write: Attempt['write'] = function* (pieces, take) {
    for (const piece of pieces) yield* take(piece.length, () => EMPTY);
  };
  follow(sequence(() => room.checkpoint('a', state(200 * KB), { write, giveUp: () => wait(EMPTY) })));
  for (let ms = 0; ms < 3 * AGAIN; ms += 5) scheduler.schedule(() => now(room.waitForAppendSpace(1)), ms);
  scheduler.maxFrames = 3 * AGAIN;
  scheduler.flush();
  expect(told).toEqual([expect.stringContaining('has no space for the next checkpoint')]);
});

test('a small checkpoint is written though it leaves less than the reserve: it gives back more than it takes', () => {
  const made = smallDisk(200 * KB, 50 * KB);
  made.capacity -= made.free() - 51 * KB;
  expect(made.checkpoint('role 0', 50 * KB).state).toBe('done');
});

test('a state that became small enough is written, though its last checkpoint would not fit again', () => {
  const made = smallDisk(700 * KB, 400 * KB);
  expect(made.checkpoint('role 0', 200 * KB).state).toBe('done');
});

test('a checkpoint that takes more than the last one does not add to what is said to be free', () => {
  const made = smallDisk(700 * KB, 50 * KB);
  made.small.hold();
  made.checkpoint('role 0', 400 * KB);
  while (made.free() > 300 * KB) made.small.release();
  expect(freeAfter(AGAIN, made)).toBe(made.free() - 2 * SEGMENT_BYTES);
});

test('room for the next checkpoint is not counted as free: without one the log cannot be truncated', () => {
  const made = smallDisk(1100 * KB, 400 * KB, 100 * KB);
  expect(made.free()).toBeGreaterThan(580 * KB);
  expect(freeAfter(AGAIN, made)).toBeLessThan(200 * KB);
  made.capacity = 800 * KB;
  expect(freeAfter(AGAIN, made)).toBe(0);
});

test.each([
  ['once', (state: Uint8Array[]) => state[Symbol.iterator]()],
  ['again and again', (state: Uint8Array[]) => state],
])('whatever finds no room for a moment, nothing fails or is lost: with a state that can be pulled %s', (_, pulled) => {
  const takesRoom = /^(open .*\.tmp|write|writeDurably|rename|remove|sync|syncDirectory)\b/;
  for (let fullAt = 1, left = 0; left <= 0; fullAt++) {
    const full = new MemoryDisk();
    const { storage, open, idle } = storageOn(full);
    open();
    left = fullAt;
    full.fails = (operation) => takesRoom.test(operation) && --left === 0 && 'ENOSPC';
    for (let i = 0; i < 6; i++) {
      const appended = follow(storage.append([record(large(String(i)), 'often'), record(String(i), i % 3 === 0 ? 'rare' : 'often')]));
      idle();
      const written = i % 2 === 0 ? appended : follow(storage.checkpoint('often', 2 * i, pulled(pieces(`below ${2 * i}`))));
      idle();
      expect([appended, written], `no room for ${full.history.at(-1)}`).toMatchObject([{ state: 'done' }, { state: 'done' }]);
    }
    now(storage.close());
    const crashed = full.afterCrash(() => false);
    crashed.put('CONTENTS.tmp', new Uint8Array(1));
    let refuses = fullAt;
    crashed.fails = (operation) => takesRoom.test(operation) && --refuses === 0 && 'ENOSPC';
    const again = storageOn(crashed);
    const opened = follow(again.storage.open(IDENTITY));
    again.idle();
    expect(opened.state, `no room at the start for ${crashed.history.at(-1)}`).toBe('done');
    const found = opened.value as Recovered;
    expect(checkpointOf(found, 'often')).toEqual(['below 10']);
    expect(contents(found, 'rare')).toEqual(['0', '3']);
  }
});
