import { expect, test } from 'vitest';
import { MemoryDisk } from '../memory-disk.js';
import { checkpointOf, contents, failure, follow, IDENTITY, now, pieces, record, storageOn } from '../support.js';

const file = (number: number): string => `checkpoint-${String(number).padStart(10, '0')}`;
const checkpointsIn = (disk: MemoryDisk): string[] => [...disk.names.keys()].filter((name) => name.startsWith('checkpoint')).sort();

/** Returns a storage with one segment per record, and one checkpoint for each of its roles. */
const withCheckpoints = () => {
  const disk = new MemoryDisk();
  const { storage, open } = storageOn(disk);
  open();
  for (const role of ['a', 'b', 'b', 'b']) now(storage.append([record('x'.repeat(800), role)]));
  for (const role of ['a', 'b']) now(storage.checkpoint(role, 0, pieces(`old ${role}`, 'tail')));
  return { disk, storage };
};

test.each([
  ['only the previous checkpoint', 'b', 1],
  ['the first segment', 'a', 1],
  ['segments in the middle', 'b', 3],
])('after a checkpoint has deleted %s, either copy of the manifest is enough for recovery', (_, role, covers) => {
  const { disk, storage } = withCheckpoints();
  now(storage.checkpoint(role, covers, pieces('new')));
  for (const offset of [0, disk.contents('CONTENTS').length / 2]) {
    const after = disk.afterCrash(() => true);
    after.contents('CONTENTS')[offset] = 0;
    expect(checkpointOf(storageOn(after).open(), role)).toEqual(['new']);
  }
});

test('after recovery has deleted an obsolete checkpoint, either copy of the manifest is enough for the next recovery', () => {
  for (let operations = 1, isComplete = false; !isComplete; operations++) {
    const { disk, storage } = withCheckpoints();
    disk.crashAt = disk.operations + operations;
    isComplete = follow(storage.checkpoint('b', 1, pieces('new'))).state === 'done';
    const restarted = disk.afterCrash(() => true);
    const expected = checkpointOf(storageOn(restarted).open(), 'b');
    expect(checkpointsIn(restarted)).toHaveLength(2);
    for (const offset of [0, restarted.contents('CONTENTS').length / 2]) {
      const after = restarted.afterCrash(() => true);
      after.contents('CONTENTS')[offset] = 0;
      expect(checkpointOf(storageOn(after).open(), 'b'), `crash at operation ${operations}`).toEqual(expected);
    }
  }
});

test('a complete checkpoint that the manifest does not list is ignored and deleted', () => {
  const { disk, storage } = withCheckpoints();
  disk.fails = (operation) => operation === 'writeDurably CONTENTS';
  failure(storage.checkpoint('b', 4, pieces('new')));
  const after = disk.afterCrash(() => true);
  const recovered = storageOn(after).open();
  expect([checkpointOf(recovered, 'b'), contents(recovered, 'b').length]).toEqual([['old b', 'tail'], 3]);
  expect(checkpointsIn(after)).toEqual([file(1), file(2)]);
});

test('after a restart, a checkpoint gets a new file and replaces only the previous one of its role', () => {
  const after = withCheckpoints().disk.afterCrash(() => true);
  const { storage, open } = storageOn(after);
  open();
  now(storage.checkpoint('a', 0, pieces('new')));
  expect(checkpointsIn(after)).toEqual([file(2), file(3)]);
});

test.each<[string, (disk: MemoryDisk) => void]>([
  ['the file of another checkpoint in its place', (disk) => disk.put(file(2), disk.contents(file(1)))],
  ['no file', (disk) => disk.delete(file(2))],
  ['no footer', (disk) => disk.put(file(2), disk.contents(file(2)).slice(0, -16))],
  [
    'no last chunk',
    (disk) =>
      disk.put(
        file(2),
        disk.contents(file(2)).filter((_, at, { length }) => at < length - 28 || at >= length - 16),
      ),
  ],
  ['a trailing byte', (disk) => disk.put(file(2), Uint8Array.of(...disk.contents(file(2)), 0))],
])('a listed checkpoint with %s is refused', (_, corrupt) => {
  const after = withCheckpoints().disk.afterCrash(() => true);
  corrupt(after);
  expect(failure(storageOn(after).storage.open(IDENTITY))).toMatchObject({
    code: 'DAMAGED_CHECKPOINT',
    message: expect.stringContaining(file(2)),
  });
});

test.each([
  [file(2), 'DAMAGED_CHECKPOINT'],
  ['IDENTITY', 'DAMAGED_IDENTITY'],
])('a flipped bit in any byte of %s is refused', (name, code) => {
  const { disk } = withCheckpoints();
  for (let at = 0; at < disk.contents(name).length; at++) {
    const after = disk.afterCrash(() => true);
    after.put(
      name,
      disk.contents(name).map((byte, i) => (i === at ? byte ^ 1 : byte)),
    );
    expect(failure(storageOn(after).storage.open(IDENTITY)).code, `byte ${at}`).toBe(code);
  }
});

test.each([
  ['a fast disk gets one chunk at a time', { writeMs: 0, chunkMs: 0, roles: ['a'] }, 1],
  ['a write has the chunks that were serialized for as long as the last write took', { writeMs: 4, chunkMs: 1, roles: ['a'] }, 4],
  ['a write has at most the chunks of 10 ms', { writeMs: 500, chunkMs: 2, roles: ['a'] }, 5],
  ['a second checkpoint does not make the writes smaller', { writeMs: 4, chunkMs: 1, roles: ['a', 'b'] }, 4],
  ['five concurrent checkpoints write one chunk at a time', { writeMs: 4, chunkMs: 1, roles: [...'abcde'] }, 1],
])('in a large checkpoint, %s', (_, { writeMs, chunkMs, roles }, chunksPerWrite) => {
  const disk = new MemoryDisk(1 << 16);
  const { storage, scheduler, open, idle } = storageOn(disk);
  open();
  // Checkpoints of unknown size would be written one at a time.
  for (const role of roles) now(storage.checkpoint(role, 0, pieces('old')));
  const chunks = Array.from({ length: 30 }, (_, i) => Buffer.alloc(100_000, 65 + i));
  let [pending, maxPending, hasEnded] = [0, 0, false];
  disk.fails = (operation) => {
    hasEnded ||= operation.startsWith('close checkpoint');
    if (hasEnded || !operation.startsWith('write checkpoint')) return false;
    [pending, maxPending] = [0, Math.max(pending, maxPending)];
    scheduler.frame += writeMs;
    return false;
  };
  const state = {
    *[Symbol.iterator]() {
      for (const chunk of chunks) {
        scheduler.frame += chunkMs;
        pending++;
        yield chunk;
      }
    },
  };
  for (const role of roles) follow(storage.checkpoint(role, 0, state));
  idle();
  expect(maxPending).toBe(chunksPerWrite);
  const recovered = storageOn(disk.afterCrash(() => false)).open();
  for (const role of roles) expect(checkpointOf(recovered, role)).toEqual(chunks.map(String));
});

test('recovery restores the size of the state, and no checkpoint file stays open', () => {
  const { disk, storage } = withCheckpoints();
  now(storage.close());
  const restarted = storageOn(disk);
  restarted.open();
  expect(restarted.storage.stateBytes()).toBe(disk.contents(file(1)).length + disk.contents(file(2)).length);
  const count = (operation: string): number => disk.history.filter((each) => each.startsWith(`${operation} checkpoint`)).length;
  expect(count('close')).toBe(count('open'));
});
