import { colocated } from '@synod/core';
import { AddressBook, type Effect, Effects } from '@synod/core/consensus';
import { expect, test } from 'vitest';
import { SlowHandlers } from '../../../packages/core/src/actor/slow-handlers.js';
import type { Backlog } from '../../../packages/core/src/consensus/multi-paxos/leader/phase-2/backlog.js';
import { Decisions } from '../../../packages/core/src/consensus/multi-paxos/leader/phase-2/decision-announcer.js';
import type { Phase2 } from '../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2.js';
import type { Phase2Context } from '../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import { placementOf } from '../../../packages/core/src/consensus/multi-paxos/role-placement.js';

/** Returns the effects of leader A when a slot is chosen, after its learner twice took `ms` for a message of this kind. */
const effectsAfter = (kind: string, ms: number): readonly string[] => {
  const addresses = new AddressBook();
  const address = (role: string, node = 'A') => addresses.of(node, 'group', role);
  const slowHandlers = new SlowHandlers();
  for (let run = 0; run < 2; run++) slowHandlers.record({ from: address('leader'), to: address('learner'), message: { kind } }, ms);
  const effects: Effect[] = [];
  const leader = {
    context: { self: address('leader'), address, shared: () => slowHandlers },
    effects: new Effects((effect) => effects.push(effect)),
    placement: placementOf(colocated(['A', 'B', 'C'])),
    options: { commitDelay: 5 },
    truncation: { below: 0 },
    first: 0,
  } as unknown as Phase2Context;
  new Decisions(leader, { commit: 1, carried: 0 } as Phase2, { resume: () => {} } as Backlog).chosen(0, []);
  return effects.map((effect) => (effect.effect === 'send' ? `${effect.message.kind} to ${effect.to.node}` : effect.effect));
};

test('followers get the commit index immediately if execution is slow, so that they execute in parallel with the leader', () => {
  expect(effectsAfter('decided', 400)).toEqual(['decided to A', 'heartbeat to A', 'heartbeat to B', 'heartbeat to C']);
});

test('the commit index waits for the next proposal if execution is fast, even if queries are slow', () => {
  expect(effectsAfter('decided', 0.1)).toEqual(['decided to A', 'startTimer']);
  expect(effectsAfter('query', 400)).toEqual(['decided to A', 'startTimer']);
});
