import { colocated } from '@synod/core';
import type { Address, Ballot } from '@synod/core/consensus';
import { extended } from '@synod/core/internal';
import { Leader, type LeaderMessage, MembershipView } from '@synod/core/multi-paxos';
import { describe, expect, test, vi } from 'vitest';
import type { MembershipUpdate } from '../../../../../packages/core/src/consensus/membership/dependent-groups.js';
import type { LeaderFeature, LeaderFeatureClass } from '../../../../../packages/core/src/consensus/multi-paxos/leader/leader-feature.js';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import type { TransferLeadership } from '../../../../../packages/core/src/wiring/protocol.js';
import { changingTo, membershipViewOf } from '../../fixtures.js';
import { RoleBench } from '../../role-bench.js';
import { LeaderBench, learnerStateOf, requestOf } from './leader-bench.js';

test.each([false, true])('a subclass overrides a handler, and calls it through super (extended: %s)', (isExtended) => {
  const eras: number[] = [];
  class ObservingLeader extends Leader {
    override members(message: MembershipUpdate, from: Address): void {
      eras.push(this.membershipView.membership.newest.era);
      super.members(message, from);
      eras.push(this.membershipView.membership.newest.era);
    }
  }
  const t = new LeaderBench({ leaderClass: ObservingLeader });
  if (isExtended) t.role = extended<LeaderMessage, never>(t.role as Leader, {});
  t.receive({ kind: 'members', membership: changingTo(['a', 'b']) });
  expect(eras).toEqual([0, 1]);
});

test('a subclass intercepts the transfer that a repair of the local learner requests once per ballot and repair', () => {
  const requests: TransferLeadership[] = [];
  class StayingLeader extends Leader {
    override 'synod:transferLeadership'(request: TransferLeadership): void {
      requests.push(request);
    }
  }
  const t = LeaderBench.active({ leaderClass: StayingLeader });
  const repairing = learnerStateOf({ isRepairing: true, behind: 1 });
  t.receive(repairing).receive(repairing);
  expect(requests).toMatchObject([{ otherwise: 'stay' }]);
  t.receive({ kind: 'synod:localReplicaRepaired' }).receive(repairing);
  expect(requests).toHaveLength(2);
});

test('a subclass that hides its ballot prevents the transfer for a repair', () => {
  class HidingLeader extends Leader {
    override get leads(): Ballot | undefined {
      return undefined;
    }
  }
  const transfersOf = (leaderClass: typeof Leader): number => {
    const t = LeaderBench.active({ leaderClass });
    const transferLeadership = vi.spyOn(t.role as Leader, 'synod:transferLeadership');
    t.receive(learnerStateOf({ isRepairing: true, behind: 1 }));
    return transferLeadership.mock.calls.length;
  };
  expect([Leader, HidingLeader].map(transfersOf)).toEqual([1, 0]);
});

test('a message for a feature goes to the component that a subclass returns from part', () => {
  class FeaturelessLeader extends Leader {
    protected override part<Feature extends LeaderFeature>(_: LeaderFeatureClass<Feature>): Feature | undefined {
      return undefined;
    }
  }
  const proposedBy = (leaderClass: typeof Leader): number =>
    LeaderBench.active({ leaderClass }).receive({ kind: 'synod:noopFillRequest', slot: 12 }, 'learner@b').proposed().length;
  expect([Leader, FeaturelessLeader].map(proposedBy)).toEqual([2, 0]);
});

describe('a subclass that overrides membershipView', () => {
  const withoutThisNode = membershipViewOf(colocated(['b', 'c', 'x']));
  class OutsideLeader extends Leader {
    protected override get membershipView(): MembershipView {
      return withoutThisNode;
    }
  }

  test('decides whether the node keeps enrolling', () => {
    const retriesOf = (leaderClass: typeof Leader): number => {
      const t = new RoleBench('leader');
      const leader = new leaderClass(t.context, t.effects, membershipViewOf(), DEFAULTS);
      t.role = leader;
      leader.start();
      return t.clear().receive({ kind: 'synod:recordDataDirectoryRetryTimer' }).take('enrol').length;
    };
    expect([Leader, OutsideLeader].map(retriesOf)).toEqual([3, 0]);
  });

  test('decides whether a joining node ends quiescence', () => {
    const staysQuiescent = (leaderClass: typeof Leader): boolean =>
      LeaderBench.active({ leaderClass }).quiesce().receive({ kind: 'synod:nonMemberAvailable', generation: 'new' }, 'acceptor@x')
        .isQuiescent;
    expect([Leader, OutsideLeader].map(staysQuiescent)).toEqual([true, false]);
  });

  test("decides whether another node's learner may request the initial state", () => {
    class LearnerlessLeader extends Leader {
      protected override get membershipView(): MembershipView {
        return MembershipView.of({ acceptors: ['a', 'b', 'c'], learners: ['b'], quorum: super.membershipView.quorum });
      }
    }
    const lookupsOf = (leaderClass: typeof Leader): number => {
      const initialState = vi.fn(() => undefined);
      const t = LeaderBench.active({ leaderClass, strategies: { initialState } });
      initialState.mockClear();
      t.receive({ kind: 'synod:initialStateRequest' }, 'learner@b');
      return initialState.mock.calls.length;
    };
    expect([Leader, LearnerlessLeader].map(lookupsOf)).toEqual([0, 1]);
  });

  test('is consulted by the constructor, where it may call super, and not for a command', () => {
    const views: MembershipView[] = [];
    class ObservingLeader extends Leader {
      protected override get membershipView(): MembershipView {
        views.push(super.membershipView);
        return super.membershipView;
      }
    }
    const t = LeaderBench.active({ leaderClass: ObservingLeader });
    expect(t.receive(requestOf(1)).receive({ kind: 'synod:flushProposals' }).proposed()).toHaveLength(1);
    expect(views.map(({ learners }) => learners)).toEqual([['a', 'b', 'c']]);
  });
});

test('the class has its exported name', () => {
  expect(Leader.name).toBe('Leader');
});
