import { msgpack, state } from '@synod/core';
import { CommandExecutor, codecsOf } from '@synod/core/consensus';
import { initialChunksOf } from '@synod/core/internal';
import { expect, test } from 'vitest';
import { encodeCommands } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { Replica } from '../../../packages/core/src/replication/replica.js';
import { ReplicaDriver } from '../../support/replica-driver.js';

const machineOf = (id: string) =>
  new ReplicaDriver({ Replica, msgpack, encodeCommands }, state({ initial: { id }, apply: () => null, read: (value) => value.id })).machine;

test.each([
  [0, 'recorded'],
  [1, 'own'],
])('after a snapshot of %i commands is restored, the upgrade leaves the %s initial value', (commands, expected) => {
  const [donor, restored] = [machineOf('own'), machineOf('own')];
  const [before, after] = [new CommandExecutor(donor, codecsOf(donor)), new CommandExecutor(restored, codecsOf(restored))];
  for (let index = 0; index < commands; index++) before.apply(msgpack().encode(null), { index, time: 0 });
  after.restore(
    before.snapshot(() => Uint8Array.of(7)),
    (header) => header.u8(),
  );
  after.upgrade(initialChunksOf(machineOf('recorded'), 8, 4096));
  expect(restored.query(null)).toBe(expected);
});

test('after a snapshot of no commands is restored, an initial value that is too large to record is still compared', () => {
  const upgradeWith = (id: string) => () => {
    const [donor, restored] = [machineOf('own'), machineOf('own')];
    const [before, after] = [new CommandExecutor(donor, codecsOf(donor)), new CommandExecutor(restored, codecsOf(restored))];
    after.restore(
      before.snapshot(() => Uint8Array.of(7)),
      (header) => header.u8(),
    );
    after.upgrade(initialChunksOf(machineOf(id), 8, 1));
  };
  expect(upgradeWith('own')).not.toThrow();
  expect(upgradeWith('edited')).toThrow(/"initial" of this node differs/);
});
