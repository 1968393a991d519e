import { randomBytes } from 'node:crypto';
import { MemoryStorage, silentLogger } from '@synod/core';
import type { Recovered, RecoveredRole, Storage } from '@synod/core/storage';
import type { Keys } from '@synod/encryption';
import { EMPTY, of, throwError } from 'rxjs';
import { expect, test, vi } from 'vitest';
import { EncryptedStorage } from '../../packages/encryption/src/encrypted-storage.js';
import { MemoryDisk } from '../storage-file/memory-disk.js';
import { checkpointOf, contents, failure, follow, IDENTITY, now, pieces, record, storageOn } from '../storage-file/support.js';
import { decryptByHand } from './decrypt-by-hand.js';

const KB = 1000;
const ROLE = 'g/learner';
const keys = { current: 'one', keys: { one: randomBytes(32) } };
const state = pieces('a'.repeat(200 * KB), 'b'.repeat(200 * KB));

/** Returns the ciphertexts of a checkpoint with two chunks, and of two later records. */
const written = (): { readonly checkpoint: Uint8Array[]; readonly records: Uint8Array[] } => {
  const plain = new MemoryStorage();
  const storage = new EncryptedStorage(plain, keys);
  now(storage.open(IDENTITY));
  now(storage.checkpoint(ROLE, 0, pieces('first chunk', 'second chunk')));
  now(storage.append([record('first record', ROLE), record('second record', ROLE)]));
  now(storage.close());
  const { checkpoint = [], records = [] } = now(plain.open(IDENTITY)).roles.get(ROLE) ?? {};
  return { checkpoint: [...checkpoint], records: [...records] };
};

/** Returns a storage that recovers `data` for `role`. */
const holding = (data: RecoveredRole, role = ROLE) =>
  ({
    capabilities: { durable: true },
    open: () => of<Recovered>({ generation: 'first', position: 2, roles: new Map([[role, data]]) }),
    append: () => EMPTY,
    checkpoint: () => EMPTY,
    close: vi.fn<Storage['close']>(() => of('closed')),
  }) satisfies Storage;

test('records and checkpoints are recovered unchanged, and can be iterated repeatedly', () => {
  const recovered = now(new EncryptedStorage(holding(written()), keys).open(IDENTITY));
  expect(recovered).toMatchObject({ generation: 'first', position: 2 });
  for (let i = 0; i < 2; i++) {
    expect(checkpointOf(recovered, ROLE)).toEqual(['first chunk', 'second chunk']);
    expect(contents(recovered, ROLE)).toEqual(['first record', 'second record']);
  }
});

test('a role without a checkpoint is recovered without one', () => {
  const recovered = now(new EncryptedStorage(holding({ records: written().records }), keys).open(IDENTITY));
  expect(checkpointOf(recovered, ROLE)).toBeUndefined();
});

test('the stored format binds each ciphertext to its cluster, node, role and chunk index', () => {
  const { checkpoint, records } = written();
  const owner = 'g/learner of node a of cluster shop';
  expect(checkpoint.map((chunk, i) => decryptByHand(chunk, keys.keys.one, `piece ${i} of the checkpoint of ${owner}`).text)).toEqual([
    'first chunk',
    'second chunk',
  ]);
  expect(records.map((bytes) => decryptByHand(bytes, keys.keys.one, `a record of ${owner}`).text)).toEqual([
    'first record',
    'second record',
  ]);
});

test.each<[string, (data: ReturnType<typeof written>) => RecoveredRole, { role?: string; node?: string; cluster?: string }]>([
  ['records of another node', ({ records }) => ({ records }), { node: 'b' }],
  ['records of another cluster', ({ records }) => ({ records }), { cluster: 'bank' }],
  ['records of another role', ({ records }) => ({ records }), { role: 'g/acceptor' }],
  ['a checkpoint of another node', ({ checkpoint }) => ({ checkpoint, records: [] }), { node: 'b' }],
  ['a checkpoint of another cluster', ({ checkpoint }) => ({ checkpoint, records: [] }), { cluster: 'bank' }],
  ['a checkpoint of another role', ({ checkpoint }) => ({ checkpoint, records: [] }), { role: 'g/acceptor' }],
  ['reordered chunks', ({ checkpoint, records }) => ({ checkpoint: checkpoint.toReversed(), records }), {}],
  ['a record in place of the last chunk', ({ checkpoint, records }) => ({ checkpoint: [...checkpoint, ...records], records }), {}],
  ['a chunk in place of the last record', ({ checkpoint, records }) => ({ checkpoint, records: [...records, ...checkpoint] }), {}],
])('open refuses %s, and closes the wrapped storage', (_, change, { role, ...owner }) => {
  const plain = holding(change(written()), role);
  const opening = follow(new EncryptedStorage(plain, keys).open({ ...IDENTITY, ...owner }));
  expect(opening).toEqual({ state: 'failed', error: expect.objectContaining({ code: 'WRONG_KEY' }) });
  expect(plain.close).toHaveBeenCalledOnce();
});

