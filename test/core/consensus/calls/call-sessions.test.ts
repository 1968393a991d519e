import type { CallOutcome } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { CallSessions } from '../../../../packages/core/src/consensus/calls/call-sessions.js';
import { ByteReader } from '../../../../packages/core/src/encoding/byte-reader-writer.js';

const MAX_SESSIONS = 10_000;

const batchOf = (incarnation: number, number: number, floor = 0, since = 0) => ({
  incarnation,
  number,
  floor,
  since,
  time: 0,
  payloads: [],
});
const outcomesOf = (byte: number): readonly CallOutcome[] => [{ outcome: 'done', value: Uint8Array.of(byte) }];
const neverRuns = (): never => expect.unreachable('the batch was executed');

/** Returns a table at its capacity, in which session `n` was last used in slot `n`. */
const fullTable = (): CallSessions => {
  const sessions = new CallSessions();
  for (let incarnation = 0; incarnation < MAX_SESSIONS; incarnation++)
    sessions.run(batchOf(incarnation, 1), incarnation, () => outcomesOf(1));
  return sessions;
};

test('a batch is executed once, until the floor passes it and it becomes stale', () => {
  const sessions = new CallSessions();
  for (const number of [1, 2]) sessions.run(batchOf(7, number), number, () => outcomesOf(number));
  sessions.run(batchOf(7, 3, 2), 3, () => outcomesOf(3));
  // This late duplicate carries an old floor.
  expect([sessions.run(batchOf(7, 2), 4, neverRuns), sessions.run(batchOf(7, 1), 5, neverRuns)]).toEqual([outcomesOf(2), []]);
  expect([1, 2].map((number) => sessions.isStale(batchOf(7, number)))).toEqual([true, false]);
  expect([1, 2, 4].map((number) => sessions.answerTo(batchOf(7, number)))).toEqual([undefined, outcomesOf(2), undefined]);
});

test('the least recently used session is evicted, after which only batches that may belong to it are lost, also after a restart', () => {
  const sessions = fullTable();
  sessions.run(batchOf(0, 1), MAX_SESSIONS, neverRuns);
  sessions.run(batchOf(MAX_SESSIONS, 1), MAX_SESSIONS + 1, () => outcomesOf(1));
  const restored = new CallSessions();
  restored.read(new ByteReader(sessions.freeze()()));
  for (const table of [sessions, restored]) {
    const batches = [batchOf(0, 1), batchOf(2, 1), batchOf(2, 2), batchOf(1, 1, 0, 1), batchOf(1, 1, 0, 2)];
    expect(batches.map((batch) => table.answerTo(batch)?.[0]?.outcome)).toEqual(['done', 'done', undefined, 'lost', undefined]);
    expect(table.run(batchOf(1, 1), MAX_SESSIONS + 2, neverRuns)).toMatchObject([{ outcome: 'lost' }]);
  }
});

test('undoing batches restores the table exactly, including an evicted session', () => {
  const sessions = fullTable();
  const before = sessions.freeze();
  const undos = [batchOf(5, 2, 2), batchOf(MAX_SESSIONS, 1)].map((batch, i) => {
    const undo = sessions.undo(batch);
    sessions.run(batch, MAX_SESSIONS + i, () => outcomesOf(2));
    return undo;
  });
  for (const undo of undos.reverse()) undo();
  sessions.order();
  expect(Buffer.compare(sessions.freeze()(), before())).toBe(0);
});
