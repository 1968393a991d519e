import type { Step } from '@synod/core/consensus';
import { type FastQuorumSystem, fastCounts, fastMajority, fastSets } from '@synod/fast-paxos';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { fastQuorumsOf } from '../../packages/fast-paxos/src/quorums.js';
import { pick, pickAt, votesByValue } from '../../packages/fast-paxos/src/safe-value-selection.js';
import { acceptors, assignments, subsets } from './sets.js';

const FAST: Step = { round: 3, node: 'c1', step: -1 };
const CLASSIC: Step = { round: 3, node: 'c1' };

/** Creates a new object each time, so that values must be compared by content. */
const value = (name: string): { readonly name: string } => ({ name });
const same = (one: { readonly name: string }, other: { readonly name: string }): boolean => one.name === other.name;

/** Converts votes such as `{ a1: 'x' }`. Acceptors that are not listed have not voted. */
const votesOf = (votes: Readonly<Record<string, string>>) => new Map(Object.entries(votes).map(([node, name]) => [node, value(name)]));

const picked = (quorum: FastQuorumSystem, votes: Readonly<Record<string, string>>, responders: readonly string[]) => {
  const known = Object.fromEntries(Object.entries(votes).filter(([node]) => responders.includes(node)));
  const { forced, value } = pickAt(FAST, votesOf(known), new Set(responders), quorum, same);
  return { forced, value: value?.name };
};

describe('with five acceptors', () => {
  const quorum = fastQuorumsOf(acceptors(5));

  test('S6.1: x, which four have chosen, is forced by three replies of which two report it', () => {
    const votes = { a1: 'x', a2: 'x', a3: 'y', a4: 'x', a5: 'x' };
    expect(quorum.isFast(new Set(['a1', 'a2', 'a4', 'a5']))).toBe(true);
    expect(picked(quorum, votes, ['a1', 'a2', 'a3'])).toEqual({ forced: true, value: 'x' });
  });

  test('S6.2: three replies with two votes for y force y, but all five replies force nothing', () => {
    const votes = { a1: 'x', a2: 'x', a3: 'x', a4: 'y', a5: 'y' };
    expect(picked(quorum, votes, ['a3', 'a4', 'a5'])).toEqual({ forced: true, value: 'y' });
    expect(picked(quorum, votes, acceptors(5))).toEqual({ forced: false, value: 'x' });
  });

  test('S6.3: with an illegal fast quorum of three, x is chosen but y is picked', () => {
    const bad: FastQuorumSystem = { ...fastMajority(acceptors(5)), isFast: (nodes) => nodes.size >= 3 };
    const votes = { a1: 'x', a2: 'x', a3: 'x', a4: 'y', a5: 'y' };
    expect(bad.isFast(new Set(['a1', 'a2', 'a3']))).toBe(true);
    expect(picked(bad, votes, ['a3', 'a4', 'a5']).value).toBe('y');
    expect(() => fastQuorumsOf(acceptors(5), () => bad)).toThrow('have no acceptor in common');
  });

  test('no value is forced if no acceptor has voted', () => {
    expect(picked(quorum, {}, ['a1', 'a2', 'a3'])).toEqual({ forced: false, value: undefined });
    expect(pick(new Map([['a1', undefined]]), quorum, same)).toEqual({ forced: false, value: undefined });
  });

  test('one vote in three replies is preferred, but not forced', () => {
    expect(picked(quorum, { a2: 'x' }, ['a1', 'a2', 'a3'])).toEqual({ forced: false, value: 'x' });
  });

  test('one vote at a classic step outranks more votes at the preceding fast step', () => {
    const responders = new Map([
      ['a1', { at: FAST, value: value('x') }],
      ['a2', { at: FAST, value: value('x') }],
      ['a3', { at: CLASSIC, value: value('y') }],
    ]);
    expect(pick(responders, quorum, same)).toEqual({ forced: true, value: value('y') });
  });

  test('votes at lower steps are ignored', () => {
    const lower = { round: 2, node: 'c9' };
    const responders = new Map([
      ['a1', { at: lower, value: value('x') }],
      ['a2', { at: FAST, value: value('y') }],
      ['a3', { at: FAST, value: value('y') }],
    ]);
    expect(pick(responders, quorum, same)).toEqual({ forced: true, value: value('y') });
  });

  test('a tie goes to the vote of the acceptor with the lowest name, regardless of arrival order', async () => {
    const votes = [
      ['a5', 'x'],
      ['a2', 'y'],
      ['a3', 'x'],
      ['a1', 'z'],
      ['a4', 'y'],
    ] as const;
    await fc.assert(
      fc.property(fc.shuffledSubarray([...votes], { minLength: 5 }), (order) => {
        expect(votesByValue(votesOf(Object.fromEntries(order)), same).map(({ value }) => value.name)).toEqual(['y', 'x', 'z']);
      }),
    );
  });
});

