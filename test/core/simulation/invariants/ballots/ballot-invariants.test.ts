import { describe, expect, test } from 'vitest';
import { majority } from '../../../../../packages/core/src/consensus/quorums/majority.js';
import { quorumValid } from '../../../../../packages/core/src/simulation/invariants/ballots/quorum-valid.js';
import { forgottenBelow, promiseOf, voteOf, watching } from '../watching.js';

describe('QuorumValid', () => {
  test('holds for majorities, and is violated by quorums of half the acceptors', () => {
    for (const size of [1, 2, 3, 4, 5, 6]) {
      const quorum = majority('abcdef'.slice(0, size).split(''));
      expect(watching(quorumValid(quorum)).violations).toEqual([]);
    }
    const halves = (nodes: ReadonlySet<string>): boolean => nodes.size >= 2;
    const { violations } = watching(quorumValid({ ...majority(['a', 'b', 'c', 'd']), isPhase1: halves, isPhase2: halves }));
    expect(violations).toEqual(['the phase-1 quorum a, b does not intersect the phase-2 quorum c, d']);
  });

  test('allows a smaller quorum in one phase if the quorum of the other phase is larger', () => {
    const atLeast = (count: number) => (nodes: ReadonlySet<string>) => nodes.size >= count;
    const flexible = (one: number, two: number) => ({ ...majority(['a', 'b', 'c', 'd']), isPhase1: atLeast(one), isPhase2: atLeast(two) });
    expect(watching(quorumValid(flexible(3, 2))).violations).toEqual([]);
    expect(watching(quorumValid(flexible(2, 2))).violations).toHaveLength(1);
  });
});

describe('BallotUnique', () => {
  test('holds if a round is reused that a crash erased before any other node received it', () => {
    const { violations, stand, propose, promise, restart } = watching('BallotUnique');
    stand('a', '1.a');
    promise('b', '1.a');
    propose('a', '1.a', 0, 'x');
    stand('a', '2.a');
    restart('a');
    stand('a', '2.a');
    propose('a', '2.a', 0, 'y');
    expect(violations).toEqual([]);
  });

  test('is violated if a restarted node reuses a round that an acceptor has received (S1.1)', () => {
    const { violations, stand, promise, restart } = watching('BallotUnique');
    stand('a', '1.a');
    promise('b', '1.a');
    restart('a');
    stand('a', '1.a');
    expect(violations).toEqual(['a campaigns with ballot 1.a, which acceptors have already seen']);
  });

  test("is violated by campaigning with another node's ballot, and by proposing at a ballot of an earlier incarnation", () => {
    const { violations, stand, propose, restart } = watching('BallotUnique');
    stand('a', '3.b');
    stand('b', '4.b');
    restart('b');
    propose('b', '4.b', 0, 'x');
    expect(violations).toEqual([
      'a campaigns with ballot 3.b, which it does not own',
      'b proposes at ballot 4.b, with which it has not campaigned since it started',
    ]);
  });
});

describe('PromiseMonotone', () => {
  test('holds for increasing promises, with rounds compared as numbers, and if a crash erases an unreported promise', () => {
    const { violations, promise, vote, promised, restart } = watching('PromiseMonotone');
    for (const at of ['2.b', '10.a', '10.b']) promise('a', at);
    vote('a', '10.b', 0, 'x');
    promised('a', '10.a');
    restart('a', promiseOf('10.a'));
    promise('a', '10.a');
    expect(violations).toEqual([]);
  });

  test('is violated by a promise below an earlier promise or vote of the same incarnation', () => {
    const { violations, promise, vote } = watching('PromiseMonotone');
    promise('a', '10.b');
    promise('a', '9.c');
    vote('a', '12.b', 0, 'x');
    promise('a', '11.c');
    expect(violations).toEqual(['a promises 9.c, after it had promised 10.b', 'a promises 11.c, after it had promised 12.b']);
  });

  test('is violated if a restarted acceptor has lost a reported promise and promises again, but not while it stays silent', () => {
    const { violations, promise, promised, confirmed, restart } = watching('PromiseMonotone');
    promised('a', '4.b');
    confirmed('a', '5.c');
    restart('a', promiseOf('4.b'));
    restart('a', promiseOf('5.c'));
    promise('a', '6.a');
    expect(violations).toEqual([]);
    restart('a', promiseOf('4.b'));
    promise('a', '6.b');
    expect(violations).toEqual(['a reported ballot 5.c, but restarted having promised 4.b; yet it promises at 6.b']);
  });

  test('is violated by a promise from a node that lost its disk, unless the node never reported anything', () => {
    const { violations, promise, promised, wipe, restart } = watching('PromiseMonotone');
    promised('a', '4.b');
    wipe('a');
    wipe('b');
    restart('a');
    restart('b');
    promise('b', '1.b');
    promise('a', '7.b');
    expect(violations).toEqual(['a promises 7.b, though its disk was lost after it had reported 4.b']);
  });

  test('is violated by a promise from a node that lost its disk while its earlier reply was in flight', () => {
    const { violations, promise, promised, wipe, restart } = watching('PromiseMonotone');
    promise('a', '4.b');
    wipe('a');
    promised('a', '4.b');
    restart('a');
    promise('a', '7.b');
    expect(violations).toEqual(['a promises 7.b, though its disk was lost after it had reported 4.b']);
  });
});

