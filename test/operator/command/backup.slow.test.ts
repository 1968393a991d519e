import fs, { createReadStream, readdirSync, readlinkSync, realpathSync } from 'node:fs';
import { appendFile, mkdir, readdir, readFile, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { backupCopy, group, initialMembers, multiPaxos, readData } from '@synod/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { deleteOld, writeChecked } from '../../../packages/operator/src/command/backup-file.js';
import { run } from '../../../packages/operator/src/command/run-cli.js';
import { directory } from '../../support/machine.js';
import { called } from '../command.js';
import { counter, threeNodes } from '../nodes.js';
import { truncatingServer } from '../truncating-server.js';

test('a backup contains the acknowledged commands, and appears only when it is complete', async () => {
  const { at, node, counters } = await threeNodes();
  await node('a').of(counters).submit(41);
  const file = join(await directory(), 'shop.backup');
  const { exit, out } = await called('backup', file, '--at', at());
  expect([exit, out]).toEqual([0, expect.stringMatching(/shop\.backup contains cluster \S+, as read from node [abc]: \d+ bytes\n$/)]);
  const copy = backupCopy('shop.backup', () => createReadStream(file));
  expect((await readData(copy, counters)).queryOf(counters)(undefined as never)).toBe(42);
});

test('groups may be named, and an unknown group is refused', async () => {
  const { at } = await threeNodes();
  const file = join(await directory(), 'x');
  expect((await called('backup', file, '--group', 'counters', '--at', at())).exit).toBe(0);
  const { exit, errors } = await called('backup', file, '--group', 'orders', '--at', at());
  expect([exit, errors]).toEqual([2, expect.stringContaining('there is no group "orders"')]);
});

test('a backup has the groups that only other nodes run, and fails while none of these responds', async () => {
  const placed = {
    a: group('of-a', multiPaxos(), counter, initialMembers(['a'])),
    b: group('of-b', multiPaxos(), counter, initialMembers(['b'])),
  };
  const { at, node, counters } = await threeNodes({}, { besides: (self) => (self === 'a' || self === 'b' ? [placed[self]] : []) });
  for (const self of ['a', 'b'] as const) await node(self).of(placed[self]).submit(7);
  const file = join(await directory(), 'shop.backup');
  expect((await called('backup', file, '--at', at('c'))).out).toMatch(/as read from nodes c, [ab] and [ab]/);
  const data = await readData(
    backupCopy(file, () => createReadStream(file)),
    counters,
    placed.a,
    placed.b,
  );
  expect([counters, placed.a, placed.b].map((each) => data.queryOf(each)(undefined as never))).toEqual([1, 7, 7]);
  await node('b').stop();
  expect(await called('backup', file, '--at', at('c'))).toMatchObject({
    exit: 1,
    errors: expect.stringContaining('no responding node runs group of-b'),
  });
});

test('a file is replaced only by a backup that supersedes it', async () => {
  const [earlier, { at, node, counters }] = await Promise.all([threeNodes(), threeNodes()]);
  const file = join(await directory(), 'shop.backup');
  for (const [bytes, reason] of [
    [await buffer(earlier.node('a').backup()), 'it may be from another cluster of the same name'],
    [Buffer.from('a file of the operator'), 'it is not a backup'],
  ] as const) {
    await writeFile(file, bytes);
    expect(await called('backup', file, '--at', at())).toMatchObject({ exit: 1, errors: expect.stringContaining(`because ${reason}`) });
    expect(await readFile(file)).toEqual(bytes);
  }
  await writeFile(file, node('a').backup());
  await node('a').of(counters).submit(2);
  expect((await called('backup', file, '--at', at())).exit).toBe(0);
  expect((await called('backup', '/dev/null', '--at', at())).exit).toBe(2);
});

test('"-" writes only the backup to standard output, and fails if the reader goes away', async () => {
  const { at, counters } = await threeNodes();
  const print = vi.fn();
  const backUp = (output: PassThrough) => run(['backup', '-', '--at', at()], {}, { print, printError: () => {}, output: () => output });
  const output = new PassThrough();
  const bytes = buffer(output);
  expect(await backUp(output)).toBe(0);
  output.end();
  expect(
    (
      await readData(
        backupCopy('the output', () => bytes),
        counters,
      )
    ).queryOf(counters)(undefined as never),
  ).toBe(1);
  expect(print).not.toHaveBeenCalled();
  expect(await backUp(new PassThrough().destroy())).toBe(1);
  expect(await backUp(Object.assign(new PassThrough(), { isTTY: true }))).toBe(2);
});

test('--keep deletes all but the newest backups in a folder, and no other file', async () => {
  const { at } = await threeNodes();
  const where = await directory();
  const cluster = JSON.parse((await called('status', '--json', '--at', at())).out).nodes[0].status.cluster;
  const old = ['2025-01-01T00-00-00Z', '2025-01-02T00-00-00Z'].map((time) => `${cluster}-${time}.backup`);
  for (const name of [...old, 'notes.txt']) await writeFile(join(where, name), '');
  const { file, deleted } = JSON.parse((await called('backup', where, '--keep', '2', '--json', '--at', at())).out);
  expect(deleted).toEqual([old[0]]);
  expect((await readdir(where)).sort()).toEqual([old[1], file.slice(where.length + 1), 'notes.txt'].sort());
});

test('--keep deletes only the backups that the new one supersedes', async () => {
  const other = group('other', multiPaxos(), counter);
  const [earlier, { at, node, counters }] = await Promise.all([threeNodes(), threeNodes({}, { besides: () => [other] })]);
  const where = await directory();
  const names = [1, 2, 3, 4].map((day) => `synod-2025-01-0${day}T00-00-00Z.backup`) as [string, string, string, string];
  await writeFile(join(where, names[0]), earlier.node('a').backup());
  await writeFile(join(where, names[1]), node('a').backup());
  for (const name of names.slice(2)) await writeFile(join(where, name), node('a').backup(counters));
  await appendFile(join(where, names[2]), 'damage');
  await node('a').of(counters).submit(2);
  const { deleted, kept } = JSON.parse((await called('backup', where, '--keep', '1', '--group', 'counters', '--json', '--at', at())).out);
  expect(deleted).toEqual([names[3]]);
  expect(kept).toEqual([
    { name: names[0], reason: 'it may be from another cluster of the same name' },
    { name: names[1], reason: 'it has data of group other that the new backup lacks' },
    { name: names[2], reason: 'it cannot be read (BACKUP_DAMAGED)' },
  ]);
  expect(await readdir(where)).toHaveLength(4);
});

test('older backups are deleted once the name of the new one is durable, and not before', async () => {
  const { at } = await threeNodes();
  const where = await directory();
  const { cluster } = JSON.parse((await called('status', '--json', '--at', at())).out).nodes[0].status;
  const old = `${cluster}-2025-01-01T00-00-00Z.backup`;
  await writeFile(join(where, old), '');
  const there: (readonly string[])[] = [];
  const fsync = (fd: number, done: (error: unknown) => void): void => {
    if (readlinkSync(`/proc/self/fd/${fd}`) !== realpathSync(where)) return done(null);
    there.push(readdirSync(where));
    done(there.length === 1 ? Object.assign(new Error('EIO: i/o error'), { code: 'EIO' }) : null);
  };
  const sync = vi.spyOn(fs, 'fsync').mockImplementation(fsync as never);
  onTestFinished(() => sync.mockRestore());
  const backUp = () => called('backup', where, '--keep', '1', '--at', at());
  expect(await backUp()).toMatchObject({ exit: 1, errors: expect.stringContaining('its folder could not be synced (EIO') });
  expect(await readdir(where)).toContain(old);
  expect((await backUp()).exit).toBe(0);
  expect(there.map((names) => names.includes(old))).toEqual([true, true]);
  expect(await readdir(where)).toHaveLength(1);
});

test('a new backup is kept although older ones have future timestamps, and the leftovers of a killed process are deleted', async () => {
  const where = await directory();
  const [past, future, wrong] = ['2025-01-01', '2099-01-01', '2099-01-02'].map((day) => `shop-${day}T00-00-00Z.backup`) as [
    string,
    string,
    string,
  ];
  for (const name of [past, future, wrong, 'shop-2-2025-01-01T00-00-00Z.backup', 'shop']) await writeFile(join(where, name), '');
  const newest = join(where, 'shop-2026-01-01T00-00-00Z.backup');
  await writeFile(newest, '');
  expect(await deleteOld(newest, 'shop', 2)).toEqual([past, future]);
  const [left, fresh] = [`${past}.01234567.part`, `${past}.89abcdef.part`];
  for (const name of [left, fresh]) await writeFile(join(where, name), '');
  await utimes(join(where, left), 0, 0);
  await expect(writeChecked(newest, Readable.from([Buffer.from('x')]), () => {})).rejects.toThrow('no backup was made');
  expect((await readdir(where)).filter((name) => name.endsWith('.part'))).toEqual([fresh]);
});

test('a backup succeeds although the leftovers of a killed process cannot be deleted', async () => {
  const where = await directory();
  const left = join(where, 'last.01234567.part');
  await mkdir(left);
  await utimes(left, 0, 0);
  const { at } = await threeNodes();
  expect((await called('backup', join(where, 'last'), '--at', at())).exit).toBe(0);
});

test('two backups into one file at the same time do not mix', async () => {
  const { at, node, counters } = await threeNodes();
  await node('a').of(counters).submit(41);
  const file = join(await directory(), 'shop.backup');
  const both = await Promise.all([called('backup', file, '--at', at()), called('backup', file, '--at', at())]);
  expect(both.map(({ exit }) => exit)).toEqual([0, 0]);
  expect(
    (
      await readData(
        backupCopy(file, () => createReadStream(file)),
        counters,
      )
    ).queryOf(counters)(undefined as never),
  ).toBe(42);
});

test('a backup that cannot be made leaves nothing behind, and reports why', async () => {
  const { at, url } = await threeNodes({ token: 'the-right-one' });
  const where = await directory();
  expect((await fetch(`${url('a')}/backup`)).status).toBe(401);
  const call = (path: string, from = at('a')) => called('backup', path, '--at', from, '--token', 'the-right-one');
  expect((await call(join(where, 'missing', 'x'))).errors).toBe(
    `synod: no backup was made: there is no folder ${join(where, 'missing')}\n`,
  );
  await writeFile(join(where, 'last'), 'the last one');
  expect((await call(join(where, 'last'), await truncatingServer())).errors).toBe(
    'synod: no backup was made: the node closed the connection; try again, or use another node\n',
  );
  expect([await readdir(where), await readFile(join(where, 'last'), 'utf8')]).toEqual([['last'], 'the last one']);
  const restored = await called('restore', 'x', '--to', 'data/a');
  expect([restored.exit, restored.errors]).toEqual([2, expect.stringMatching(/^synod: nothing was restored/)]);
  expect(restored.out).toContain('--restore shop.backup');
});

test('synod recover prints its steps and succeeds, unless it is given something to restore', async () => {
  expect(await called('recover')).toMatchObject({ exit: 0, errors: '', out: expect.stringContaining('--restore shop.backup old/c') });
  expect((await called('recover')).out).toContain("oldStorage.copy('node c')");
  const json = await called('recover', '--json');
  expect([json.exit, JSON.parse(json.out)]).toEqual([0, { steps: expect.stringContaining('restoreNode') }]);
  expect(await called('recover', 'old/c')).toMatchObject({ exit: 2, errors: expect.stringMatching(/^synod: nothing was restored/) });
});
