import { describe, expect, test } from 'vitest';
import { PendingTransfer } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/pending-transfer.js';

describe('the target of a leadership transfer is caught up', () => {
  const asked = { kind: 'synod:transferLeadership', to: 'b', within: 4000, otherwise: 'stay' } as const;

  test('once it reports, after the request, that it has executed all slots chosen before the request', () => {
    const transfer = new PendingTransfer({ commit: 10 }, asked, 1000);
    expect(transfer.isCaughtUp({ applied: 9, at: 1005 }, 1005)).toBe(false);
    expect(transfer.isCaughtUp({ applied: 10, at: 1005 }, 1005)).toBe(true);
    expect(transfer.isCaughtUp({ applied: 10, at: 900 }, 1005)).toBe(false);
    expect(transfer.isCaughtUp(undefined, 1005)).toBe(false);
  });

  test('according to its last report if it runs a release that does not reply', () => {
    const transfer = new PendingTransfer({ commit: 10 }, asked, 1000);
    expect(transfer.isCaughtUp({ applied: 10, at: 900 }, 1300)).toBe(true);
    expect(transfer.isCaughtUp({ applied: 9, at: 900 }, 1300)).toBe(false);
  });

  test('only if it keeps up with the slots that are chosen during a long transfer', () => {
    const leading = { commit: 10 };
    const transfer = new PendingTransfer(leading, asked, 0);
    leading.commit = 500;
    transfer.raiseCatchUpTarget(600);
    transfer.raiseCatchUpTarget(1200);
    expect(transfer.isCaughtUp({ applied: 10, at: 1200 }, 1200)).toBe(false);
    expect(transfer.isCaughtUp({ applied: 500, at: 1200 }, 1200)).toBe(true);
  });
});

test('the goal of a transfer rises only every 500 ms, to the commit index of the previous step', () => {
  const leading = { commit: 10 };
  const transfer = new PendingTransfer(leading, { kind: 'synod:transferLeadership', to: 'b', within: 4000, otherwise: 'stay' }, 0);
  leading.commit = 20;
  const isEnoughAt = (now: number): boolean => {
    transfer.raiseCatchUpTarget(now);
    return transfer.isCaughtUp({ applied: 10, at: 0 }, now);
  };
  expect([0, 499, 500, 999, 1000].map(isEnoughAt)).toEqual([true, true, true, true, false]);
});
