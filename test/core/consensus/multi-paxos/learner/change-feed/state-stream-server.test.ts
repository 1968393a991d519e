import { type ActorContext, type Effect, Effects, type Message } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { StateStreamServer } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/change-feed/state-stream-server.js';
import { ReplicaHealth } from '../../../../../../packages/core/src/replication/health/replica-health.js';
import { addressOf } from '../../../fixtures.js';

describe('a client that reads a whole state', () => {
  const reading = (next = 5) => {
    const sent: Message[] = [];
    const effects = new Effects((effect: Effect) => {
      if (effect.effect === 'send') sent.push(effect.message);
    });
    const position = { next, time: 0 };
    const replica = {
      next,
      snapshot: () => [new Uint8Array(10), new Uint8Array(10)],
      health: new ReplicaHealth(position),
      stallReason: undefined,
      timesSetAside: 0,
    };
    const context = { now: () => 0, random: new SeededRandom(1) } as unknown as ActorContext;
    const reads = new StateStreamServer(context, effects, replica);
    /** Returns the replies of the learner to a request for this fragment. */
    const ask = (fragment: number | undefined, transfer = 7, atLeast = 0): readonly Message[] => {
      reads.stateRequest({ kind: 'stateRequest', transfer, fragment, atLeast }, addressOf('client', 'proposer'));
      return sent.splice(0);
    };
    return { replica, position, ask };
  };

  test('gets no state older than the last one that it saw', () => {
    const { replica, ask } = reading();
    expect(ask(0, 7, 6)).toEqual([]);
    replica.next = 6;
    expect(ask(0, 7, 6)).toMatchObject([{ kind: 'snapshotFragment', next: 6 }]);
  });

  test('gets no reply from a learner that most others contradict, until the doubt is resolved', () => {
    const { replica, ask } = reading();
    replica.health.report({ kind: 'suspected', cause: 'outvoted', slot: 0, reason: '' });
    expect(ask(0)).toEqual([]);
    replica.health.report({ kind: 'cleared', cause: 'outvoted' });
    expect(ask(0)).toMatchObject([{ kind: 'snapshotFragment' }]);
  });

  test('gets the new state if a snapshot has replaced the one from which its withheld first fragment came', () => {
    const { replica, position, ask } = reading();
    ask(0);
    replica.next = position.next = 9;
    replica.health.report({ kind: 'loaded' });
    expect(ask(0)).toMatchObject([{ next: 9 }]);
  });

  test('is refused only if there are too many readers or its snapshot is gone, and not for a duplicate request', () => {
    const { ask } = reading();
    for (const fragment of [0, 1]) expect(ask(fragment)).toMatchObject([{ kind: 'snapshotFragment', fragment }]);
    expect(ask(0)).toEqual([]);
    ask(0, 8);
    expect(ask(0, 9)).toMatchObject([{ kind: 'stateRefused', transfer: 9, why: 'busy' }]);
    ask(undefined);
    expect(ask(1)).toMatchObject([{ kind: 'stateRefused', transfer: 7, why: 'gone' }]);
    expect(ask(0, 9)).toMatchObject([{ kind: 'snapshotFragment', transfer: 9 }]);
  });
});
