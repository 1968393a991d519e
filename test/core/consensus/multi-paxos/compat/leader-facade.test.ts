import { type Address, extended } from '@synod/core/consensus';
import { Leader, type LeaderMessage, type MembershipUpdate } from '@synod/core/multi-paxos';
import { expect, test } from 'vitest';
import type { TransferLeadership } from '../../../../../packages/core/src/wiring/protocol.js';
import { changingTo } from '../../fixtures.js';
import { LeaderBench, learnerStateOf } from '../leader/leader-bench.js';

test.each([false, true])('a subclass overrides a handler, and calls it through super (extended: %s)', (isExtended) => {
  const eras: number[] = [];
  class ObservingLeader extends Leader {
    override members(message: MembershipUpdate, from: Address): void {
      eras.push(this.roster.membership.newest.era);
      super.members(message, from);
      eras.push(this.roster.membership.newest.era);
    }
  }
  const t = new LeaderBench({ leaderClass: ObservingLeader });
  if (isExtended) t.role = extended<LeaderMessage, never>(t.role as Leader, {});
  t.receive({ kind: 'members', membership: changingTo(['a', 'b']) });
  expect(eras).toEqual([0, 1]);
});

test('a subclass intercepts the campaign that follows a report of truncated slots', () => {
  const reasons: string[] = [];
  class StayingLeader extends Leader {
    override standAgain(reason: string): void {
      reasons.push(reason);
    }
  }
  const t = LeaderBench.active({ leaderClass: StayingLeader });
  t.receive({ kind: 'truncated', ballot: t.ballot, below: 99 }, 'acceptor@b');
  expect([reasons, t.gauges.phase]).toEqual([['an acceptor has truncated its log below slot 99'], 'active']);
});

test('a subclass intercepts the transfer that a repair of the local learner requests once per ballot and repair', () => {
  const requests: TransferLeadership[] = [];
  class StayingLeader extends Leader {
    override handOver(request: TransferLeadership): void {
      requests.push(request);
    }
  }
  const t = LeaderBench.active({ leaderClass: StayingLeader });
  const repairing = learnerStateOf({ isRepairing: true, behind: 1 });
  t.receive(repairing).receive(repairing);
  expect(requests).toMatchObject([{ otherwise: 'stay' }]);
  t.receive({ kind: 'repaired' }).receive(repairing);
  expect(requests).toHaveLength(2);
});
