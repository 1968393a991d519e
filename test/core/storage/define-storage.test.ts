import { randomBytes } from 'node:crypto';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { colocated, logger, MemoryStorage, memoryTransport, type Part, readData, replicated, restoreNode, silentLogger } from '@synod/core';
import {
  awaitLast,
  defineStorage,
  STORAGE,
  type Storage,
  type StorageDriver,
  type StorageHost,
  type StorageIdentity,
  type StorageOwner,
  type StoredData,
  type StoredRecord,
} from '@synod/core/storage';
import { decryptedCopy, encrypted } from '@synod/encryption';
import { ContainerModule } from 'inversify';
import { firstValueFrom } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { RealTimeNodes } from '../../support/real-time-nodes.js';
import { LONG_DEADLINE } from '../../support/single-node.js';

const IDENTITY = { cluster: 'shop', node: 'a', newGeneration: 'first' };
const OWNER = { cluster: 'shop', node: 'a', generation: 'first' };
const bytes = Uint8Array.of(7);
const RECORDS = [{ role: 'g/acceptor', bytes }];
const KEYS = { current: 'k', keys: { k: randomBytes(32) } };

/** A database in memory that records the calls of its drivers. */
const database = (overrides: (host: StorageHost) => Partial<StorageDriver> = () => ({})) => {
  const calls: string[] = [];
  const hosts: StorageHost[] = [];
  const checkpoints = new Map<string, { role: string; covers: number; chunks: Uint8Array[] }>();
  const records: StoredRecord[] = [];
  let owner: StorageOwner | undefined;
  const part = defineStorage((host) => {
    hosts.push(host);
    const driver: StorageDriver = {
      lock: async () => owner,
      create: async (created) => (owner = created),
      load: async () => ({ checkpoints: checkpoints.values(), records }),
      append: async (batch) => records.push(...batch),
      checkpoint: async (role, covers, chunks) => checkpoints.set(role, { role, covers, chunks: [...chunks] }),
      close: async () => {},
      ...overrides(host),
    };
    return new Proxy(driver, {
      get(target, name: keyof StorageDriver) {
        const member = target[name];
        if (typeof member !== 'function') return member;
        return (...args: unknown[]) => {
          calls.push(name);
          return Reflect.apply(member, target, args);
        };
      },
    });
  });
  return { part, calls, fail: (cause: unknown) => hosts.at(-1)?.fail(cause) };
};

const gate = () => {
  let open = (): void => {};
  const opened = new Promise<undefined>((resolve) => (open = () => resolve(undefined)));
  return { open, opened };
};

const open = (storage: Storage, identity: StorageIdentity = IDENTITY) => awaitLast(storage.open(identity));
const codeOf = (call: Promise<unknown>) =>
  call.then(
    () => 'completed',
    (error) => error.code,
  );
const loading = (data: StoredData) => database(() => ({ lock: async () => OWNER, load: async () => data })).part.storage();
const at = (position: number, role = 'g/acceptor') => ({ position, role, bytes: Uint8Array.of(position) });

