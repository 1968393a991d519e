import { topology } from '@synod/core';
import { always, type Fault, listWorkload, simulate } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { byTier } from '../support/tier.js';
import { plainList } from './plain-list.js';

const dying = (name: string, nodes: readonly string[]): Fault => ({
  name,
  kind: 'process',
  begin: (world) => {
    for (const node of nodes) world.crash(node);
    return () => {
      for (const node of nodes) world.restart(node);
    };
  },
});

/**
 * The leader starts at the slot that the learners have executed, and then all learners restart without a snapshot. The earlier entries
 * exist only as votes, which no acceptor can confirm as chosen under the new ballot. A leader without a local learner must recover them
 * with another phase 1.
 */
test("learners that all lose the entries chosen before the current leader's term learn them again", () => {
  const placed = topology({
    a: ['acceptor', 'proposer'],
    l: ['leader', 'proposer'],
    x: ['learner', 'proposer'],
    y: ['learner', 'proposer'],
  });
  const faults = [dying('the leader dies', ['l']), dying('the learners die', ['x', 'y'])];
  for (let seed = 0; seed < byTier(2, 5); seed++) {
    const {
      verdict,
      operations,
      faults: happened,
    } = simulate({
      seed,
      ...plainList(placed),
      workload: listWorkload(0),
      faults,
      plan: [
        { number: 0, fault: 'the leader dies', at: 2000, lasts: 100 },
        { number: 1, fault: 'the learners die', at: 5000, lasts: 100 },
      ],
      duration: 6000,
      clients: 1,
      think: always(100),
    });
    expect([seed, verdict]).toEqual([seed, { verdict: 'passed' }]);
    expect(happened).toEqual({ 'the leader dies': 1, 'the learners die': 1 });
    expect(operations.filter(({ outcome }) => outcome === 'done').length).toBeGreaterThan(20);
  }
});

/** A proposer must not rotate through leaders and learners in lockstep: with two of each, it would never try half of the pairs. */
test('with one leader and one learner down, the remaining ones answer commands and queries from every other node', () => {
  const placed = topology({
    a: ['acceptor', 'proposer'],
    b: ['acceptor', 'proposer'],
    c: ['acceptor', 'proposer'],
    k: ['leader', 'proposer'],
    l: ['leader', 'proposer'],
    x: ['learner', 'proposer'],
    y: ['learner', 'proposer'],
  });
  const pairs = ['k', 'l'].flatMap((leader) => ['x', 'y'].map((learner) => [leader, learner]));
  for (const [seed, pair] of pairs.entries()) {
    const { verdict, operations } = simulate({
      seed,
      ...plainList(placed),
      workload: listWorkload(500),
      clientNodes: ['outside'],
      faults: [dying('they die', pair)],
      plan: [{ number: 0, fault: 'they die', at: 1000, lasts: 15_000 }],
      duration: 16_000,
      clients: 1,
      think: always(100),
    });
    expect([pair, verdict]).toEqual([pair, { verdict: 'passed' }]);
    const asked = operations.filter(({ invokedAt }) => invokedAt > 4000 && invokedAt < 14_000);
    expect(asked.filter(({ outcome }) => outcome !== 'done')).toEqual([]);
    expect(asked.length).toBeGreaterThan(10);
  }
});
