import { describe, expect, test } from 'vitest';
import { watching } from '../watching.js';

describe('LearnSound', () => {
  test('holds for an entry with reported votes from a majority at one ballot, even after truncation', () => {
    const { violations, accepted, vote, apply, truncate } = watching('LearnSound');
    for (const node of ['a', 'b']) {
      vote(node, '1.a', 0, 'x');
      accepted(node, '1.a', 0);
    }
    apply('c', 0, 'x');
    vote('b', '2.b', 0, 'x');
    for (const node of ['b', 'c']) accepted(node, '2.b', 0);
    for (const node of ['a', 'b', 'c']) truncate(node, 1);
    apply('b', 0, 'x');
    expect(violations).toEqual([]);
  });

  test('counts the vote that an acceptor reports, not an earlier one at the same ballot that a crash erased', () => {
    const { violations, accepted, vote, apply, restart } = watching('LearnSound');
    vote('a', '1.a', 0, 'x');
    accepted('a', '1.a', 0);
    vote('b', '1.a', 0, 'y');
    restart('b');
    vote('b', '1.a', 0, 'x');
    accepted('b', '1.a', 0);
    apply('c', 0, 'x');
    expect(violations).toEqual([]);
  });

  test('counts a vote that is delivered after its acceptor has restarted on an old copy of its data', () => {
    const { violations, accepted, vote, apply, restart } = watching('LearnSound');
    for (const node of ['a', 'b']) vote(node, '1.a', 0, 'x');
    restart('b');
    for (const node of ['a', 'b']) accepted(node, '1.a', 0);
    apply('c', 0, 'x');
    expect(violations).toEqual([]);
  });

  test('is violated by executing an entry without a quorum; votes at different ballots or from non-members do not add up', () => {
    const { violations, accepted, vote, apply } = watching('LearnSound');
    vote('a', '1.a', 0, 'x');
    accepted('a', '1.a', 0);
    accepted('a', '1.a', 0);
    vote('x', '1.a', 0, 'x');
    accepted('x', '1.a', 0);
    vote('b', '2.b', 0, 'x');
    accepted('b', '2.b', 0);
    apply('c', 0, 'x');
    expect(violations).toEqual([
      'c executed batch 120 of session 1 at log time 1 in slot 0, where it was not chosen: no leader or learner had received a quorum of votes for it',
    ]);
  });

  test('is violated by an acknowledgment of a vote that was never cast', () => {
    const { violations, accepted, vote, apply } = watching('LearnSound');
    vote('a', '1.a', 0, 'x');
    for (const node of ['a', 'b']) accepted(node, '1.a', 0);
    apply('a', 0, 'x');
    expect(violations).toHaveLength(1);
  });
});