test('open reports the decryption error even if closing the wrapped storage fails too', () => {
  const plain = holding({ records: pieces('plain text') });
  plain.close.mockReturnValue(throwError(() => new Error('cannot close')));
  expect(failure(new EncryptedStorage(plain, keys).open(IDENTITY)).code).toBe('NOT_ENCRYPTED');
});

test('capabilities and disk usage come from the wrapped storage, but its state directory stays hidden because it is not encrypted', () => {
  const plain = holding({ records: [] });
  const storage: Storage = new EncryptedStorage({ ...plain, freeBytes: () => 7, stateBytes: () => 3, stateDirectory: 'state' }, keys);
  expect([storage.capabilities, storage.freeBytes?.(), storage.stateBytes?.()]).toEqual([{ durable: true }, 7, 3]);
  expect(storage.stateDirectory).toBeUndefined();
  const { freeBytes, stateBytes } = new EncryptedStorage(plain, keys);
  expect([freeBytes, stateBytes]).toEqual([undefined, undefined]);
});

test.each([
  ['once', () => state[Symbol.iterator]()],
  ['repeatedly', () => state],
])('a state that can be iterated %s is written completely once there is space', (_, pulled) => {
  let capacity = 500 * KB;
  const disk = new MemoryDisk();
  const free = (): number => capacity - [...disk.names.keys()].reduce((sum, name) => sum + disk.contents(name).length, 0);
  const { storage, scheduler } = storageOn(Object.assign(disk, { space: () => of({ free: free(), total: capacity }) }));
  const encrypted = new EncryptedStorage(storage, keys);
  now(encrypted.open(IDENTITY));
  now(encrypted.append([record('a')]));
  now(encrypted.checkpoint('g/learner', 1, state));
  const waiting = follow(encrypted.checkpoint('g/learner', 1, pulled()));
  expect(waiting.state).toBe('running');
  capacity = 1000 * KB;
  scheduler.maxFrames = 10 * KB;
  scheduler.flush();
  expect(waiting.state).toBe('done');
  now(encrypted.close());
  const found = now(new EncryptedStorage(storageOn(disk).storage, keys).open(IDENTITY));
  expect(checkpointOf(found, 'g/learner')?.map(({ length }) => length)).toEqual([200 * KB, 200 * KB]);
});

test.each(['a disk', 'a quota'])('%s without room for the re-encryption keeps the old data, and the next start completes it', (limit) => {
  let free = 1000 * KB;
  const disk = Object.assign(new MemoryDisk(), { space: () => of({ free: limit === 'a disk' ? free : 1000 * KB, total: 2000 * KB }) });
  disk.fails = (asked) => limit === 'a quota' && free < 1000 * KB && /^write .*\.tmp$/.test(asked) && 'EDQUOT';
  const [rotated, warn] = [{ current: 'new', keys: { new: randomBytes(32) } }, vi.fn()];
  const run = (ring: Keys, use?: (storage: Storage) => void) => {
    const storage = new EncryptedStorage(storageOn(disk).storage, ring, { ...silentLogger, warn });
    const recovered = now(storage.open(IDENTITY));
    use?.(storage);
    now(storage.close());
    return checkpointOf(recovered, ROLE)?.length;
  };
  run(keys, (storage) => now(storage.checkpoint(ROLE, 0, state)));
  const both = { ...rotated, keys: { ...keys.keys, ...rotated.keys } };
  free = 100 * KB;
  expect(run(both)).toBe(2);
  expect(warn).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(`no room to encrypt ${ROLE} with key new`));
  free = 1000 * KB;
  expect([run(both), run(rotated)]).toEqual([2, 2]);
});

test('the wrapped storage can iterate a checkpoint repeatedly only if the state allows that', () => {
  const chunkCounts: number[][] = [];
  const checkpoint: Storage['checkpoint'] = (_role, _covers, chunks) =>
    of(chunkCounts.push([[...chunks].length, [...chunks].length, Number('next' in chunks)]));
  const storage = new EncryptedStorage({ ...holding({ records: [] }), checkpoint }, keys);
  for (const chunks of [pieces('a', 'b'), pieces('a', 'b').values()]) now(storage.checkpoint(ROLE, 0, chunks));
  expect(chunkCounts).toEqual([
    [2, 2, 0],
    [2, 0, 1],
  ]);
});
