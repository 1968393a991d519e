import { expect, onTestFinished, test, vi } from 'vitest';
import { MemoryLimitRecorder } from '../../../packages/redis-store/src/server/memory-limit-recorder.js';
import { databasesOf } from '../memory/databases-of.js';
import { backendOf, LocalClient, STATUS } from '../support/local-client.js';

/** Nodes that share one replica. */
const cluster = () => {
  const client = new LocalClient();
  const databases = databasesOf(client.replica);
  const state = { hasLeader: true, members: ['a', 'b'] };
  const backend = backendOf(client);
  const create = (node: string, bytes: number) =>
    new MemoryLimitRecorder(
      {
        ...backend,
        status: () => ({ ...STATUS, node, groups: { kv: { roles: [], ...(state.hasLeader && { leader: 'a' }) } } }),
        members: { ...backend.members, list: () => state.members.map((each) => ({ node: each, roles: ['learner'], answers: true })) },
      },
      { dataLimit: { totalBytes: bytes, heapBytes: bytes }, replica: () => databases },
    );
  const recorderOf = (node: string, bytes: number): (() => Promise<void>) => {
    const recorder = create(node, bytes);
    return () => {
      recorder.recordIfChanged();
      return new Promise((resolve) => setImmediate(resolve));
    };
  };
  const recorded = () => Object.fromEntries([...databases.memoryLimits.byNode].map(([node, { totalBytes }]) => [node, totalBytes]));
  return { client, state, create, recorderOf, recorded };
};

test('each member records its limit once, and again after it has changed', async () => {
  const { client, recorderOf, recorded } = cluster();
  const [a, b] = [recorderOf('a', 1), recorderOf('b', 2)];
  for (const check of [a, b, a, b, recorderOf('a', 3), b]) await check();
  expect([recorded(), client.sent.length]).toEqual([{ a: 3, b: 2 }, 3]);
});

test('the limit of a removed member is dropped', async () => {
  const { state, recorderOf, recorded } = cluster();
  const [a, b] = [recorderOf('a', 2), recorderOf('b', 1)];
  for (const check of [a, b]) await check();
  state.members = ['a'];
  for (const check of [a, b]) await check();
  expect(recorded()).toEqual({ a: 2 });
});

test('checks are frequent until the limit is recorded, then rare, and end when they are stopped', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const { state, create, recorded } = cluster();
  const recorder = create('a', 1);
  const check = vi.spyOn(recorder, 'recordIfChanged');
  const checksIn = async (ms: number): Promise<number> => {
    check.mockClear();
    await vi.advanceTimersByTimeAsync(ms);
    return check.mock.calls.length;
  };
  state.hasLeader = false;
  const stop = recorder.start();
  expect(await checksIn(1000)).toBe(4);
  state.hasLeader = true;
  await checksIn(1000);
  expect([recorded(), await checksIn(30_000)]).toEqual([{ a: 1 }, 10]);
  stop();
  expect(await checksIn(30_000)).toBe(0);
});

test('nothing is recorded while the group has no leader', async () => {
  const { client, state, recorderOf } = cluster();
  state.hasLeader = false;
  await recorderOf('a', 1)();
  expect(client.sent).toEqual([]);
});

test('a record is not repeated while it is in flight, but after it has failed', async () => {
  const { client, recorderOf, recorded } = cluster();
  const check = recorderOf('a', 1);
  client.before = () => Promise.reject(new Error('no leader'));
  await Promise.all([check(), check()]);
  client.before = () => {};
  await check();
  expect([recorded(), client.sent.length]).toEqual([{ a: 1 }, 2]);
});
