import type { Recovered } from '@synod/core/storage';
import { type Attempt, DiskSpaceBudget, Lifecycle, sequence, wait } from '@synod/storage-file/internal';
import { EMPTY, NEVER, of, VirtualTimeScheduler } from 'rxjs';
import { expect, test } from 'vitest';
import { MemoryDisk } from '../memory-disk.js';
import { checkpointOf, contents, failure, follow, IDENTITY, now, pieces, record, SEGMENT_BYTES, segment, storageOn } from '../support.js';

/** The interval at which a storage polls the free space. */
const POLL_MS = 1_000;

/** A disk that refuses new files while it is full. Existing files can still be overwritten. */
const disk = (): MemoryDisk & { full: boolean } => {
  const made = Object.assign(new MemoryDisk(), { full: false });
  made.fails = (operation) => made.full && /\.tmp$/.test(operation) && /^(open|write|writeDurably) /.test(operation) && 'ENOSPC';
  return made;
};

/** Returns a record that fills more than a third of a segment. */
const large = (name: string): string => name.repeat(400);

test('on a full disk, appends fill the preallocated segment, then wait for space, and nothing is lost', () => {
  const full = disk();
  const { storage, open, append, scheduler, warnings } = storageOn(full);
  open();
  append(large('a'));
  full.full = true;
  // These fit into the segments that were allocated earlier.
  append(large('b'));
  append(large('c'));
  append(large('d'));
  const waiting = follow(storage.append([record(large('e'))]));
  const checkpoint = follow(storage.checkpoint('counters/learner', 1, pieces('the state')));
  scheduler.maxFrames = 10 * POLL_MS;
  scheduler.flush();
  expect([waiting.state, checkpoint.state]).toEqual(['running', 'running']);
  full.full = false;
  scheduler.maxFrames = 12 * POLL_MS;
  scheduler.flush();
  expect([waiting.state, checkpoint.state]).toEqual(['done', 'done']);
  now(storage.close());
  expect(warnings).toEqual([]);
  const found = storageOn(full).open();
  expect(contents(found).map((content) => content[0])).toEqual(['a', 'b', 'c', 'd', 'e']);
  expect(checkpointOf(found, 'counters/learner')).toEqual(['the state']);
});

