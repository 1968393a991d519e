import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { colocated, group, MemoryNetwork, memoryTransport, multiPaxos, register, startNode } from '@synod/core';
import { fileStorage } from '@synod/storage-file';
import { levelStorage } from '@synod/storage-level';
import { expect, onTestFinished, test } from 'vitest';
import { called } from '../command.js';
import { counter } from '../nodes.js';

/** Returns the data directory of a stopped node that has executed three commands. */
const dataOfStoppedNode = async (storage: typeof fileStorage | typeof levelStorage): Promise<string> => {
  const directory = await mkdtemp(join(tmpdir(), 'synod-log-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const counters = group('counters', multiPaxos(), counter);
  const flags = group('flags', register<boolean>());
  const cluster = colocated(['a']);
  const node = await startNode(
    { self: 'a', name: 'shop', cluster },
    memoryTransport(new MemoryNetwork()),
    storage({ directory }),
    counters,
    flags,
  );
  for (const add of [1, 2, 3]) await node.of(counters).submit(add, { deadline: 120_000 });
  await node.stop();
  return directory;
};

test.each([
  ['files', fileStorage],
  ['LevelDB', levelStorage],
])('the data of a stopped node is read from its %s, and not modified', async (_, storage) => {
  const directory = await dataOfStoppedNode(storage);
  const before = await readdir(directory);
  const { exit, out, errors } = await called('log', directory);
  expect([exit, errors]).toEqual([0, '']);
  expect(out).toMatch(
    /^node a of cluster shop, generation [0-9a-f]{32}, in \S+: intact, \d+ records written\n\ngroup counters\n {2}(leader|acceptor): /,
  );
  expect(out).toMatch(/promised \d+\.a; chosen below slot \d+/);
  expect(out).toMatch(/counters +acceptor votes at \d+\.a for slot \d+ = batch 3 of session/);
  expect(await readdir(directory)).toEqual(before);
  const whole = JSON.parse((await called('log', directory, '--json', '--last', '1')).out);
  expect(whole).toMatchObject({ node: 'a', cluster: 'shop', events: [{ node: 'a', role: 'acceptor' }] });
});

test('damage is reported with its file and offset', async () => {
  const directory = await dataOfStoppedNode(fileStorage);
  const [segment] = (await readdir(directory)).filter((name) => name.startsWith('segment-')) as [string];
  const bytes = await readFile(join(directory, segment));
  bytes[200] = (bytes[200] as number) ^ 0xff;
  await writeFile(join(directory, segment), bytes);
  const { exit, errors } = await called('log', directory);
  expect([exit, errors]).toEqual([1, expect.stringMatching(new RegExp(`^synod: \\S+${segment} is damaged at byte \\d+: `))]);
  expect(await called('log', join(directory, 'missing'))).toMatchObject({
    exit: 2,
    errors: expect.stringContaining('there is no such folder'),
  });
});

test("a storage driver's directory is not reported as empty", async () => {
  const directory = await mkdtemp(join(tmpdir(), 'synod-log-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeFile(join(directory, 'node.db'), 'records');
  expect(await called('log', directory)).toMatchObject({ exit: 1, errors: expect.stringMatching(/Keep its files: .* a driver/) });
});