const NAMES = ['x', 'y', 'z'];

const cast = (votes: ReadonlyMap<string, string | undefined>, responders: ReadonlySet<string>): ReadonlyMap<string, string> => {
  const known = new Map<string, string>();
  for (const [node, name] of votes) if (name !== undefined && responders.has(node)) known.set(node, name);
  return known;
};

const equal = (one: string, other: string): boolean => one === other;

test.each([3, 4, 5])('pickAt() agrees with brute force for all votes and all quorum sizes of %d acceptors', (n) => {
  const allVotes = assignments<string | undefined>(acceptors(n), [...NAMES, undefined]);
  for (let phase1 = 1; phase1 <= n; phase1++)
    for (let fast = 1; fast <= n; fast++) {
      if (phase1 + 2 * fast <= 2 * n) continue;
      const system = fastQuorumsOf(acceptors(n), fastCounts({ phase1, phase2: n, fast }));
      const fastQuorums = subsets(system.members)
        .filter(system.isFast)
        .map((nodes) => [...nodes]);
      for (const responders of subsets(system.members).filter(system.isPhase1))
        for (const votes of allVotes) {
          const known = cast(votes, responders);
          const { forced, value } = pickAt(FAST, known, responders, system, equal);
          const tallies = votesByValue(known, equal);
          const mayBeChosen = tallies.filter((one) =>
            fastQuorums.some((nodes) => nodes.every((node) => !responders.has(node) || known.get(node) === one.value)),
          );
          const chosen = NAMES.find((name) => fastQuorums.some((nodes) => nodes.every((node) => votes.get(node) === name)));
          const isCorrect =
            mayBeChosen.length === (forced ? 1 : 0) &&
            (!forced || mayBeChosen[0]?.value === value) &&
            (chosen === undefined || (forced && chosen === value)) &&
            // A value is forced exactly if it has this many votes, and it is always the most frequent one.
            forced === tallies.some(({ voters }) => voters.size >= fast + responders.size - n) &&
            value === tallies[0]?.value;
          if (!isCorrect)
            expect.unreachable(JSON.stringify({ phase1, fast, votes: [...votes], responders: [...responders], forced, value }));
        }
    }
});

describe('with arbitrary valid quorums', () => {
  const some = (n: number) => fc.array(fc.subarray([...acceptors(n)], { minLength: 1 }), { minLength: 1, maxLength: 4 });
  const systems = fc
    .integer({ min: 3, max: 6 })
    .chain((n) => fc.tuple(fc.constant(n), fc.record({ phase1: some(n), phase2: fc.constant([[...acceptors(n)]]), fast: some(n) })))
    .map(([n, given]) => {
      try {
        return fastQuorumsOf(acceptors(n), fastSets(given));
      } catch {
        return undefined;
      }
    })
    .filter((system) => system !== undefined);
  const situations = systems.chain((system) =>
    fc.record({
      system: fc.constant(system),
      responders: fc.subarray([...system.members]).filter((nodes) => system.isPhase1(new Set(nodes))),
      votes: fc.array(fc.constantFrom('x', 'y', undefined), { minLength: system.members.length, maxLength: system.members.length }),
    }),
  );

  test('at most one value may have been chosen, and a chosen value is always picked', async () => {
    await fc.assert(
      fc.property(situations, ({ system, responders, votes }) => {
        const all = new Map(system.members.map((node, i) => [node, votes[i]]));
        const known = cast(all, new Set(responders));
        const silent = system.members.filter((node) => !responders.includes(node));
        const may = votesByValue(known, equal).filter(({ voters }) => system.isFast(new Set([...voters, ...silent])));
        expect(may.length).toBeLessThanOrEqual(1);
        const { forced, value } = pickAt(FAST, known, new Set(responders), system, equal);
        for (const name of ['x', 'y'])
          if (system.isFast(new Set(system.members.filter((node) => all.get(node) === name))))
            expect({ forced, value }).toEqual({ forced: true, value: name });
      }),
    );
  });
});
