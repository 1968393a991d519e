import { expect, test } from 'vitest';
import { CommandCall } from '../../../../../packages/core/src/consensus/multi-paxos/messages/calls.js';
import { type Batch, InFlightBatches } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/in-flight-batches.js';
import { encodeCommands } from '../../../../../packages/core/src/replication/log/batch-encoding.js';

test('an abandoned batch gives up its number when the window has no other', () => {
  const batches = new InFlightBatches(2, encodeCommands);
  const [first] = [1, 2].map(() => batches.add([new CommandCall(new Uint8Array(1), 0, { resolve: () => {}, reject: () => {} })]));
  expect(batches.hasCapacity(1000)).toBe(false);
  batches.detachCaller(first as Batch, 0);
  expect([batches.hasCapacity(1000), batches.floor]).toEqual([true, 2]);
});
