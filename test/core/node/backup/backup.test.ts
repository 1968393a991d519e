import { setImmediate as nextRound } from 'node:timers/promises';
import {
  backupCopy,
  colocated,
  createNode,
  decorate,
  group,
  MemoryStorage,
  memoryStorage,
  memoryTransport,
  readData,
  register,
  restoreNode,
  StoppedError,
} from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { crc32, type DataCopy } from '@synod/core/storage';
import { map, mergeMap, of, timer } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { byTier } from '../../../support/tier.js';
import { Cluster, counters, follow } from '../cluster.js';

/** Advances virtual time until the promise settles. */
const during = async <T>(cluster: Cluster, promise: Promise<T>): Promise<T> => {
  let settled = false;
  const end = (): void => void (settled = true);
  promise.then(end, end);
  for (; !settled; await nextRound()) cluster.run(1);
  return promise;
};

const whole = async (bytes: AsyncIterable<Uint8Array>): Promise<Uint8Array[]> => {
  const all: Uint8Array[] = [];
  for await (const portion of bytes) all.push(portion);
  return all;
};

const add = async (cluster: Cluster, node: string, times: number): Promise<void> => {
  for (let i = 0; i < times; i++) await during(cluster, cluster.client(node).submit({ add: 1 }));
};

/** Reads a backup with a pause of `pause` ms after each chunk, during which `meanwhile` runs. */
const slowly = async (cluster: Cluster, pause: number, meanwhile: () => Promise<void>): Promise<Uint8Array[]> => {
  const reading = cluster.node('a').backup()[Symbol.asyncIterator]();
  const all: Uint8Array[] = [];
  for (;;) {
    const { done, value } = await during(cluster, reading.next());
    if (done) return all;
    all.push(value);
    await meanwhile();
    cluster.run(pause);
  }
};

const copyOf = (backup: readonly Uint8Array[]): DataCopy => backupCopy('the backup', () => backup);
const counted = counters('x');
const totalIn = async (copy: DataCopy): Promise<number> => (await readData(copy, counted)).queryOf(counted)('total');

