import { type ActorContext, Effects } from '@synod/core/consensus';
import { SeededRandom } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { PendingMemberChange } from '../../../../../packages/core/src/consensus/multi-paxos/members/pending-member-change.js';
import type {
  ChangeMembers,
  MembersAre,
  MembersWish,
  MultiPaxosMessage,
} from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import type { LeaderHint } from '../../../../../packages/core/src/consensus/multi-paxos/proposer/leader-hint.js';
import { addressOf } from '../../fixtures.js';

const TICK_MS = 100;
const DURATION_MS = 20_000;

/** Keeps a change pending for 20 s, and returns the times at which the proposer suspected the leader. */
const suspicionTimes = (retry: number, leader: 'responds' | 'is silent'): readonly number[] => {
  let now = 0;
  const times: number[] = [];
  const requestIds: number[] = [];
  const context = {
    now: () => now,
    random: new SeededRandom(1),
    self: addressOf('a', 'proposer'),
    address: (role: 'leader', node = 'a') => addressOf(node, role),
  } as unknown as ActorContext;
  const effects = new Effects<MultiPaxosMessage>((effect) => {
    if ('message' in effect && effect.message.kind === 'changeMembers') requestIds.push((effect.message as ChangeMembers).id);
  });
  const hint = { leader: 'b', suspectLeader: () => times.push(now) } as unknown as LeaderHint;
  const change = new PendingMemberChange(context, effects, hint, { retry });
  change.begin({ deadline: 2 * DURATION_MS } as MembersWish);
  for (now = TICK_MS; now <= DURATION_MS; now += TICK_MS) {
    if (leader === 'responds') for (const id of requestIds.splice(0)) change.answered({ id, status: 'waiting', reason: '' } as MembersAre);
    change.tick(now);
  }
  return times;
};

test.each([300, 3000, 4000])('a leader that responds is never suspected, with a resend interval of %i ms', (retry) => {
  expect(suspicionTimes(retry, 'responds')).toEqual([]);
});

test('a silent leader is suspected after 3 s, or after two resend intervals if these are longer', () => {
  expect(suspicionTimes(300, 'is silent').slice(0, 2)).toEqual([3000, 6000]);
  expect(suspicionTimes(4000, 'is silent')).toEqual([8000, 16_000]);
});
