import { msgpack, type StateMachine } from '@synod/core';
import { expect, test } from 'vitest';
import { encodeCommands } from '../../../packages/core/src/replication/log/batch-encoding.js';
import { EntryType, emptyEntry } from '../../../packages/core/src/replication/log/entry.js';
import { Replica } from '../../../packages/core/src/replication/replica.js';
import { ListMachine } from '../consensus/list-machine.js';

const CODECS = { command: msgpack(), result: msgpack(), query: msgpack(), answer: msgpack() };
const ENTRY = { ...emptyEntry(EntryType.Noop, 0), origin: 'a' };

test('later slots do not change a snapshot that has not been read yet', () => {
  const replica = new Replica(new ListMachine() as StateMachine, CODECS);
  replica.execute({ ...ENTRY, type: EntryType.Open, payload: new Uint8Array(16) });
  const before = [...replica.snapshot()];
  const unread = replica.snapshot();
  const payload = encodeCommands([msgpack().encode('later')]);
  expect(replica.execute({ ...ENTRY, type: EntryType.Batch, session: 0, seq: 1, floor: 1, payload })).toMatchObject({
    outcome: 'executed',
  });
  expect([...unread]).toEqual(before);
});
