import { colocated, topology } from '@synod/core';
import { type Effect, Effects } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { AddressBook } from '../../../../../../packages/core/src/actor/address.js';
import { SlowHandlers } from '../../../../../../packages/core/src/actor/slow-handlers.js';
import type { Backlog } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/backlog.js';
import { DecisionAnnouncer } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/decision-announcer.js';
import type { Phase2Context } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import type { Phase2 } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/proposals.js';
import { placementOf } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { entryOf } from '../../../fixtures.js';
import { ABC_PLACEMENT, Phase2Bench } from '../phase-2-bench.js';

describe('a leader announces chosen entries', () => {
  const decisionsOf = (node: string, placement = ABC_PLACEMENT) => {
    const leader = new Phase2Bench(node, placement);
    const phase2 = { commit: 5, carried: 0, proposedAt: Number.NEGATIVE_INFINITY };
    return { leader, phase2, decisions: new DecisionAnnouncer(leader.context, phase2 as Phase2, { scheduleFlush: () => {} } as Backlog) };
  };

  test('once to each learner without a local acceptor, and to its own learner', () => {
    const placement = placementOf(topology({ a: ['*'], b: ['acceptor', 'leader'], l: ['leader', 'learner'], m: ['learner'] }));
    const sent = ['a', 'b', 'l'].map((node) => {
      const { leader, decisions } = decisionsOf(node, placement);
      decisions.chosen(0, [entryOf('x')]);
      return leader.sent;
    });
    expect(sent).toEqual([
      ['decided → a', 'decided → l', 'decided → m'],
      ['decided → l', 'decided → m'],
      ['decided → l', 'decided → m'],
    ]);
  });

  describe('except to a learner that copies a state', () => {
    const REPORT = { kind: 'synod:progressReport', applied: 1, snapshot: 1 } as const;
    const pausing = (node = 'm') => {
      const { leader, decisions } = decisionsOf('a', placementOf(topology({ a: ['*'], b: ['*'], l: ['learner'], m: ['learner'] })));
      decisions.onProgressReport({ ...REPORT, isCopying: true }, node);
      const answers = leader.messages.map(({ message }) => message);
      const receivers = (): readonly string[] => {
        decisions.chosen(5, [entryOf('x')]);
        return leader.messages.flatMap(({ to, message }) => (message.kind === 'decided' && message.entries.length > 0 ? [to.node] : []));
      };
      return { leader, decisions, answers, receivers };
    };

    test('which gets only the commit index', () => {
      const { answers, receivers } = pausing();
      expect([answers, receivers()]).toEqual([[{ kind: 'decided', first: 5, entries: [], answer: false }], ['a', 'l']]);
    });

    test('until it reports no copy, as after an installation or a restart', () => {
      const { decisions, receivers } = pausing();
      decisions.onProgressReport(REPORT, 'm');
      expect(receivers()).toEqual(['a', 'l', 'm']);
    });

    test('until it has been silent for 5 s, as after a crash', () => {
      const { leader, receivers } = pausing();
      leader.now = 4999;
      expect(receivers()).toEqual(['a', 'l']);
      leader.now = 5000;
      expect(receivers()).toEqual(['a', 'l', 'm']);
    });

    test('but a voter still gets its heartbeats', () => {
      const { leader, decisions, answers } = pausing('b');
      decisions.heartbeat(1, 5);
      expect([answers, leader.sent]).toEqual([[], ['heartbeat → a', 'heartbeat → b']]);
    });
  });

  test('to acceptors after a short delay, unless a heartbeat or a proposal has carried the commit index', () => {
    const heartbeats = (announced: number, carried: number): readonly number[] => {
      const { leader, phase2, decisions } = decisionsOf('a');
      if (announced > 0) decisions.heartbeat(1, announced);
      phase2.carried = carried;
      leader.sent;
      decisions.announce();
      const atOnce = leader.sent.length;
      if (atOnce === 0) decisions.onCommitAnnouncementTimer();
      return [atOnce, leader.sent.length];
    };
    expect([heartbeats(5, 3), heartbeats(3, 5), heartbeats(3, 4)]).toEqual([
      [0, 0],
      [0, 0],
      [3, 0],
    ]);
    const { leader, phase2, decisions } = decisionsOf('a');
    phase2.commit = 6;
    for (let times = 0; times < 2; times++) decisions.chosen(0, [entryOf('x')]);
    expect(leader.timers).toHaveLength(1);
    leader.sent;
    decisions.onCommitAnnouncementTimer();
    expect(leader.sent).toHaveLength(3);
  });

  test('at once to a waiting follower: the next slot, and its own commands for a limited number of slots', () => {
    const { leader, phase2, decisions } = decisionsOf('a');
    Object.assign(phase2, { next: 7, carried: 5 });
    decisions.onFollowerMustKeepUp({ kind: 'synod:followerMustKeepUp' }, leader.context.context.address('acceptor', 'b'));
    const isAnnounced = (slot: number, origin: string): boolean => {
      phase2.commit = slot + 1;
      decisions.chosen(slot, [{ ...entryOf('x'), origin }]);
      return leader.sent.includes('heartbeat → b');
    };
    expect([isAnnounced(7, 'c'), isAnnounced(8, 'c'), isAnnounced(23, 'b'), isAnnounced(24, 'b')]).toEqual([true, false, true, false]);
  });
});

/** Returns the effects of leader A when a slot is chosen, after its learner twice took `ms` for a message of this kind. */
const effectsAfter = (kind: string, ms: number): readonly string[] => {
  const addresses = new AddressBook();
  const address = (role: string, node = 'A') => addresses.of(node, 'group', role);
  const slowHandlers = new SlowHandlers();
  for (let run = 0; run < 2; run++) slowHandlers.record({ from: address('leader'), to: address('learner'), message: { kind } }, ms);
  const effects: Effect[] = [];
  const leader = {
    context: { self: address('leader'), address, shared: (type: new () => unknown) => (type === SlowHandlers ? slowHandlers : new type()) },
    effects: new Effects((effect) => effects.push(effect)),
    placement: placementOf(colocated(['A', 'B', 'C'])),
    options: { commitDelay: 5 },
    truncation: { below: 0 },
    first: 0,
  } as unknown as Phase2Context;
  new DecisionAnnouncer(leader, { commit: 1, carried: 0 } as Phase2, { scheduleFlush: () => {} } as Backlog).chosen(0, []);
  return effects.map((effect) => (effect.effect === 'send' ? `${effect.message.kind} to ${effect.to.node}` : effect.effect));
};

test('followers get the commit index immediately if execution is slow, so that they execute in parallel with the leader', () => {
  expect(effectsAfter('decided', 400)).toEqual(['decided to A', 'heartbeat to A', 'heartbeat to B', 'heartbeat to C']);
});

test('the commit index waits for the next proposal if execution is fast, even if queries are slow', () => {
  expect(effectsAfter('decided', 0.1)).toEqual(['decided to A', 'startTimer']);
  expect(effectsAfter('query', 400)).toEqual(['decided to A', 'startTimer']);
});
