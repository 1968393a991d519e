import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { colocated, createNode, MemoryNetwork, memoryTransport, startNode } from '@synod/core';
import { sqlite } from '@synod/sqlite';
import { fileStorage } from '@synod/storage-file';
import { firstValueFrom, lastValueFrom } from 'rxjs';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { ChangedWriteDetector } from '../../../packages/sqlite/dist/changed-write-detector.js';
import { DirectoryStore } from '../../../packages/sqlite/dist/directory-store.js';
import { SqliteMachine } from '../../../packages/sqlite/dist/machine.js';
import { directory } from '../../support/machine.js';
import { buildDriver } from './driver.js';

beforeAll(buildDriver, 600_000);

const paymentsWith = (fee: number) =>
  sqlite({
    schema: 'CREATE TABLE payments (amount INTEGER)',
    write: {
      pay: (db, amount: number) =>
        db
          .prepare('INSERT INTO payments VALUES (?) RETURNING amount')
          .pluck()
          .get(amount + fee),
    },
    read: { total: (db) => db.prepare<[], number>('SELECT sum(amount) FROM payments').pluck().get() },
  });

test('a changed write that is replayed after a power cut stops the node, and leaves no trace in the database', async () => {
  const place = await directory();
  const [data, older] = [join(place, 'data'), join(place, 'older')];
  const [previous, changed] = [paymentsWith(0), paymentsWith(5)];
  const partsOf = (payments: typeof previous) =>
    [{ self: 'a', cluster: colocated(['a']) }, memoryTransport(new MemoryNetwork()), fileStorage({ directory: data }), payments] as const;

  const first = await startNode(...partsOf(previous));
  await first.of(previous).pay(1);
  await first.stop();
  cpSync(join(data, 'state'), older, { recursive: true });
  const second = await startNode(...partsOf(previous));
  for (let i = 0; i < 3; i++) await second.of(previous).pay(10);
  await lastValueFrom(second.stop$(), { defaultValue: undefined });
  // The database had not synced these writes.
  rmSync(join(data, 'state'), { recursive: true });
  cpSync(older, join(data, 'state'), { recursive: true });

  const third = createNode(...partsOf(changed));
  const failure = firstValueFrom(third.failure$);
  await lastValueFrom(third.start$(), { defaultValue: undefined });
  expect(await failure).toMatchObject({ code: 'REPLAY_DIFFERS', message: expect.stringContaining('pay') });
  await lastValueFrom(third.stop$(), { defaultValue: undefined });

  const fourth = await startNode(...partsOf(previous));
  onTestFinished(() => fourth.stop());
  expect(await fourth.of(previous).total()).toBe(31);
});

test('after a crash, a write that has become stricter stops the node instead of refusing a call from before', async () => {
  const [place, crashed, accepted] = [await directory(), await directory(), await directory()];
  const lenient = paymentsWith(0).versions;
  const refuse = (): never => {
    throw new Error('too little');
  };
  const strict = [{ ...lenient[0], write: { pay: refuse } }] as const;
  const machineIn = (path: string, rules: typeof lenient, accepts = false): SqliteMachine => {
    const changed = new ChangedWriteDetector(join(path, 'writes.json'), rules, accepts);
    const machine = new SqliteMachine(rules, new DirectoryStore(path), () => {}, undefined, changed);
    onTestFinished(() => machine.onDisk?.close());
    return machine;
  };
  const before = machineIn(place, lenient);
  before.apply(['pay', 1], { index: 0, time: 0 });
  const checkpoint = [...(before.onDisk?.checkpoint() ?? [])];
  await before.onDisk?.sync?.();
  for (const copy of [crashed, accepted]) cpSync(place, copy, { recursive: true });
  before.onDisk?.close();
  const payIn = (path: string) => () => {
    const machine = machineIn(path, strict);
    machine.restore(checkpoint);
    machine.apply(['pay', 2], { index: 1, time: 1 });
  };
  expect(payIn(crashed)).toThrow('write.pay has changed since this node crashed');
  expect(payIn(place)).not.toThrow();

  // One start with changedReplay: 'accept' is enough.
  const accepting = machineIn(accepted, strict, true);
  accepting.restore(checkpoint);
  accepting.apply(['pay', 2], { index: 1, time: 1 });
  accepting.onDisk?.close();
  const next = machineIn(accepted, strict);
  next.restore(checkpoint);
  for (const index of [1, 2]) expect(() => next.apply(['pay', 2], { index, time: index })).not.toThrow();
});