describe('VoteGuard', () => {
  test('is violated by a vote below a promise or vote of the same incarnation, or below one that an earlier incarnation reported', () => {
    const { violations, promise, vote, accepted, restart } = watching('VoteGuard');
    promise('a', '10.b');
    vote('a', '10.b', 0, 'x');
    expect(violations).toEqual([]);
    vote('a', '10.a', 1, 'y');
    accepted('a', '10.b', 0);
    restart('a', promiseOf('3.c'));
    vote('a', '9.c', 1, 'y');
    expect(violations).toEqual(['a votes at 10.a, after it had promised 10.b', 'a votes at 9.c, after it had promised 10.b']);
  });

  test('is violated by a vote of a node whose disk was lost', () => {
    const { violations, vote, accepted, wipe, restart } = watching('VoteGuard');
    vote('a', '1.a', 0, 'x');
    accepted('a', '1.a', 0);
    wipe('a');
    restart('a');
    vote('a', '2.b', 0, 'y');
    expect(violations).toEqual(['a votes at 2.b, though its disk was lost after it had reported 1.a']);
  });
});

describe('OneVote', () => {
  test('holds for a repeated vote, also after a restart, and for other values at other ballots or acceptors', () => {
    const { violations, vote, restart } = watching('OneVote');
    vote('a', '1.a', 0, 'xy');
    restart('a', voteOf('1.a', 0, 'xy'));
    vote('a', '1.a', 1, 'y');
    vote('b', '1.a', 0, 'z');
    vote('a', '2.b', 0, 'z');
    expect(violations).toEqual([]);
  });

  test('is violated by votes for two values at one ballot, with or without a restart between them', () => {
    const { violations, vote, restart } = watching('OneVote');
    vote('a', '1.a', 0, 'xy');
    vote('a', '1.a', 1, 'z');
    restart('a', voteOf('1.a', 0, 'x'));
    vote('a', '1.a', 0, 'u');
    expect(violations).toEqual([
      'a voted in slot 1 at ballot 1.a for batch 121 of session 1 at log time 1, and then for batch 122 of session 1 at log time 1',
      'a voted in slot 0 at ballot 1.a for batch 120 of session 1 at log time 1, and then for batch 117 of session 1 at log time 1',
    ]);
  });

  test('ignores a vote that a crash erased before it was reported', () => {
    const { violations, vote, accepted, restart } = watching('OneVote');
    vote('a', '1.a', 0, 'x');
    restart('a');
    vote('a', '1.a', 0, 'y');
    expect(violations).toEqual([]);
    accepted('a', '1.a', 0);
    restart('a');
    vote('a', '1.a', 0, 'z');
    expect(violations).toHaveLength(1);
  });
});

