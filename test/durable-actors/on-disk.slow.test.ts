import { mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  backupCopy,
  colocated,
  logger,
  MemoryNetwork,
  memoryTransport,
  type RunningNode,
  restoreNode,
  silentLogger,
  startNode,
} from '@synod/core';
import { DurableActor, type DurableActorsOptions, durableActors, history } from '@synod/durable-actors';
import type { DurableActorsStatus } from '@synod/durable-actors/internal';
import { encrypted } from '@synod/encryption';
import { fileCopy, fileStorage } from '@synod/storage-file';
import { EMPTY, firstValueFrom } from 'rxjs';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { KEYS } from '../durability/workloads/file-storage.js';

type Options = Omit<DurableActorsOptions, 'actors'>;

const DAY_MS = 86_400_000;
const ROOMS = Array.from({ length: 30 }, (_, i) => `room ${i}`);
const LOG = { snapshot: { slots: 16 }, tail: 1, heartbeat: 20, election: { min: 200, max: 5000 } };
const CALL = { deadline: 60_000 };
const KEYED_CALL = { ...CALL, idempotencyKey: 'request-17' };
const WAIT = { timeout: 60_000 };
const ON_DISK = { onDisk: true };
const NODES = ['a', 'b', 'c'];

class Room extends DurableActor {
  state = { topic: '' };
  readonly posts = history<string>(this, 'posts');

  open(topic: string) {
    this.state.topic = topic;
    this.posts.append(`about ${topic}`);
    this.after(DAY_MS).open('expired');
  }
  read() {
    return [this.state.topic, ...this.posts.read()];
  }
}

const partOf = (options: Options) => durableActors({ actors: { Room }, log: LOG, ...options });

let folder: string;
let network: MemoryNetwork;
let warnings: string[];
const running = new Map<string, { readonly node: RunningNode; readonly part: ReturnType<typeof partOf> }>();

const start = async (self: string, options: Options, nodes = NODES, name?: string): Promise<void> => {
  const part = partOf(options);
  const log = logger({ ...silentLogger, warn: (message) => warnings.push(message) });
  const storage = fileStorage({ directory: join(folder, self) });
  const node = await startNode({ self, cluster: colocated(nodes), ...(name && { name }) }, memoryTransport(network), storage, log, part);
  running.set(self, { node, part });
};
const stop = async (self: string): Promise<void> => {
  await running.get(self)?.node.stop();
  running.delete(self);
};
const actorsOn = (self: string) => {
  const { node, part } = running.get(self) ?? expect.unreachable();
  return node.of(part);
};
const filesOf = (self: string): string[] => {
  const names = readdirSync(join(folder, self), { recursive: true, encoding: 'utf8' });
  return names.filter((name) => name.endsWith('.lmdb')).map((name) => join(folder, self, name));
};
const fill = async (self: string): Promise<void> => {
  for (const key of ROOMS)
    await actorsOn(self)
      .Room(key, key === ROOMS[0] ? KEYED_CALL : CALL)
      .open(`topic of ${key}`);
};
const expectAllRooms = async (self: string): Promise<void> => {
  // If the key were lost, this would append a second post.
  await actorsOn(self).Room('room 0', KEYED_CALL).open('topic of room 0');
  const actors = actorsOn(self);
  const rooms = await Promise.all(ROOMS.map((key) => actors.Room(key, CALL).read()));
  expect(rooms).toEqual(ROOMS.map((key) => [`topic of ${key}`, `about topic of ${key}`]));
  expect(await actors.stats()).toMatchObject({ actors: ROOMS.length, timers: ROOMS.length });
  const first = await actors.Room.keys({ limit: 20 });
  expect([...first, ...(await actors.Room.keys({ after: first.at(-1) as string }))].sort()).toEqual(ROOMS.toSorted());
};

beforeEach(() => {
  [folder, network, warnings] = [mkdtempSync(join(tmpdir(), 'synod-actors-on-disk-')), new MemoryNetwork(), []];
});
afterEach(async () => {
  await Promise.allSettled([...running.keys()].map(stop));
  running.clear();
  rmSync(folder, { recursive: true, force: true });
});

test('actors move to disk and back, and the file is deleted', async () => {
  await start('a', {}, ['a']);
  await fill('a');
  for (const [options, files] of [
    [ON_DISK, 1],
    [ON_DISK, 1],
    [{}, 0],
    [{}, 0],
  ] as const) {
    await stop('a');
    await start('a', options, ['a']);
    await expectAllRooms('a');
    await expect.poll(() => filesOf('a').length, WAIT).toBe(files);
  }
});