describe('the lifecycle of a storage driver', () => {
  test('a close during a pending open aborts the signal, and closes the driver only after the call has settled', async () => {
    const lock = gate();
    let signal: AbortSignal | undefined;
    const { part, calls } = database((host) => {
      signal = host.signal;
      return { lock: () => lock.opened };
    });
    const storage = part.storage();
    const [opened, closed] = [codeOf(open(storage)), awaitLast(storage.close())];
    await nextTurn();
    expect([signal?.aborted, calls]).toEqual([true, ['lock']]);
    lock.open();
    await closed;
    expect([await opened, calls]).toEqual(['STOPPED', ['lock', 'close']]);
  });

  test.each(['lock', 'create', 'load'] as const)('an error of %s closes the driver once, before open fails', async (method) => {
    const cause = new Error('no connection');
    const { part, calls } = database(() => ({ [method]: () => Promise.reject(cause) }));
    const storage = part.storage();
    await expect(open(storage)).rejects.toMatchObject({ name: 'StorageError', code: 'STORAGE_FAILED', cause });
    expect(calls.slice(-2)).toEqual([method, 'close']);
    await awaitLast(storage.close());
    expect(calls.slice(-2)).toEqual([method, 'close']);
  });

  test('an append in flight is not acknowledged after a checkpoint has failed, and close waits for it', async () => {
    const append = gate();
    const { part, calls } = database(() => ({ append: () => append.opened, checkpoint: () => Promise.reject(new Error('full')) }));
    const storage = part.storage();
    await open(storage);
    const appended = codeOf(awaitLast(storage.append(RECORDS)));
    expect(await codeOf(awaitLast(storage.checkpoint('g/learner', 0, [bytes])))).toBe('STORAGE_FAILED');
    expect(await codeOf(awaitLast(storage.checkpoint('g/learner', 0, [bytes])))).toBe('STORAGE_FAILED');
    const closed = awaitLast(storage.close());
    await nextTurn();
    expect(calls.slice(3)).toEqual(['append', 'checkpoint']);
    append.open();
    await closed;
    expect([await appended, calls.at(-1)]).toEqual(['STORAGE_FAILED', 'close']);
  });

  test('a close ends a checkpoint at its next chunk', async () => {
    let read = 0;
    const storage = database(() => ({
      async checkpoint(_, __, chunks) {
        for (const _chunk of chunks) await nextTurn(read++);
      },
    })).part.storage();
    await open(storage);
    const written = codeOf(awaitLast(storage.checkpoint('g/learner', 0, [bytes, bytes, bytes])));
    await awaitLast(storage.close());
    expect([await written, read]).toEqual(['STOPPED', 1]);
  });

  test('a checkpoint whose chunks the driver did not read is not acknowledged', async () => {
    const storage = database(() => ({ checkpoint: async () => {} })).part.storage();
    await open(storage);
    await expect(storage.checkpoint('g/learner', 0, [bytes])).rejects.toThrow('before it had read all chunks');
  });

  test('a checkpoint that covers records that do not exist yet never reaches the driver', async () => {
    const { part, calls } = database();
    const storage = part.storage();
    await open(storage);
    await storage.append(RECORDS);
    expect([await codeOf(awaitLast(storage.checkpoint('g/acceptor', 2, [bytes]))), calls.at(-1)]).toEqual(['INVALID_CHECKPOINT', 'append']);
  });

  test('a driver without a method is refused', () => {
    const part = defineStorage(() => ({ lock: async () => undefined }) as StorageDriver);
    expect(part.storage).toThrow('the driver lacks create, load, append, checkpoint, close');
  });

  test('the optional members reach the node and a restore', async () => {
    const { part } = database(() => ({ lock: async () => OWNER, stateDirectory: '/state', freeBytes: () => 17 }));
    expect([part.storage().stateDirectory, part.storage().freeBytes?.()]).toEqual(['/state', 17]);
    expect(await part.copy('a').read()).toMatchObject({ ...OWNER, stateDirectory: '/state' });
    expect(database().part.storage().freeBytes).toBeUndefined();
  });
});

describe('the data that a driver loads', () => {
  const checkpoint = { role: 'g/acceptor', covers: 9, chunks: [bytes] };

  test('is sorted, and loses the records that a checkpoint covers', async () => {
    const { position, roles } = await open(loading({ checkpoints: [checkpoint], records: [at(10), at(3, 'g/learner'), at(8), at(9)] }));
    expect(position).toBe(11);
    expect(roles.get('g/acceptor')).toEqual({ checkpoint: [bytes], records: [at(9).bytes, at(10).bytes] });
    expect(roles.get('g/learner')).toEqual({ records: [at(3).bytes] });
  });

  test('continues at the highest position that a checkpoint covers if no later record is left', async () => {
    const checkpoints = [checkpoint, { ...checkpoint, role: 'g/learner', covers: 4 }];
    expect((await open(loading({ checkpoints, records: [at(5, 'g/learner')] }))).position).toBe(9);
  });

  test.each([
    ['a gap', [checkpoint], [at(9), at(11)], 'DAMAGED_LOG'],
    ['a missing first record', [], [at(1)], 'DAMAGED_LOG'],
    ['a duplicate', [], [at(0), at(0)], 'DAMAGED_LOG'],
    ['a position as a string', [], [{ ...at(0), position: '0' }], 'STORAGE_FAILED'],
    ['a checkpoint without covers', [{ ...checkpoint, covers: undefined }], [], 'STORAGE_FAILED'],
    ['two checkpoints of a role', [checkpoint, checkpoint], [], 'STORAGE_FAILED'],
    ['bytes as a string', [], [{ ...at(0), bytes: 'AA==' }], 'STORAGE_FAILED'],
  ])('is refused with %s', async (_, checkpoints, records, code) => {
    expect(await codeOf(open(loading({ checkpoints, records } as StoredData)))).toBe(code);
  });
});