describe('OneValuePerBallot', () => {
  test('is violated by a second proposal at one ballot, and by a vote for a value that was not proposed, but not by another ballot', () => {
    const { violations, propose, vote } = watching('OneValuePerBallot');
    propose('a', '1.a', 0, 'xy');
    propose('a', '1.a', 1, 'y');
    vote('b', '1.a', 0, 'x');
    propose('b', '2.b', 0, 'z');
    expect(violations).toEqual([]);
    propose('a', '1.a', 0, 'z');
    vote('c', '2.b', 0, 'u');
    expect(violations).toEqual([
      'ballot 1.a, slot 0: a has batch 120 of session 1 at log time 1, a batch 122 of session 1 at log time 1',
      'ballot 2.b, slot 0: b has batch 122 of session 1 at log time 1, c batch 117 of session 1 at log time 1',
    ]);
  });
});

describe('DurableReply', () => {
  /** Promises and votes are reported as soon as they are made. */
  const speaking = () => {
    const watched = watching('DurableReply');
    const says = (node: string, at: string): void => {
      watched.promise(node, at);
      watched.promised(node, at);
    };
    const votes = (node: string, at: string, first: number, values: string): void => {
      watched.vote(node, at, first, values);
      watched.accepted(node, at, first, values.length);
    };
    return { ...watched, says, votes };
  };

  test('holds if an acceptor restarts with everything that it reported, except for truncated slots', () => {
    const { violations, says, votes, restart, truncate } = speaking();
    restart('a');
    says('a', '1.b');
    votes('a', '2.b', 0, 'xy');
    restart('a', voteOf('2.b', 0, 'x'), voteOf('3.c', 1, 'y'));
    truncate('a', 1);
    restart('a', ...forgottenBelow('3.c', 1), voteOf('3.c', 1, 'y'));
    expect(violations).toEqual([]);
  });

  test('is violated if a restarted acceptor has lost both the truncated slots and the record of the truncation', () => {
    const { violations, votes, vote, restart, truncate } = speaking();
    votes('a', '2.b', 0, 'xy');
    truncate('a', 1);
    restart('a', voteOf('2.b', 1, 'y'));
    vote('a', '2.b', 2, 'z');
    expect(violations).toEqual(['a reported a vote in slot 0 at ballot 2.b, but restarted without it; yet it votes at 2.b']);
  });

  test('is violated if an acceptor participates after losing a reported promise, but not after losing an unreported one', () => {
    const { violations, promise, says, restart, converge } = speaking();
    promise('a', '5.c');
    restart('a');
    says('a', '2.b');
    restart('a', promiseOf('2.b'));
    restart('a', promiseOf('1.c'));
    restart('a', promiseOf('2.b'));
    promise('a', '2.c');
    expect(violations).toEqual([]);
    restart('a', promiseOf('1.c'));
    promise('a', '3.b');
    restart('a');
    converge();
    expect(violations).toEqual([
      'a reported ballot 2.b, but restarted with 1.c; yet it promises at 3.b',
      'a reported ballot 2.b, but restarted with ⊥; yet it takes part',
    ]);
  });

  test('is violated if an acceptor restarts without a vote that it reported', () => {
    const { violations, votes, restart, vote } = speaking();
    votes('a', '2.b', 7, 'x');
    restart('a', promiseOf('3.c'));
    vote('a', '3.c', 8, 'x');
    expect(violations).toEqual(['a reported a vote in slot 7 at ballot 2.b, but restarted without it; yet it votes at 3.c']);
  });

  test('is violated by reporting a promise or vote that was never made, or a vote with the wrong ballot', () => {
    const { violations, confirmed, accepted, votes } = speaking();
    confirmed('a', '1.b');
    votes('b', '2.b', 0, 'x');
    accepted('b', '2.b', 0, 2);
    accepted('b', '1.b', 0);
    expect(violations).toEqual([
      'a reported ballot 1.b, but never promised more than ⊥',
      'b reported a vote in slot 1 at ballot 2.b that it never cast',
      'b reported a vote in slot 0 at ballot 1.b that it never cast',
    ]);
  });

  test('counts a reply that is delivered after its sender crashed, and exempts a node that lost its disk', () => {
    const { violations, vote, accepted, votes, wipe, restart } = speaking();
    votes('a', '2.b', 7, 'x');
    vote('b', '2.b', 7, 'x');
    for (const node of ['a', 'b']) {
      wipe(node);
      restart(node);
    }
    accepted('b', '2.b', 7);
    expect(violations).toEqual([]);
  });
});
