import { describe, expect, test } from 'vitest';
import { batch, watching } from '../watching.js';

describe('Agreement', () => {
  test('is violated by entries that differ only in the session floor, which determines the results that the session discards', () => {
    const { violations, trace } = watching('Agreement');
    for (const [slot, floor] of [2, 3].entries())
      trace('a', { event: 'apply', slot: 7, entry: { ...batch('x'), floor }, repeated: slot > 0 });
    expect(violations).toHaveLength(1);
  });

  test('holds when one entry is chosen, executed, and chosen again by another leader', () => {
    const { violations, vote, accepted, choose, apply } = watching('Agreement');
    for (const node of ['a', 'b']) {
      vote(node, '1.a', 4, 'xy');
      accepted(node, '1.a', 4, 2);
    }
    choose('a', '1.a', 4, 'xy');
    apply('b', 5, 'y');
    choose('b', '2.b', 5, 'y');
    expect(violations).toEqual([]);
  });

  test('holds if an acceptor votes for another entry at the same ballot after a crash erased its vote', () => {
    const { violations, vote, accepted, restart } = watching('Agreement');
    vote('a', '1.a', 0, 'x');
    accepted('a', '1.a', 0);
    for (const node of ['b', 'c']) vote(node, '1.a', 0, 'y');
    accepted('c', '1.a', 0);
    restart('b');
    vote('b', '1.a', 0, 'x');
    accepted('b', '1.a', 0);
    for (const node of ['a', 'b']) {
      vote(node, '2.b', 0, 'x');
      accepted(node, '2.b', 0);
    }
    expect(violations).toEqual([]);
  });

  test('is violated if a second entry is chosen in a slot, even if no node learns it', () => {
    const { violations, vote, accepted } = watching('Agreement');
    vote('a', '1.a', 0, 'x');
    vote('b', '1.a', 0, 'x');
    for (const node of ['a', 'b']) accepted(node, '1.a', 0);
    for (const node of ['b', 'c']) {
      vote(node, '2.c', 0, 'y');
      accepted(node, '2.c', 0);
    }
    const [x, y] = [120, 121].map((seq) => `batch ${seq} of session 1 at log time 1`);
    expect(violations).toEqual([`slot 0: a quorum voted for ${x}, a quorum voted for ${y}`]);
  });

  test('is violated by a learner that executes an entry other than the chosen one', () => {
    const { violations, choose, apply } = watching('Agreement');
    choose('a', '1.a', 4, 'x');
    apply('b', 4, 'y');
    const [x, y] = [120, 121].map((seq) => `batch ${seq} of session 1 at log time 1`);
    expect(violations).toEqual([`slot 4: a considered chosen ${x}, b executed ${y}`]);
  });
});