describe('a node on a storage', () => {
  const counter = replicated({
    initial: { total: 0 },
    commands: { add: (value, by: number) => (value.total += by) },
    reads: { total: (value) => value.total },
  });
  const start = (storage: Part, name = 'shop') =>
    new RealTimeNodes({ ids: ['a'], name, parts: (_, network) => [memoryTransport(network), counter, logger(silentLogger)] }).start(
      'a',
      storage,
    );
  const bound = (storage: Storage) => new ContainerModule(({ bind }) => void bind(STORAGE).toConstantValue(storage));
  /** A wrapper that knows nothing of failures, like those written for earlier releases. */
  const decorated = (inner: Storage) =>
    bound({
      capabilities: inner.capabilities,
      open: (identity) => inner.open(identity),
      append: (records) => inner.append(records),
      checkpoint: (...args) => inner.checkpoint(...args),
      close: () => inner.close(),
    });

  test.each([
    ['directly', (part) => part],
    ['through encryption', (part) => encrypted(part, KEYS)],
    ['through a decorator', (part) => decorated(part.storage())],
  ] as [string, (part: ReturnType<typeof defineStorage>) => ContainerModule][])(
    'fails, and serves no read, once its driver reports a failure %s',
    async (_, wrap) => {
      const { part, fail } = database();
      const node = await start(wrap(part));
      await node.of(counter).add(2, LONG_DEADLINE);
      const cause = new Error('the lock is lost');
      const pending = codeOf(node.of(counter).total());
      fail(cause);
      await expect(node.of(counter).total()).rejects.toThrow();
      expect(await pending).not.toBe('completed');
      expect(await firstValueFrom(node.failure$)).toMatchObject({ code: 'STORAGE_FAILED', cause });
    },
  );

  test('does not start if its driver reports a failure while it loads', async () => {
    const { part, calls } = database((host) => ({
      async load() {
        host.fail(new Error('the lock is lost'));
        return { checkpoints: [], records: [] };
      },
    }));
    await expect(start(part)).rejects.toThrow('the lock is lost');
    expect(calls).toEqual(['lock', 'create', 'load', 'close']);
  });

  test.each([0, 1, 3])('does not start if a hand-written storage fails %i microtasks after open was called', async (microtasks) => {
    class LosingLock extends MemoryStorage {
      override open(identity: StorageIdentity) {
        void (async () => {
          for (let i = 0; i < microtasks; i++) await undefined;
          identity.fail?.(new Error('the lock is lost'));
        })();
        return super.open(identity);
      }
    }
    await expect(start(bound(new LosingLock()))).rejects.toMatchObject({ code: 'STORAGE_FAILED' });
  });

  test('is restored from encrypted data through lock, load and close alone', async () => {
    const [old, target] = [database(), database()];
    const node = await start(encrypted(old.part, KEYS));
    await node.of(counter).add(5, LONG_DEADLINE);
    await node.stop();
    old.calls.length = 0;
    const copies = [decryptedCopy(old.part.copy('a'), KEYS)];
    await restoreNode({ self: 'a', name: 'shop-2', cluster: colocated(['a']) }, copies, target.part, counter);
    expect(old.calls).toEqual(['lock', 'load', 'close']);
    expect(await (await start(target.part, 'shop-2')).of(counter).total(undefined, LONG_DEADLINE)).toBe(5);
  });

  test('has no data to restore before its first start, and reading creates none', async () => {
    const { part, calls } = database();
    expect([await codeOf(readData(part.copy('a'), counter)), calls]).toEqual(['NO_DATA', ['lock', 'close']]);
  });
});
