import { describe, expect, test } from 'vitest';
import type { DecisionAnnouncer } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/decision-announcer.js';
import type { Phase2 } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/proposals.js';
import { LinearizableReads } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/reads/linearizable-reads.js';
import type { ReadIndexRequest } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import type { MultiPaxosOptions } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { ABC_PLACEMENT, Phase2Bench } from '../phase-2-bench.js';

const localRead = (id: number, origin = 'a'): ReadIndexRequest => ({ kind: 'synod:readIndexRequest', hops: 0, origin, id, queries: [] });

describe('a leader that receives reads', () => {
  const readsOf = (options: Partial<MultiPaxosOptions> = {}) => {
    const leader = new Phase2Bench('a', ABC_PLACEMENT, options);
    const phase2 = { commit: 5, isReadQuorum: ABC_PLACEMENT.quorum.isPhase2 } as unknown as Phase2;
    const asked: string[] = [];
    const decisions = {
      votes: { announcedEnd: 0 },
      heartbeat: () => void asked.push('heartbeat'),
      announce: () => void asked.push('announce'),
    };
    return {
      reads: new LinearizableReads(leader.context, phase2, decisions as unknown as DecisionAnnouncer, () => 'lease'),
      asked,
      ballot: leader.context.ballot,
    };
  };

  test('confirms all reads of a turn with one heartbeat, and sends none without reads', () => {
    const { reads, asked } = readsOf();
    reads.begin([]);
    reads.begin([localRead(1), localRead(2)]);
    expect(asked).toEqual(['heartbeat']);
  });

  test('sends no heartbeat while it has a lease, and announces the commit index only for remote reads', () => {
    const { reads, asked, ballot } = readsOf({ reads: 'lease' });
    for (const node of ['a', 'b']) reads.onLeaseGranted({ kind: 'leaseGranted', ballot, asked: 0 }, { group: 'g', role: 'acceptor', node });
    reads.begin([localRead(1)]);
    expect(asked).toEqual([]);
    reads.begin([localRead(1, 'b')]);
    expect(asked).toEqual(['announce']);
  });
});
