import { describe, expect, test } from 'vitest';
import { promiseOf, voteOf, watching } from '../watching.js';

describe('SafeAt', () => {
  const unsafe = (who: string, at: string, value: string, lower: string, other: string, votes: string, free: string) =>
    `${who} proposes batch ${value.charCodeAt(0)} of session 1 at log time 1 in slot 0 at ballot ${at}, where at ballot ${lower} batch ${other.charCodeAt(0)} of session 1 at log time 1 is chosen or may be yet: voted for by ${votes}, with ${free} free to`;

  test('holds for the value found in phase 1, and for any value if a quorum has promised without having voted', () => {
    const { violations, propose, vote, promised } = watching('SafeAt');
    propose('a', '1.a', 0, 'x');
    vote('a', '1.a', 0, 'x');
    for (const node of ['b', 'c']) promised(node, '2.b');
    propose('b', '2.b', 0, 'y');
    for (const node of ['b', 'c']) vote(node, '2.b', 0, 'y');
    for (const node of ['a', 'c']) promised(node, '3.c');
    propose('c', '3.c', 0, 'y');
    expect(violations).toEqual([]);
  });

  test('is violated by proposing a value other than the chosen one, even if no quorum still holds the same vote (S2.2)', () => {
    const { violations, propose, vote, promised } = watching('SafeAt');
    propose('a', '1.a', 0, 'x');
    for (const node of ['a', 'b']) vote(node, '1.a', 0, 'x');
    for (const node of ['b', 'c']) promised(node, '2.b');
    propose('b', '2.b', 0, 'x');
    vote('b', '2.b', 0, 'x');
    for (const node of ['a', 'c']) promised(node, '3.c');
    propose('c', '3.c', 0, 'y');
    expect(violations).toEqual([unsafe('c', '3.c', 'y', '1.a', 'x', 'a, b', 'nobody')]);
  });

  test('is violated if too few acceptors have promised, so that a different value can still be chosen at a lower ballot', () => {
    const { violations, propose, vote, promised } = watching('SafeAt');
    propose('a', '1.a', 0, 'x');
    vote('a', '1.a', 0, 'x');
    promised('b', '2.b');
    propose('b', '2.b', 0, 'y');
    expect(violations).toEqual([unsafe('b', '2.b', 'y', '1.a', 'x', 'a', 'c')]);
  });

  test('requires the value of the highest vote, not the most frequent value (S2.3)', () => {
    const { violations, propose, vote, promised } = watching('SafeAt');
    propose('a', '1.a', 0, 'x');
    vote('a', '1.a', 0, 'x');
    for (const node of ['b', 'c']) promised(node, '2.b');
    propose('b', '2.b', 0, 'y');
    vote('c', '2.b', 0, 'y');
    for (const node of ['a', 'b']) promised(node, '3.c');
    propose('c', '3.c', 0, 'x');
    vote('b', '3.c', 0, 'x');
    for (const node of ['a', 'c']) promised(node, '4.a');
    propose('a', '4.a', 0, 'y');
    expect(violations).toEqual([]);
  });

  test('uses the state recovered after a crash: a lost promise blocks nothing, and a lost vote does not count', () => {
    const lost = watching('SafeAt');
    lost.propose('a', '1.a', 0, 'x');
    lost.vote('a', '1.a', 0, 'x');
    lost.vote('b', '1.a', 0, 'x');
    lost.restart('b');
    for (const node of ['b', 'c']) lost.promised(node, '2.b');
    lost.propose('b', '2.b', 0, 'y');
    expect(lost.violations).toEqual([]);
    const kept = watching('SafeAt');
    kept.propose('a', '1.a', 0, 'x');
    kept.vote('a', '1.a', 0, 'x');
    kept.vote('b', '1.a', 0, 'x');
    kept.restart('b', voteOf('1.a', 0, 'x'));
    for (const node of ['b', 'c']) kept.promised(node, '2.b');
    kept.propose('b', '2.b', 0, 'y');
    expect(kept.violations).toEqual([unsafe('b', '2.b', 'y', '1.a', 'x', 'a, b', 'nobody')]);
    const found = watching('SafeAt');
    found.propose('a', '1.a', 0, 'x');
    found.restart('c', promiseOf('2.b'));
    found.promised('b', '2.b');
    found.propose('b', '2.b', 0, 'y');
    expect(found.violations).toEqual([]);
  });

  test('still counts the votes on a lost disk, and expects no further votes from that acceptor', () => {
    const { violations, propose, vote, accepted, promised, wipe, restart } = watching('SafeAt');
    propose('a', '1.a', 0, 'x');
    for (const node of ['a', 'b']) {
      vote(node, '1.a', 0, 'x');
      accepted(node, '1.a', 0);
    }
    wipe('b');
    restart('b');
    for (const node of ['b', 'c']) promised(node, '2.c');
    propose('c', '2.c', 0, 'y');
    expect(violations).toEqual([unsafe('c', '2.c', 'y', '1.a', 'x', 'a, b', 'nobody')]);
  });

  test('discards the slots that every acceptor has truncated', () => {
    const { violations, propose, vote, truncate } = watching('SafeAt');
    propose('a', '1.a', 0, 'xy');
    for (const node of ['a', 'b', 'c']) vote(node, '1.a', 0, 'xy');
    for (const node of ['a', 'b', 'c']) truncate(node, 1);
    propose('b', '2.b', 0, 'z');
    expect(violations).toEqual([]);
    propose('b', '2.b', 1, 'z');
    expect(violations).toHaveLength(1);
  });
});
