import { type ClientOf, colocated, replicated } from '@synod/core';
import { election } from '@synod/core/multi-paxos';
import { compareLatency, type LatencyComparison } from '@synod/core/simulation';
import { logStorage } from '@synod/storage-file/log';
import { expect, test } from 'vitest';

const ledBy = (node: string) =>
  replicated(
    { initial: { total: 0 }, commands: { add: (value) => ++value.total } },
    election(() => [node]),
  );

type Options = LatencyComparison<ClientOf<ReturnType<typeof ledBy>>, 'a'>;

const OPTIONS: Options = {
  cluster: colocated(['a', 'b', 'c']),
  roundTripMs: { a: { b: 20, c: 50 }, c: { b: 80 } },
  candidates: { a: ledBy('a') },
  write: (counter) => counter.add(),
  callers: [{ node: 'a', pauseMs: 50 }],
  warmUpMs: 0,
  durationMs: 1000,
};

test('measures each candidate under the same writes, by node', async () => {
  const callers = ['a', 'c'].map((node) => ({ node, perSecond: 10 }));
  const { a, b } = await compareLatency({ ...OPTIONS, candidates: { a: ledBy('a'), b: ledBy('b') }, callers });
  expect([a.byNode.a?.median, a.byNode.c?.median, b.byNode.a?.median, b.byNode.c?.median]).toEqual(
    [20, 50, 20, 80].map((ms) => expect.closeTo(ms, 0)),
  );
  expect([a.writes, a.leaderStatus?.leader, b.leaderStatus?.leader]).toEqual([b.writes, 'a', 'b']);
});

test.each<[string, Partial<Options>, number]>([
  ['an Observable', { write: (counter) => counter.submit$(['add']) }, 20],
  ['a client', { roundTripMs: 20, callers: [{ node: 'web', pauseMs: 50 }] }, 40],
  ['a disk', { storage: ({ disk }) => logStorage({ disk }), syncMs: 10, callers: [{ node: 'a', pauseMs: 100 }] }, 30],
  ['writes that take no time', { roundTripMs: 0, callers: [{ node: 'a', pauseMs: 0 }], durationMs: 10 }, 0],
])('measures %s', async (_, options, ms) => {
  const { a } = await compareLatency({ ...OPTIONS, ...options });
  expect(a.median).toBeCloseTo(ms, -0.5);
});

test('rejects with the error of a write', async () => {
  await expect(compareLatency({ ...OPTIONS, write: () => Promise.reject(new Error('sold out')) })).rejects.toThrow('sold out');
});

test.each<[object, string]>([
  [{ roundTripMs: { a: { b: 20, c: 50 } } }, 'roundTripMs between b and c is undefined'],
  [{ roundTripMs: -1 }, 'roundTripMs between a and b is -1'],
  [{ cluster: ['a'] }, 'cluster is not a topology'],
  [{ candidates: {} }, 'candidates must have'],
  [{ callers: [] }, 'callers is empty'],
  [{ callers: [{ node: 'a' }] }, 'either perSecond or pauseMs'],
  [{ callers: [{ node: 'a', perSecond: 0 }] }, 'perSecond is 0'],
  [{ callers: [{ node: 'a', perSecond: 1e-6 }] }, 'no write started'],
  [{ durationMs: Number.NaN }, 'durationMs is NaN'],
  [{ seed: '1' }, 'seed is "1"'],
  [{ seed: 1.5 }, 'seed is 1.5'],
  [{ seed: -1 }, 'seed is -1'],
  [{ syncMs: 1 }, 'without a storage'],
  [{ duration: 1 }, 'duration'],
  [{ write: () => {} }, 'neither a promise nor an Observable'],
])('refuses %j', async (options, message) => {
  await expect(compareLatency({ ...OPTIONS, ...options })).rejects.toMatchObject({
    code: 'BAD_OPTION',
    message: expect.stringContaining(message),
  });
});