test('a segment that does not fit is removed, to leave the space to checkpoints', () => {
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

test('a checkpoint that exceeds a quota is removed, to leave the space to the log', () => {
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

test.each(['a disk', 'a quota'])('when %s is full, that is logged once, and so is the recovery', (what) => {
  const logged: string[] = [];
  const log = (message: string): void => void logged.push(message);
  const full = disk();
  const space = () => of({ free: (full.full ? 1 : 100) * SEGMENT_BYTES, total: 100 * SEGMENT_BYTES });
  if (what === 'a disk') Object.assign(full, { space });
  const { open, append, scheduler } = storageOn(full, { logger: { debug: log, info: log, warn: () => {}, error: log } });
  open();
  full.full = true;
  for (const name of ['a', 'b', 'c']) append(large(name));
  // The manifest is written just before each poll of the free space.
  for (let seconds = 1; seconds < 6; seconds++) scheduler.schedule(() => append('small'), seconds * POLL_MS - 150);
  scheduler.schedule(() => Object.assign(full, { full: false }), 6 * POLL_MS + 1);
  scheduler.flush();
  expect(logged).toEqual([expect.stringContaining('the disk of ./data/a is full'), './data/a has free space again: writes resume']);
});

test.each(['EMFILE', 'ENFILE'])('a process that is out of file descriptors (%s) preallocates its next segment later', (code) => {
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

test('a storage that waits for space resumes promptly, even if the clock is set back', () => {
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
  scheduler.maxFrames = 3 * POLL_MS;
  scheduler.flush();
  expect([waiting.state, storage.freeBytes()]).toEqual(['done', Number.POSITIVE_INFINITY]);
});

test('a storage that waits for space can be closed', () => {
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

test('a first start on a full disk fails with NO_SPACE', () => {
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
])('one early warning is logged if %i MiB of %i MiB are free', (free, total, text) => {
  const roomy = Object.assign(new MemoryDisk(), { space: () => of({ free: free << 20, total: total << 20 }) });
  const { open, append, warnings } = storageOn(roomy, { segmentBytes: 1 << 20 });
  open();
  for (let i = 0; i < 3; i++) append('x'.repeat(1 << 20));
  expect(warnings).toMatchObject([{ message: expect.stringContaining(`./data/a ${text}`) }]);
});

test('no warning is logged while 64 segments are free, even if that is less than a tenth of the disk', () => {
  const large = Object.assign(new MemoryDisk(), { space: () => of({ free: 65 << 20, total: 1000 << 20 }) });
  const { open, warnings } = storageOn(large, { segmentBytes: 1 << 20 });
  open();
  expect(warnings).toEqual([]);
});

/** Returns `freeBytes` after `ms` of virtual time. */
const freeAfter = (ms: number, { storage, scheduler }: Pick<ReturnType<typeof storageOn>, 'storage' | 'scheduler'>): number => {
  scheduler.maxFrames = scheduler.now() + ms;
  scheduler.schedule(() => {}, ms);
  scheduler.flush();
  // The first call starts a poll.
  storage.freeBytes();
  return storage.freeBytes();
};

test('freeBytes excludes a reserve of two segments, and polls the disk at steps once a second', () => {
  let [free, polls] = [9000, 0];
  const space = () => {
    polls++;
    return of({ free, total: 100_000 });
  };
  const made = storageOn(Object.assign(new MemoryDisk(), { space }));
  made.open();
  expect(freeAfter(POLL_MS, made)).toBe(9000 - 2 * SEGMENT_BYTES);
  free = 5000;
  const before = polls;
  expect([freeAfter(1, made), freeAfter(1, made), polls]).toEqual([9000 - 2 * SEGMENT_BYTES, 9000 - 2 * SEGMENT_BYTES, before]);
  expect(freeAfter(POLL_MS, made)).toBe(5000 - 2 * SEGMENT_BYTES);
});

test('the free space is not polled again while a poll is pending', () => {
  let polls = 0;
  const space = () => {
    polls++;
    return NEVER;
  };
  const hangs = storageOn(Object.assign(new MemoryDisk(), { space }));
  hangs.open();
  const before = polls;
  for (let second = 0; second < 3; second++) freeAfter(POLL_MS, hangs);
  expect(polls).toBe(before + 1);
});

test('freeBytes is less than a segment while a quota prevents preallocation', () => {
  const full = disk();
  const made = storageOn(full);
  made.open();
  expect(freeAfter(0, made)).toBe(Number.POSITIVE_INFINITY);
  full.full = true;
  for (const name of ['a', 'b', 'c']) made.append(large(name));
  expect(freeAfter(0, made)).toBeLessThan(SEGMENT_BYTES);
  expect(freeAfter(10 * POLL_MS, made)).toBeLessThan(SEGMENT_BYTES);
  full.full = false;
  expect(freeAfter(3 * POLL_MS, made)).toBe(Number.POSITIVE_INFINITY);
});

test('a segment is preallocated only if there is space for two', () => {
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
/** Returns a state in chunks of 10 kB. */
const state = (bytes: number): readonly Uint8Array[] => Array.from({ length: bytes / (10 * KB) }, () => new Uint8Array(10 * KB));

/** Returns a storage on a disk of `capacity` bytes, with one role and checkpoint for each of `sizes`. */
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
  scheduler.maxFrames = scheduler.now() + 10 * POLL_MS;
  scheduler.flush();
};
const drafts = (small: MemoryDisk): string[] =>
  [...small.names.keys()].filter((name) => name.startsWith('checkpoint') && name.endsWith('.tmp'));

test('a checkpoint waits until it fits beside its predecessor, and the log may use the space meanwhile', () => {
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

test('a checkpoint that turns out not to fit is removed before it fills the disk, and is retried later', () => {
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
  made.append('another');
  made.capacity = 600 * KB;
  let10SecondsPass(made);
  expect(waiting.state).toBe('done');
});

test('close does not wait for the backoff of a slow checkpoint that did not fit', () => {
  const made = smallDisk(300 * KB);
  const slow = {
    *[Symbol.iterator]() {
      for (const piece of state(400 * KB)) {
        made.scheduler.frame += POLL_MS / 10;
        yield piece;
      }
    },
  };
  expect(follow(made.storage.checkpoint('new', 1, slow)).state).toBe('running');
  const closed = follow(made.storage.close());
  let10SecondsPass(made);
  expect(closed).toEqual({ state: 'done' });
});

test('a checkpoint that did not fit is retried within 10 minutes, even if the process stalled for an hour during it', () => {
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

test('checkpoints that fit only one at a time are written sequentially, whether or not their sizes are known', () => {
  const known = smallDisk(1300 * KB, 250 * KB, 250 * KB, 250 * KB);
  const fresh = smallDisk(1000 * KB);
  for (const made of [known, fresh]) {
    made.small.hold();
    const all = [0, 1, 2].map((index) => follow(made.storage.checkpoint(`role ${index}`, 1, state(250 * KB)[Symbol.iterator]())));
    for (let steps = 10_000; made.small.held > 0 && steps > 0; steps--) {
      made.small.release();
      expect(made.free()).toBeGreaterThan(0);
    }
    made.small.releaseAll();
    let10SecondsPass(made);
    expect(all.map((one) => one.state)).toEqual(['done', 'done', 'done']);
  }
});

test('a single-use checkpoint waits for another that has outgrown its known size, if they do not fit together', () => {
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

test('under a quota, first checkpoints are written sequentially, so that only the last one waits for space', () => {
  const made = smallDisk(650 * KB);
  Object.assign(made.small, { space: undefined });
  made.small.hold();
  const all = [0, 1, 2].map((index) => follow(made.storage.checkpoint(`role ${index}`, 1, state(250 * KB)[Symbol.iterator]())));
  while (made.small.held > 0) made.small.release();
  made.small.releaseAll();
  let10SecondsPass(made);
  expect(all.map((one) => one.state)).toEqual(['done', 'done', 'running']);
});

test('a single-use state is written completely, however long it waits for space', () => {
  const made = smallDisk(700 * KB, 400 * KB);
  const waiting = follow(made.storage.checkpoint('role 0', 1, state(400 * KB)[Symbol.iterator]()));
  expect(waiting.state).toBe('running');
  made.capacity = 1000 * KB;
  let10SecondsPass(made);
  expect(waiting.state).toBe('done');
  const found = storageOn(made.small.afterCrash(() => false)).open();
  expect([...(found.roles.get('role 0')?.checkpoint ?? [])]).toHaveLength(40);
});

test('successful appends do not log a recovery while a checkpoint still waits for space', () => {
  const logged: string[] = [];
  const log = (message: string): void => void logged.push(message);
  const scheduler = new VirtualTimeScheduler();
  const logger = { debug: log, info: log, warn: () => {}, error: log };
  const space = () => of({ free: 3 * SEGMENT_BYTES, total: 100 * SEGMENT_BYTES });
  const disk = Object.assign(new MemoryDisk(), { space });
  const room = new DiskSpaceBudget(disk, new Lifecycle('./data/a'), { segmentBytes: SEGMENT_BYTES, scheduler, logger, label: './data/a' });
  const write: Attempt['write'] = function* (pieces, take) {
    for (const piece of pieces) yield* take(piece.length, () => EMPTY);
  };
  follow(sequence(() => room.checkpoint('a', state(200 * KB), { write, giveUp: () => wait(EMPTY) })));
  for (let ms = 0; ms < 3 * POLL_MS; ms += 5) scheduler.schedule(() => now(room.waitForAppendSpace(1)), ms);
  scheduler.maxFrames = 3 * POLL_MS;
  scheduler.flush();
  expect(logged).toEqual([expect.stringContaining('has no space for the next checkpoint')]);
});

test('a small checkpoint may use the reserve, because it frees more than it uses', () => {
  const made = smallDisk(200 * KB, 50 * KB);
  made.capacity -= made.free() - 51 * KB;
  expect(made.checkpoint('role 0', 50 * KB).state).toBe('done');
});

test('a state that has shrunk is written, even if its previous size would not fit', () => {
  const made = smallDisk(700 * KB, 400 * KB);
  expect(made.checkpoint('role 0', 200 * KB).state).toBe('done');
});

test('a checkpoint that outgrows its predecessor does not increase freeBytes', () => {
  const made = smallDisk(700 * KB, 50 * KB);
  made.small.hold();
  made.checkpoint('role 0', 400 * KB);
  while (made.free() > 300 * KB) made.small.release();
  expect(freeAfter(POLL_MS, made)).toBe(made.free() - 2 * SEGMENT_BYTES);
});

test('freeBytes excludes the space for the next checkpoint, which log truncation needs', () => {
  const made = smallDisk(1100 * KB, 400 * KB, 100 * KB);
  expect(made.free()).toBeGreaterThan(580 * KB);
  expect(freeAfter(POLL_MS, made)).toBeLessThan(200 * KB);
  made.capacity = 800 * KB;
  expect(freeAfter(POLL_MS, made)).toBe(0);
});

test.each([
  ['once', (state: Uint8Array[]) => state[Symbol.iterator]()],
  ['repeatedly', (state: Uint8Array[]) => state],
])('a transient ENOSPC at any operation loses nothing, with a state that can be iterated %s', (_, pulled) => {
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
