import { createReadStream, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, vi } from 'vitest';
import { type DataSet, LONG_DEADLINE, type Packages, withNodes } from './data-set.js';
import { legacyReader } from './legacy-reader.js';

const KEYS = { current: 'test', keys: { test: Uint8Array.from({ length: 32 }, (_, i) => i) } };
/** Each node runs another program while the data are written. That of node a is correct. */
const FEES = { a: 3, b: 5, c: 7 };

/** From 0.14, which added `clientToken`, a tie is acknowledged only without confirmation. In format 12, a value has none. */
const feesOf = ({ core }: Packages, fee: number, isWriting = false) =>
  core.group(
    'fees',
    core.multiPaxos(isWriting && 'clientToken' in core ? { confirm: false, format: 11 } : {}),
    core.state({
      initial: { total: 0 },
      apply: (value, _command: 'charge') => void (value.total += fee),
      ...legacyReader(core.state, (value: { readonly total: number }, _query: 'total') => value.total),
    }),
  );

/** A tie that the operator has repaired: the records of the split and of the copies, and the states that were saved first. */
export const repairData = ({ isEncrypted }: { readonly isEncrypted: boolean }): DataSet => {
  const keys = isEncrypted ? KEYS : undefined;
  return {
    needs: ['core', 'encryption', 'storage-file'],

    async write(packages, directory) {
      const groups = { a: feesOf(packages, FEES.a, true), b: feesOf(packages, FEES.b, true), c: feesOf(packages, FEES.c, true) };
      const parts = [packages.core.logger(packages.core.silentLogger)];
      await withNodes(packages, { directory, keys, crashes: true, parts, ownPart: (self) => groups[self] }, async ([a, b, c]) => {
        await a.of(groups.a).submit('charge', LONG_DEADLINE);
        for (const [node, self] of [
          [b, 'b'],
          [c, 'c'],
        ] as const)
          await expect.poll(() => node.of(groups[self]).query('total', { consistency: 'local' })).toBe(FEES[self]);
        await vi.waitFor(async () => expect(await a.repairOthers({ group: 'fees' })).toEqual(['b', 'c']), LONG_DEADLINE.deadline);
        for (const client of [b.of(groups.b), c.of(groups.c)]) await expect.poll(() => client.query('total', LONG_DEADLINE)).toBe(FEES.a);
      });
    },

    async read(packages, directory) {
      const { backupCopy, readData } = packages.core;
      const fees = feesOf(packages, FEES.a);
      const saved: Record<string, number> = {};
      for (const path of readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.backup'))) {
        const open = () => createReadStream(join(directory, path));
        const copy = backupCopy(basename(path), keys === undefined ? open : () => packages.encryption.decryptedStream(open(), keys));
        saved[path] = (await readData(copy, fees)).queryOf(fees)('total');
      }
      return withNodes(packages, { directory, keys, parts: [fees] }, async (nodes) => {
        const totals = () => Promise.all(nodes.map((node) => node.of(fees).query('total', LONG_DEADLINE)));
        const before = await totals();
        await nodes[1].of(fees).submit('charge', LONG_DEADLINE);
        expect(await totals()).toEqual(before.map((total) => total + FEES.a));
        return { saved, totals: before };
      });
    },
  };
};