describe('a backup of a running node', () => {
  test('holds all that was acknowledged by any node, and makes a new cluster', async () => {
    const cluster = Cluster.of();
    await add(cluster, 'a', 5);
    for (const node of ['a', 'b', 'c']) {
      await add(cluster, 'b', 1);
      const backup = copyOf(await during(cluster, whole(cluster.node(node).backup())));
      const data = await readData(backup, counted);
      expect(data).toMatchObject({ cluster: 'synod', nodes: [node] });
      expect(data.queryOf(counted)('total')).toBe(6 + ['a', 'b', 'c'].indexOf(node));
      const storage = new MemoryStorage();
      const restored = await restoreNode({ self: 'a', name: 'next', cluster: cluster.topology }, [backup], memoryStorage(storage), counted);
      expect(restored.groups.get('counters')).toMatchObject({ isQuorum: true, unproven: 0, missing: 0, leftOut: 0 });
    }
  });

  test('waits until the node has executed the commands that other nodes acknowledged', async () => {
    const cluster = new Cluster();
    for (const node of ['a', 'b']) cluster.add(node);
    const isLate = ({ message }: Envelope): boolean => ['chosen', 'decided', 'caughtUp'].includes(message.kind);
    const late = (envelope: Envelope) => (isLate(envelope) ? timer(100, cluster.scheduler).pipe(map(() => envelope)) : of(envelope));
    cluster.add(
      'c',
      decorate('learner', (actor) => (mailbox$, context) => actor(mailbox$.pipe(mergeMap(late)), context)),
    );
    cluster.run(2000);
    await add(cluster, 'a', 3);
    expect(await totalIn(copyOf(await during(cluster, whole(cluster.node('c').backup()))))).toBe(3);
  });

  test('comes from another node where this one is only a client', async () => {
    const cluster = Cluster.of('a', 'b', 'c', 'd');
    await add(cluster, 'd', 3);
    expect(await totalIn(copyOf(await during(cluster, whole(cluster.node('d').backup()))))).toBe(3);
  });

  test('is restored into a cluster of other nodes, also when its own members had changed', async () => {
    const old = Cluster.of();
    await add(old, 'a', 3);
    const options = { self: 'd', cluster: old.topology, joins: true };
    const newcomer = createNode(options, old.time(4), memoryTransport(old.network), memoryStorage(new MemoryStorage()), counters('d'));
    follow(newcomer.start$());
    await during(old, old.node('a').members.change({ add: ['d'], remove: ['c'] }));
    const backup = copyOf(await during(old, whole(newcomer.backup())));
    const { identity } = newcomer.status();
    expect(await readData(backup, counted)).toMatchObject({ identity: expect.any(String) });
    expect(await readData(backup, counted)).toMatchObject({ identity });

    const next = new Cluster(colocated(['x', 'y', 'z']), 'rules', 'next');
    const storage = new MemoryStorage();
    next.storages.set('x', storage);
    await restoreNode({ self: 'x', name: next.name, cluster: next.topology }, [backup], memoryStorage(storage), counted);
    for (const node of next.topology.nodes) next.add(node);
    await add(next, 'z', 1);
    expect(await during(next, next.client('y').query('total'))).toBe(4);
    expect(next.node('x').status().identity).toMatch(/^[\da-f]{16}$/);
    expect(next.node('x').status().identity).not.toBe(identity);
    expect(next.node('x').status().groups.counters?.members).toEqual(['x', 'y', 'z']);
  });

  test('is a point-in-time copy, however slowly it is read, and its reader blocks no command', async () => {
    const cluster = Cluster.of();
    await add(cluster, 'a', 3);
    const backup = await slowly(cluster, 20_000, () => add(cluster, 'a', 1));
    expect(await totalIn(copyOf(backup))).toBeGreaterThanOrEqual(3);
    expect(await totalIn(copyOf(backup))).toBeLessThan(backup.length);
    expect(await during(cluster, cluster.client('b').query('total'))).toBe(3 + backup.length);
  });

  test('must be restarted after a pause in which the node has dropped the snapshot', async () => {
    const cluster = Cluster.of();
    await add(cluster, 'a', 3);
    const reading = slowly(cluster, 90_000, async () => {});
    await expect(reading).rejects.toMatchObject({ code: 'STATE_GONE', group: 'counters' });
    expect(await totalIn(copyOf(await during(cluster, whole(cluster.node('a').backup()))))).toBe(3);
  });

  test('waits for no cluster without a quorum, and gives no byte', async () => {
    const cluster = Cluster.of();
    for (const node of ['b', 'c']) follow(cluster.node(node).stop$());
    const began = cluster.scheduler.now();
    const first = cluster.node('a').backup()[Symbol.asyncIterator]().next();
    await expect(during(cluster, first)).rejects.toMatchObject({ code: 'UNAVAILABLE', group: 'counters' });
    expect(cluster.scheduler.now() - began).toBeLessThan(11_000);
  });

  test('ends with its node', async () => {
    const cluster = Cluster.of();
    const reading = cluster.node('a').backup()[Symbol.asyncIterator]();
    await during(cluster, reading.next());
    const next = Promise.all([reading.next(), reading.next(), reading.next()]);
    follow(cluster.node('a').stop$());
    await expect(during(cluster, next)).rejects.toBeInstanceOf(StoppedError);
    await expect(whole(cluster.node('a').backup())).rejects.toMatchObject({ code: 'NOT_RUNNING' });
  });

  test('allows two readers per node, and a reader that leaves frees its place', async () => {
    const cluster = new Cluster(colocated(['a']));
    cluster.add('a');
    cluster.run(2000);
    const begun = async (): Promise<AsyncIterator<Uint8Array>> => {
      const reading = cluster.node('a').backup()[Symbol.asyncIterator]();
      for (let i = 0; i < 3; i++) await during(cluster, reading.next());
      return reading;
    };
    const [first] = [await begun(), await begun()];
    await expect(begun()).rejects.toMatchObject({ code: 'OVERLOADED' });
    await first?.return?.();
    await begun();
  });

  test('is refused for groups that keep no log, before anything is asked', async () => {
    const cluster = new Cluster();
    const locks = group('locks', register());
    const node = cluster.add('a', locks);
    await expect(whole(node.backup())).rejects.toThrow(/locks \(register.*Back up the other groups by name \(counters\)/);
    await expect(whole(node.backup(counters('a')))).rejects.toMatchObject({ code: 'UNKNOWN_GROUP' });
  });
});

describe('the file of a backup', () => {
  const made = async (): Promise<Uint8Array> => {
    const cluster = Cluster.of();
    await add(cluster, 'a', 3);
    return Buffer.concat(await during(cluster, whole(cluster.node('a').backup())));
  };
  const read = (...portions: Uint8Array[]) => totalIn(copyOf(portions));

  test('is read in portions of any size', async () => {
    const bytes = await made();
    for (const size of [1, 7, 1000]) {
      const portions = Array.from({ length: Math.ceil(bytes.length / size) }, (_, i) => bytes.subarray(i * size, (i + 1) * size));
      expect(await read(...portions)).toBe(3);
    }
  });

  test('is refused if any bit of it is wrong, if its end is missing, or if something follows', async () => {
    const bytes = await made();
    // The stride is odd, so that the quick form also flips every bit position within a byte.
    const stride = byTier(1, 1);
    for (let bit = 0; bit < 8 * bytes.length; bit += stride) {
      const damaged = Uint8Array.from(bytes);
      damaged[bit >> 3] = (damaged[bit >> 3] as number) ^ (1 << (bit & 7));
      await expect(read(damaged)).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' });
    }
    for (let length = 0; length < bytes.length; length += stride)
      await expect(read(bytes.subarray(0, length))).rejects.toMatchObject({ code: 'BACKUP_TRUNCATED' });
    await expect(read(bytes, Uint8Array.of(0))).rejects.toMatchObject({ code: 'BACKUP_DAMAGED' });
  });

  test('is distinguished from other files, and from backups of a later version', async () => {
    for (const other of ['no', 'a text that is no backup at all', '\0'.repeat(1000)])
      await expect(read(Buffer.from(other))).rejects.toMatchObject({ code: 'NO_BACKUP' });
    const later = Buffer.from(await made());
    later.writeUInt32BE(2, 12);
    later.writeUInt32BE(crc32(later, 0, 0, 16), 16);
    await expect(read(later)).rejects.toMatchObject({ code: 'BACKUP_VERSION' });
    const gone = backupCopy('gone', () => Promise.reject(new Error('no such file')));
    await expect(readData(gone, counters('x'))).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
  });
});
