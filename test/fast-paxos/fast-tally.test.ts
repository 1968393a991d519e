import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { FastTally } from '../../packages/fast-paxos/src/fast-tally.js';
import { fastQuorumsOf } from '../../packages/fast-paxos/src/quorums.js';
import { acceptors, assignments } from './sets.js';

const quorum = fastQuorumsOf(acceptors(5));

/** Each vote is a new object, so that values must be compared by content. */
const tally = () => {
  const counted = new FastTally<{ readonly name: string }>(quorum, (one, other) => one.name === other.name);
  return {
    counted,
    vote: (node: string, name: string) => counted.add(node, { name }),
    state: () => ({ chosen: counted.chosen?.value.name, collided: counted.collided }),
  };
};

describe('the votes of one fast step', () => {
  test('choose a value once a fast quorum has voted for it', () => {
    const { vote, state } = tally();
    for (const node of ['a1', 'a2', 'a3']) vote(node, 'x');
    expect(state()).toEqual({ chosen: undefined, collided: false });
    vote('a5', 'x');
    expect(state()).toEqual({ chosen: 'x', collided: false });
  });

  test('collide at three against two, but not at three against one', () => {
    const { vote, state } = tally();
    for (const node of ['a1', 'a2', 'a3']) vote(node, 'x');
    vote('a4', 'y');
    expect(state()).toEqual({ chosen: undefined, collided: false });
    vote('a5', 'y');
    expect(state()).toEqual({ chosen: undefined, collided: true });
  });

  test('force a value that the missing votes could still have chosen', () => {
    const { counted, vote } = tally();
    for (const [node, name] of Object.entries({ a1: 'x', a2: 'x' })) vote(node, name);
    expect(counted.picked).toBeUndefined();
    vote('a3', 'y');
    expect(counted.picked).toEqual({ forced: true, value: { name: 'x' } });
    vote('a4', 'y');
    expect(counted.picked).toMatchObject({ forced: false });
  });

  test('collide early if the missing votes cannot complete any quorum', () => {
    const { vote, state } = tally();
    for (const [node, name] of [
      ['a1', 'x'],
      ['a2', 'y'],
      ['a3', 'z'],
    ] as const)
      vote(node, name);
    expect(state()).toEqual({ chosen: undefined, collided: true });
  });

  test('count a duplicate vote once, and report a vote for a second value', () => {
    const { counted, vote, state } = tally();
    for (const node of ['a1', 'a1', 'a1', 'a1']) expect(vote(node, 'x')).toBe(true);
    expect(vote('a1', 'y')).toBe(false);
    expect(counted.byValue).toEqual([{ value: { name: 'x' }, voters: new Set(['a1']) }]);
    expect(state()).toEqual({ chosen: undefined, collided: false });
  });

  test('count only if they come from acceptors', () => {
    const { counted, vote } = tally();
    for (const node of ['a1', 'a2', 'a3', 'c1']) expect(vote(node, 'x')).toBe(true);
    expect([counted.byValue.map(({ voters }) => voters.size), counted.chosen]).toEqual([[3], undefined]);
  });

  test('agree with brute force on whether a value is or can still be chosen, in any order', async () => {
    const votes = fc
      .shuffledSubarray([...acceptors(5)])
      .chain((order) =>
        fc
          .array(fc.constantFrom('x', 'y', 'z'), { minLength: order.length, maxLength: order.length })
          .map((names) => order.map((node, i) => [node, names[i] as string] as const)),
      );
    await fc.assert(
      fc.property(votes, (cast) => {
        const { vote, state } = tally();
        for (const [node, name] of cast) vote(node, name);
        const received = new Map(cast);
        const rest = assignments(
          acceptors(5).filter((node) => !received.has(node)),
          ['x', 'y', 'z'],
        );
        const chosenIn = (all: ReadonlyMap<string, string>) =>
          ['x', 'y', 'z'].find((name) => quorum.isFast(new Set([...all].filter(([, one]) => one === name).map(([node]) => node))));
        expect(state()).toEqual({
          chosen: chosenIn(received),
          collided: rest.every((more) => chosenIn(new Map([...received, ...more])) === undefined),
        });
      }),
    );
  });
});
