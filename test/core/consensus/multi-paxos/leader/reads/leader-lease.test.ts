import { describe, expect, test } from 'vitest';
import type { Phase2Context } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/phase-2-context.js';
import { LeaderLease } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/reads/leader-lease.js';
import { leaseTime, withDefaults } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { addressOf, ballotOf } from '../../../fixtures.js';

const two = (nodes: ReadonlySet<string>): boolean => nodes.size >= 2;

describe('a lease', () => {
  const leased = (reads: 'lease' | 'index' = 'lease') => {
    const options = withDefaults({ reads });
    const sent: string[] = [];
    const leader = {
      now: 0,
      options,
      ballot: ballotOf('1.A'),
      placement: { acceptors: ['a', 'b', 'c'] },
      context: { now: () => leader.now, address: (role: string, node: string) => addressOf(node, role) },
      effects: { send: ({ node }: { node: string }, { kind }: { kind: string }) => sent.push(`${kind} ${node}`) },
    };
    return { leader, sent, lease: new LeaderLease(leader as unknown as Phase2Context, two), lasts: leaseTime(options), options };
  };

  test('starts at the request time of the grant that completes a quorum, regardless of late or duplicate grants', () => {
    const { leader, lease, lasts } = leased();
    const isHeldAt = (now: number): boolean => {
      leader.now = now;
      return lease.isHeld;
    };
    lease.onGranted('a', 100);
    expect(isHeldAt(100)).toBe(false);
    lease.onGranted('b', 50);
    expect([isHeldAt(50 + lasts - 1), isHeldAt(50 + lasts)]).toEqual([true, false]);
    lease.onGranted('a', 20);
    lease.onGranted('b', 20);
    expect(isHeldAt(50 + lasts - 1)).toBe(true);
    lease.onGranted('c', 80);
    expect([isHeldAt(80 + lasts - 1), isHeldAt(80 + lasts)]).toEqual([true, false]);
    lease.end();
    expect(isHeldAt(80)).toBe(false);
  });

  test('is renewed with each heartbeat at acceptors that grant it, rarely at others, and never if leases are off', () => {
    const { leader, lease, sent, options } = leased();
    const asks = (now: number): readonly string[] => {
      leader.now = now;
      lease.renew();
      return sent.splice(0);
    };
    expect(asks(1000)).toEqual(['synod:leaseRequest a', 'synod:leaseRequest b', 'synod:leaseRequest c']);
    lease.onGranted('a', 1000);
    expect(asks(1001)).toEqual(['synod:leaseRequest a']);
    expect(asks(1000 + options.retry)).toEqual(['synod:leaseRequest a', 'synod:leaseRequest b', 'synod:leaseRequest c']);
    const none = leased('index');
    none.lease.renew();
    expect(none.sent).toEqual([]);
  });
});
