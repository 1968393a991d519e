import { type ActorContext, type Effect, Effects } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { ChangeFeedServer } from '../../../../../../packages/core/src/consensus/multi-paxos/learner/change-feed/change-feed-server.js';
import type { ChangePageChunk } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { ReplicaHealth } from '../../../../../../packages/core/src/replication/health/replica-health.js';
import { ChangeLog } from '../../../../../../packages/core/src/replication/log/change-log.js';
import { addressOf } from '../../../fixtures.js';

describe('a client that follows the change feed', () => {
  const following = () => {
    const sent: ChangePageChunk[] = [];
    const effects = new Effects((effect: Effect) => {
      if (effect.effect === 'send' && effect.message.kind === 'synod:changePageChunk') sent.push(effect.message as ChangePageChunk);
    });
    const node = { now: 0, next: 0, changes: new ChangeLog(), health: new ReplicaHealth({ next: 0, time: 0 }) };
    const context = { now: () => node.now } as unknown as ActorContext;
    const server = new ChangeFeedServer(context, effects, node);
    const execute = (slot: number): void => {
      node.next = slot + 1;
      node.changes.add({ slot, time: 0, commands: new Uint8Array(1), results: new Uint8Array(1) });
      server.moreExecuted();
    };
    const ask = (slot: number): void => {
      server['synod:changePageRequest']({ kind: 'synod:changePageRequest', reader: slot, slot, at: 0 }, addressOf('client', 'proposer'));
    };
    const replies = (): readonly ChangePageChunk[] => sent.splice(0);
    return { node, server, execute, ask, replies };
  };

  test('waits for new entries or for one second, and is never moved backwards by a lagging learner', () => {
    const { node, server, execute, ask, replies } = following();
    execute(3);
    ask(0);
    expect(replies()).toMatchObject([{ slot: 0, next: 4 }]);
    ask(4);
    ask(9);
    expect(replies()).toEqual([]);
    execute(5);
    expect(replies()).toMatchObject([{ slot: 4, next: 6 }]);
    node.now = 1000;
    server['synod:longPollTimer']();
    expect(replies()).toMatchObject([{ slot: 9, next: 9 }]);
  });

  test('gets an empty reply at once if 10 000 others already wait', () => {
    const { ask, replies } = following();
    for (let slot = 0; slot < 10_000; slot++) ask(slot);
    expect(replies()).toEqual([]);
    ask(10_000);
    expect(replies()).toMatchObject([{ slot: 10_000, next: 10_000 }]);
  });

  test('gets no reply from a learner that most others contradict', () => {
    const { node, execute, ask, replies } = following();
    execute(3);
    node.health.report({ kind: 'suspected', cause: 'outvoted', slot: 0, reason: '' });
    ask(0);
    expect(replies()).toEqual([]);
  });

  test('is notified at once if the requested slots were truncated', () => {
    const { node, ask, replies } = following();
    node.next = 7;
    node.changes.restore(7);
    ask(5);
    expect(replies()).toMatchObject([{ slot: 5, first: 7 }]);
  });
});
