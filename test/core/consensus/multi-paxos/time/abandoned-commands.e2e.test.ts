import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { CommandCall } from '../../../../../packages/core/src/consensus/multi-paxos/client/pending-call-set.js';
import { ChangePageFetcher } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/change-page-fetcher.js';
import { ChangeFeedCursor, StateCursor } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/cursor-types.js';
import { StateStreamFetcher } from '../../../../../packages/core/src/consensus/multi-paxos/features/change-feed/state-stream-fetcher.js';
import type { ExecutedRequest, StateRequest } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { InFlightBatches } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/in-flight-batches.js';
import { encodeCommands } from '../../../../../packages/core/src/replication/log/batch-encoding.js';
import { addressOf } from '../../synod.js';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Those that something still holds. */
const held = async (made: readonly WeakRef<object>[]): Promise<readonly unknown[]> => {
  // A reference that was just made holds what it is to until this turn ends.
  await new Promise((resolve) => setImmediate(resolve));
  collect();
  return made.map((one) => one.deref()).filter((one) => one !== undefined);
};

test('of commands whose callers gave up, a proposer keeps no more than its window, however many they were', async () => {
  const outstanding = new InFlightBatches(1000, encodeCommands);
  const giveUp = (): readonly WeakRef<object>[] => {
    const call = new CommandCall(new Uint8Array(100), 0, { resolve: () => {}, reject: () => {} });
    expect(outstanding.hasCapacity(200)).toBe(true);
    const batch = outstanding.add([call]);
    outstanding.abandon(batch, 0);
    return [new WeakRef(call), new WeakRef(batch)];
  };
  const made = Array.from({ length: 100 }, giveUp).flat();
  expect((await held(made)).length).toBeLessThan(10);
  expect(outstanding.size).toBe(2);
});

test('of readers that left without a word, a proposer keeps nothing once they have what they asked for', async () => {
  let said: Message | undefined;
  const context = { self: { node: 'A' }, now: () => 0, random: new SeededRandom(1), address: () => undefined };
  const effects = { send: (_: unknown, message: Message) => (said = message), startTimer: () => {} };
  const given = [context, effects, { learners: ['A'] }, 300] as unknown as ConstructorParameters<typeof StateStreamFetcher>;
  const [changes, states] = [new ChangePageFetcher(...given), new StateStreamFetcher(...given)];
  const learner = addressOf('A', 'learner');
  const bytes = new Uint8Array(1);
  const readChanges = (): WeakRef<object> => {
    const reading = new ChangeFeedCursor();
    changes.readChanges({ kind: 'readChanges', reading, slot: 3 });
    const { reader } = said as ExecutedRequest;
    changes.executed({ kind: 'executed', reader, slot: 3, at: 0, size: 1, first: 0, next: 4, end: 4, bytes }, learner);
    return new WeakRef(reading);
  };
  const readState = (): WeakRef<object> => {
    const reading = new StateCursor(0);
    states.readOn({ kind: 'readOn', reading, fragment: 0 });
    const { transfer } = said as StateRequest;
    states.snapshotFragment({ kind: 'snapshotFragment', transfer, cut: 7, fragment: 0, next: 5, ends: false, last: false, bytes }, learner);
    return new WeakRef(reading);
  };
  const left = [readChanges(), readState()];
  expect(said).toMatchObject({ kind: 'readSoFar' });
  said = undefined;
  expect(await held(left)).toEqual([]);
  // They live until here, so it is not they that were collected.
  expect([changes, states]).toHaveLength(2);
});
