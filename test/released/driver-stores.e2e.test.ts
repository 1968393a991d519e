import * as core from '@synod/core';
import * as storage from '@synod/core/storage';
import * as encryption from '@synod/encryption';
import { describe, expect, test } from 'vitest';
import { MemoryDatabase } from '../support/memory-database.js';
import { LONG_DEADLINE } from './data-set.js';
import { ReleasedBuild } from './released-build.js';

const KEYS = { current: 'k', keys: { k: new Uint8Array(32).fill(7) } };
const CURRENT = { ...core, ...storage, ...encryption };

const build = ReleasedBuild.of('eec9f61d');
const entries = ['core/dist', 'core/dist/storage', 'encryption/dist'].map((path) => import(build.url(`packages/${path}/index.js`).href));
const RELEASE_0_10: typeof CURRENT = Object.assign({}, ...(await Promise.all(entries)));

/** A program for a cluster of one node. */
const programOf = (synod: typeof CURRENT, isEncrypted: boolean) => {
  const cluster = synod.colocated(['a']);
  const account = synod.replicated({ initial: { balance: 0 }, commands: { deposit: (value, sum: number) => (value.balance += sum) } });
  const partOn = (database: MemoryDatabase) => synod.defineStorage(() => database.driver());
  const storageOn = (database: MemoryDatabase) => (isEncrypted ? synod.encrypted(partOn(database), KEYS) : partOn(database));
  return {
    /** Starts the node, and returns the new balance. With `crashes`, the data stays as it was before the stop. */
    async deposit(database: MemoryDatabase, name: string, sum: number, crashes = false): Promise<number> {
      const transport = synod.memoryTransport(new synod.MemoryNetwork());
      const node = await synod.startNode({ self: 'a', name, cluster }, transport, storageOn(database), account);
      const balance = await node.of(account).deposit(sum, LONG_DEADLINE);
      const image = database.clone();
      await node.stop();
      if (crashes) Object.assign(database, image);
      return balance;
    },
    async restore(source: MemoryDatabase, name: string, target = new MemoryDatabase()): Promise<MemoryDatabase> {
      const copy = partOn(source).copy('a');
      await synod.restoreNode(
        { self: 'a', name, cluster },
        [isEncrypted ? synod.decryptedCopy(copy, KEYS) : copy],
        storageOn(target),
        account,
      );
      return target;
    },
  };
};

const hasChecksums = ({ records, checkpoints }: MemoryDatabase): boolean[] => {
  const arrays = [...records.map(({ bytes }) => bytes), ...checkpoints.flatMap(({ chunks }) => chunks)];
  return [...new Set(arrays.map((bytes) => Buffer.from(bytes).indexOf('>=0.11') === 2))];
};

describe.each([false, true])('a store of a driver (encrypted: %s)', (isEncrypted) => {
  const [old, current] = [programOf(RELEASE_0_10, isEncrypted), programOf(CURRENT, isEncrypted)];

  test.each(['stopped', 'crashed', 'freshly restored', 'restored and used'])(
    'that is new and %s is refused unchanged by 0.10, at a start and as the source of a restore',
    async (state) => {
      let [database, name] = [new MemoryDatabase(), 'shop'];
      await current.deposit(database, name, 5, state === 'crashed');
      if (state.includes('restored')) database = await current.restore(database, (name = 'shop-2'));
      if (state.includes('used')) await current.deposit(database, name, 0);
      const [before, target] = [database.clone(), new MemoryDatabase()];
      const refusal = { code: isEncrypted ? expect.stringMatching(/^(UNKNOWN_KEY|NOT_ENCRYPTED)$/) : 'ENCRYPTED' };

      await expect(old.deposit(database, name, 100)).rejects.toMatchObject(refusal);
      await expect(old.restore(database, 'shop-3', target)).rejects.toMatchObject(refusal);
      expect([database, target]).toEqual([before, new MemoryDatabase()]);
      expect(await current.deposit(database, name, 2)).toBe(7);
    },
  );

  test('that 0.10 wrote keeps its format, and gains checksums in a restore', async () => {
    const database = new MemoryDatabase();
    await old.deposit(database, 'shop', 5, true);
    const restored = await current.restore(database, 'shop-2');
    expect([await current.deposit(database, 'shop', 2), await current.deposit(database, 'shop', 1, true)]).toEqual([7, 8]);
    expect(await current.deposit(restored, 'shop-2', 4)).toBe(9);
    expect([hasChecksums(database), hasChecksums(restored)]).toEqual([[false], [true]]);
  });
});
