import assert from 'node:assert/strict';
import { createReadStream, readdirSync } from 'node:fs';
import { join } from 'node:path';
import {
  backupCopy,
  colocated,
  group,
  MemoryNetwork,
  memoryStorage,
  memoryTransport,
  multiPaxos,
  readData,
  startNode,
  stateMachine,
} from '@synod/core';
import { exportFile } from '@synod/sqlite';
import { deleteOld, writeChecked } from '../../../packages/operator/dist/command/backup-file.js';
import { connect } from '../../../packages/sqlite/dist/load-driver.js';
import { counters } from '../../support/counters.js';
import type { Workload } from '../workload.js';

const startInMemory = (part: Parameters<typeof startNode>[1]) =>
  startNode({ self: 'a', cluster: colocated(['a']), name: 'shop' }, memoryTransport(new MemoryNetwork()), memoryStorage(), part);

/** Does what `synod backup --keep 1` does, three times. Each backup holds a higher total. */
export const backupWorkload: Workload<number, readonly number[]> = {
  async run(directory, acknowledge) {
    const node = await startInMemory(counters);
    for (let day = 1; day <= 3; day++) {
      const total = await node.of(counters).submit({ add: 1 }, { deadline: 120_000 });
      const file = join(directory, `shop-2030-01-0${day}T00-00-00Z.backup`);
      await writeChecked(file, node.backup(), () => {});
      acknowledge(total);
      await deleteOld(file, 'shop', 1);
    }
    await node.stop();
  },
  recover(directory) {
    const totalIn = async (name: string): Promise<number> => {
      const copy = backupCopy(name, () => createReadStream(join(directory, name)));
      return (await readData(copy, counters)).queryOf(counters)('total');
    };
    return Promise.all(readdirSync(directory).flatMap((name) => (name.endsWith('.backup') ? [totalIn(name)] : [])));
  },
  check: (totals, acknowledged) => assert(Math.max(0, ...totals) >= (acknowledged.at(-1) ?? 0), 'the newest backup is lost'),
};

/** Exports a database without internal tables. SQLite then has nothing to drop, and so does not sync the file itself. */
export const exportWorkload: Workload<'exported', unknown> = {
  async run(directory, acknowledge) {
    const db = connect(':memory:');
    db.exec("CREATE TABLE items AS SELECT 'exported' AS item");
    const machine = stateMachine(() => ({ apply: () => 0, query: () => 0, snapshot: () => [db.serialize()], restore: () => {} }));
    const plain = group('plain', multiPaxos(), machine);
    const node = await startInMemory(plain);
    await node.of(plain).submit(0 as never, { deadline: 120_000 });
    await exportFile(node.backup(), join(directory, 'shop.sqlite'));
    acknowledge('exported');
    await node.stop();
  },
  async recover(directory) {
    if (!readdirSync(directory).includes('shop.sqlite')) return undefined;
    const db = connect(join(directory, 'shop.sqlite'));
    try {
      return db.prepare('SELECT item FROM items').pluck().get();
    } finally {
      db.close();
    }
  },
  check: (item, [acknowledged = item]) => assert.equal(item, acknowledged, 'the exported file is lost'),
};
