import type { Mutant } from './mutant.js';

/*
 * These guards have no mutant, because no simulated history violates an invariant without them:
 * - The lock, and the checks for another node's data or format: every simulated disk has one process and one owner. test/storage-file
 *   covers them.
 * - `removeTemporary`: these files are never read.
 * - Skipping records below a checkpoint: replaying them changes nothing.
 * - Filling a new segment with zeros: unwritten ranges read as zeros anyway. It saves time.
 * - Guards that matter only in a power cut between two specific disk operations: the directory entries left by a killed process, that of
 *   the identity file, the choice between two checkpoints, the order of deletions, and the rewrites during recovery. The crash-point tests
 *   in test/storage-file cut the power at every operation.
 * - Rows 6 to 8 of recovery, a missing segment, and a checkpoint beyond the end: a durability mark usually detects bit rot first (row 5),
 *   and no fault removes whole files. The recovery tests in test/storage-file cover every row.
 * - Row 2 of recovery: data that recovery has erased cannot continue the log. The recovery tests construct that case.
 * - Gaps: no role of Multi-Paxos keeps an old record at the front of the log for long.
 * - The checksum of a frame header: corruption there also breaks the chain of frames.
 * - Lifecycle: a node stops at the first storage error, and makes no further requests.
 */

const log = 'packages/storage-file/src/log/log-writer.ts';
const recovery = 'packages/storage-file/src/log/recovery.ts';
const reader = 'packages/storage-file/src/log/log-reader.ts';
const segment = 'packages/storage-file/src/log/segment.ts';
const dropper = 'packages/storage-file/src/log/segment-dropper.ts';
const checkpoints = 'packages/storage-file/src/log/checkpoint-store.ts';
const frame = 'packages/storage-file/src/log/frame.ts';
const checkpoint = 'packages/storage-file/src/log/checkpoint-file.ts';
const storage = 'packages/storage-file/src/log/file-storage.ts';

export const storageMutants: readonly Mutant[] = [
  {
    name: 'append-not-synced',
    file: log,
    find: 'active.file.writeDurably(offset, bytes)',
    replace: 'active.file.write(offset, bytes)',
    breaks: 'an append is acknowledged when it is synced',
  },
  {
    name: 'frame-says-that-it-is-durable',
    file: frame,
    find: 'setUint64(view, 16, start.sequence);',
    replace: 'setUint64(view, 16, start.sequence + 1);',
    breaks: 'a mark speaks only of frames that are durable',
  },
  {
    name: 'segment-name-not-synced',
    file: segment,
    find: 'yield* wait(disk.syncDirectory());',
    replace: '',
    breaks: 'a segment has its name, durably, before anything is appended to it',
  },
  {
    name: 'log-ends-before-its-last-frame',
    file: reader,
    find: 'this.end = frame.end;\n',
    replace: 'this.end = frame.start;\n',
    breaks: 'the log ends after its last frame (row 1)',
  },
  {
    name: 'durable-mark-ignored',
    file: recovery,
    find: 'if (mark > sequence) {',
    replace: 'if (false) {',
    breaks: 'damage to what was acknowledged is refused, not cut off (row 5)',
  },
  {
    name: 'frame-payload-not-checked',
    file: frame,
    find: 'end <= bytes.length && crc32(bytes, 0, start, end) === header.payload',
    replace: 'end <= bytes.length',
    breaks: 'a frame counts if its records are as they were written',
  },
  {
    name: 'checkpoint-not-checked',
    file: checkpoint,
    find: 'if (checksum !== viewOf(header).getUint32(4, true))\n        throw corruptionError(offset);',
    replace: '',
    breaks: 'a checkpoint counts if it is as it was written',
  },
  {
    name: 'segment-dropped-with-its-last-record',
    file: dropper,
    find: 'last < (this.#covers.get(role) ?? 0)',
    replace: 'last <= (this.#covers.get(role) ?? 0)',
    breaks: 'a segment is dropped when checkpoints replace every record in it',
  },
  {
    name: 'segment-dropped-for-one-role',
    file: dropper,
    find: '[...lastPositions].every((',
    replace: '[...lastPositions].some((',
    breaks: 'a segment is dropped when checkpoints replace the records of all roles in it',
  },
  {
    name: 'front-dropped-unsaid',
    file: dropper,
    find: `facts.from = next;`,
    replace: '',
    breaks: 'the new start of the log is recorded before segments are dropped, so that a crash leaves no hole',
  },
  {
    name: 'checkpoint-not-synced',
    file: checkpoints,
    find: 'lifecycle.check();\n            yield* sync();',
    replace: 'lifecycle.check();',
    breaks: 'a checkpoint is durable before it has its name',
  },
  {
    name: 'checkpoint-name-not-synced',
    file: checkpoints,
    find: 'yield* budget.take(() => disk.syncDirectory());',
    replace: '',
    breaks: 'a checkpoint has its name, durably, before the older one goes',
  },
  {
    name: 'checkpoint-number-used-again',
    file: checkpoints,
    find: 'const number = ++this.#lastNumber;',
    replace: 'const number = 1;',
    breaks: 'the numbers of checkpoints only grow',
  },
  {
    name: 'records-released-before-the-checkpoint',
    file: storage,
    find: 'yield* checkpoints.write({ role, covers }, state, log.manifest);',
    replace: 'log.releaseCoveredRecords(role, covers);\n                yield* checkpoints.write({ role, covers }, state, log.manifest);',
    breaks: 'records are dropped when the checkpoint that replaces them is durable',
  },
];
