import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { CommandCall } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/calls.js';
import { ChangeFeedCursor, StateCursor } from '../../../../../../packages/core/src/consensus/multi-paxos/messages/cursors.js';
import type { ChangePageRequest, StateRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { InFlightBatches } from '../../../../../../packages/core/src/consensus/multi-paxos/proposer/in-flight-batches.js';
import { ChangePageFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/proposer/reads/change-page-fetcher.js';
import { StateStreamFetcher } from '../../../../../../packages/core/src/consensus/multi-paxos/proposer/reads/state-stream-fetcher.js';
import { encodeCommands } from '../../../../../../packages/core/src/replication/log/batch-encoding.js';
import { addressOf } from '../../../fixtures.js';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Returns the objects that survive a garbage collection. */
const held = async (made: readonly WeakRef<object>[]): Promise<readonly unknown[]> => {
  // A new WeakRef keeps its target alive until the end of the current turn.
  await new Promise((resolve) => setImmediate(resolve));
  collect();
  return made.map((one) => one.deref()).filter((one) => one !== undefined);
};

test('a proposer retains at most one window of abandoned commands', async () => {
  const outstanding = new InFlightBatches(1000, encodeCommands);
  const giveUp = (): readonly WeakRef<object>[] => {
    const call = new CommandCall(new Uint8Array(100), 0, { resolve: () => {}, reject: () => {} });
    expect(outstanding.hasCapacity(200)).toBe(true);
    const batch = outstanding.add([call]);
    outstanding.detachCaller(batch, 0);
    return [new WeakRef(call), new WeakRef(batch)];
  };
  const made = Array.from({ length: 100 }, giveUp).flat();
  expect((await held(made)).length).toBeLessThan(10);
  expect(outstanding.size).toBe(2);
});

test('a proposer retains nothing for readers that leave without notice after their last reply', async () => {
  let sent: Message | undefined;
  const context = { self: { node: 'A' }, now: () => 0, random: new SeededRandom(1), address: () => undefined };
  const effects = { send: (_: unknown, message: Message) => (sent = message), startTimer: () => {} };
  const given = [context, effects, { learners: ['A'] }, 300] as unknown as ConstructorParameters<typeof StateStreamFetcher>;
  const [changes, states] = [new ChangePageFetcher(...given), new StateStreamFetcher(...given)];
  const learner = addressOf('A', 'learner');
  const bytes = new Uint8Array(1);
  const readChanges = (): WeakRef<object> => {
    const reading = new ChangeFeedCursor();
    changes.readChanges({ kind: 'readChanges', reading, slot: 3 });
    const { reader } = sent as ChangePageRequest;
    changes['synod:changePageChunk'](
      { kind: 'synod:changePageChunk', reader, slot: 3, at: 0, size: 1, first: 0, next: 4, end: 4, bytes },
      learner,
    );
    return new WeakRef(reading);
  };
  const readState = (): WeakRef<object> => {
    const reading = new StateCursor(0);
    states['synod:readStateFragment']({ kind: 'synod:readStateFragment', reading, fragment: 0 });
    const { transfer } = sent as StateRequest;
    states.snapshotFragment({ kind: 'snapshotFragment', transfer, cut: 7, fragment: 0, next: 5, ends: false, last: false, bytes }, learner);
    return new WeakRef(reading);
  };
  const left = [readChanges(), readState()];
  expect(sent).toMatchObject({ kind: 'synod:stateFragmentRead' });
  sent = undefined;
  expect(await held(left)).toEqual([]);
  // This keeps the fetchers alive until here, so the cursors were not collected merely along with them.
  expect([changes, states]).toHaveLength(2);
});