describe('a node fetches the actors from a peer in memory', () => {
  const damageNodeA = async (damage: (path: string) => void): Promise<string> => {
    await Promise.all(NODES.map((self) => start(self, self === 'a' ? ON_DISK : {})));
    await fill('a');
    await stop('a');
    const [path = ''] = filesOf('a');
    damage(path);
    return path;
  };
  const expectRepair = async (path: string): Promise<void> => {
    await start('a', ON_DISK);
    await expect.poll(() => filesOf('a').length === 1 && filesOf('a')[0] !== path, WAIT).toBe(true);
    expect(warnings.join()).toContain('fetches the state from another node');
    await expectAllRooms('a');
  };

  test.each<[string, (path: string) => void]>([
    ['missing', (path) => rmSync(path)],
    ['empty', (path) => truncateSync(path, 0)],
    ['truncated', (path) => truncateSync(path, 10_000)],
    ['overwritten', (path) => writeFileSync(path, Buffer.alloc(statSync(path).size, 7))],
  ])('if its file is %s', async (_, damage) => expectRepair(await damageNodeA(damage)));

  test.each([
    ['value', 'topic of room 1'],
    ['key', 'Room/room!00201'],
  ])('after a damaged %s has stopped it', async (_, text) => {
    const path = await damageNodeA((path) => {
      const bytes = readFileSync(path, 'latin1');
      expect(bytes).toContain(text);
      writeFileSync(path, bytes.replaceAll(text, `${text.slice(0, -1)}/`), 'latin1');
    });
    const failure = start('a', ON_DISK).then(
      () => firstValueFrom(running.get('a')?.node.failure$ ?? EMPTY),
      (error) => error,
    );
    await actorsOn('b').Room('room 1', CALL).open('changed');
    expect(String(await failure)).toContain('is damaged');
    await stop('a').catch(() => {});
    await actorsOn('b').Room.delete('room 1', CALL);
    await actorsOn('b').Room('room 1', CALL).open('topic of room 1');
    await expectRepair(path);
  });
});

test('a node that has missed more log than its peers keep in memory catches up without a copy of the state', async () => {
  const options = { ...ON_DISK, log: { ...LOG, snapshot: { bytes: 2 ** 18 }, commandBytes: 2 ** 17 } };
  const openRooms = async (first: number, end: number): Promise<void> => {
    for (let i = first; i < end; i++) await actorsOn('a').Room(`large ${i}`, CALL).open(String(i).padEnd(30_000, '.'));
  };
  const storedActorsOn = (self: string) =>
    (running.get(self)?.node.status().groups.actors?.durableActors as DurableActorsStatus | undefined)?.actors;
  await Promise.all(NODES.map((self) => start(self, options)));
  await openRooms(0, 200);
  await expect.poll(() => storedActorsOn('c'), WAIT).toBe(200);
  await stop('c');
  const files = filesOf('c');
  await openRooms(200, 220);
  await start('c', options);
  await expect.poll(() => storedActorsOn('c'), WAIT).toBe(220);
  expect(filesOf('c')).toEqual(files);
  expect((await actorsOn('c').Room('large 203', CALL).read())[0]).toBe('203'.padEnd(30_000, '.'));
});

test('the smallest limit among the members applies, also while that member is down', async () => {
  await Promise.all(NODES.map((self) => start(self, self === 'c' ? { maxStoredBytes: 20_000 } : ON_DISK)));
  await Promise.all(NODES.map((self) => actorsOn(self).Room(self, CALL).open('small')));
  const openLarge = () => actorsOn('a').Room('large', CALL).open('x'.repeat(30_000));
  await stop('c');
  await expect(openLarge()).rejects.toMatchObject({ code: 'STORE_FULL' });
  await start('c', ON_DISK);
  await expect.poll(() => openLarge().catch((error) => error.code), WAIT).toBeUndefined();
});

describe.each(['backup', 'directory'])('a restore from a %s', (source) => {
  test('brings back the actors, their histories and their timers', async () => {
    await start('a', ON_DISK, ['a']);
    await fill('a');
    const chunks: Uint8Array[] = [];
    for await (const chunk of running.get('a')?.node.backup() ?? []) chunks.push(chunk);
    await stop('a');
    renameSync(join(folder, 'a'), join(folder, 'copy'));
    const from = [source === 'backup' ? backupCopy('backup', () => chunks) : fileCopy({ directory: join(folder, 'copy') })];
    await restoreNode(
      { self: 'a', name: 'new', cluster: colocated(['a']) },
      from,
      fileStorage({ directory: join(folder, 'a') }),
      partOf(ON_DISK),
    );
    await start('a', ON_DISK, ['a'], 'new');
    await expectAllRooms('a');
  });
});

test('an encrypted storage is refused, and no file is written', async () => {
  const storage = encrypted(fileStorage({ directory: join(folder, 'a') }), KEYS);
  const starting = startNode({ self: 'a', cluster: colocated(['a']) }, memoryTransport(network), storage, partOf(ON_DISK));
  await expect(starting).rejects.toMatchObject({ code: 'BAD_OPTION', message: expect.stringContaining('plaintext') });
  expect(readdirSync(folder, { recursive: true }).filter((name) => String(name).includes('lmdb'))).toEqual([]);
});
