import { expect, test } from 'vitest';
import { Replica } from '../../../packages/core/src/replication/replica.js';
import type { StateMachine, StateMachineCodecs } from '../../../packages/core/src/replication/state-machine.js';
import { KeyValueMachine } from '../../../packages/redis-store/src/store/key-value-machine.js';
import { showDataInMessages } from '../../support/show-data.js';
import { call } from '../support/store.js';

showDataInMessages();

test("with SYNOD_SHOW_DATA, core's messages show a store command as its name and arguments", () => {
  const machine = new KeyValueMachine();
  const { command, result } = machine.codecs;
  const batches = { commands: command.batch!, results: result.batch! };
  const replica = new Replica(machine as StateMachine, machine.codecs as StateMachineCodecs, undefined, undefined, batches);
  const payload = batches.commands.encodeAll([
    [call('SET', 'k', 'a\nb'), { ...call('GET', 'k'), database: 2 }],
    [{ transaction: [call('EVAL', 'x'.repeat(1_000), 1, 'key')] }],
  ]);
  const texts = ['SET "k" "a\\nb"; (db 2) GET "k"', `MULTI; EVAL "${'x'.repeat(100)}…" "1" "key"; EXEC`];
  expect(replica.describeEach(payload)).toEqual(texts);
  expect(replica.describe(payload, 1)).toBe(texts[1]);
  expect(replica.describe(payload)).toBe(texts.join('; '));
});
