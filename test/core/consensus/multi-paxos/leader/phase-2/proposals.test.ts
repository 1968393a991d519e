import { describe, expect, test } from 'vitest';
import { Proposals } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/phase-2/proposals.js';
import type { Accept } from '../../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import type { Entry } from '../../../../../../packages/core/src/replication/log/entry.js';
import { entryOf } from '../../../fixtures.js';
import { ABC_PLACEMENT, entryOfBytes, Phase2Bench } from '../phase-2-bench.js';

const acceptsOf = ({ sent }: Phase2Bench): readonly string[] => sent.filter((line) => line.startsWith('accept '));

describe('proposals', () => {
  const proposalsOf = (sparing?: 'sparing', slots = 100) => {
    const leader = new Phase2Bench('a', ABC_PLACEMENT, { window: { slots, bytes: 1e9 } });
    return { leader, proposals: new Proposals(leader.context, sparing) };
  };

  test('go to all acceptors, or first to a minimal quorum if acceptors are spared', () => {
    const sent = ([undefined, 'sparing'] as const).map((sparing) => {
      const { leader, proposals } = proposalsOf(sparing);
      proposals.beat(0, new Set(['a', 'b', 'c']));
      for (const value of 'xy') proposals.propose([entryOf(value)]);
      return leader.sent.length;
    });
    expect(sent).toEqual([6, 5]);
  });

  test('never let acceptors truncate a slot in which they must vote', () => {
    const { leader, proposals } = proposalsOf();
    proposals.propose([entryOf('x')]);
    expect(leader.messages.map(({ message }) => (message as Accept).truncate)).toEqual([5, 5, 5]);
  });

  test('are sent gradually if they exceed both the window and the resend limit', () => {
    const sent = [2, 10].map((slots) => {
      const { leader, proposals } = proposalsOf(undefined, slots);
      proposals.propose(new Array<Entry>(5).fill(entryOfBytes(1024 * 1024)));
      return acceptsOf(leader).length;
    });
    expect(sent).toEqual([9, 15]);
  });

  test('are reported as chosen only once', () => {
    const { leader, proposals } = proposalsOf();
    proposals.propose([entryOf('x')]);
    for (const node of ['a', 'b', 'c']) proposals.accepted(node, 5, 1);
    expect(leader.chosen).toBe(1);
  });
});

test('proposals that were too many to send at once are sent with the next heartbeat, without waiting for the retry interval', () => {
  const leader = new Phase2Bench('a', ABC_PLACEMENT, { window: { slots: 2, bytes: 1e9 } });
  const proposals = new Proposals(leader.context);
  proposals.propose(new Array<Entry>(5).fill(entryOfBytes(1024 * 1024)));
  expect(acceptsOf(leader)).toHaveLength(9);
  proposals.beat(0);
  expect(acceptsOf(leader)).toHaveLength(6);
});
