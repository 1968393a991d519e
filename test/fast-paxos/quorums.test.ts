import { type ConfigurationError, counts, grid, majority, type Quorums } from '@synod/core';
import { type FastQuorumSystem, fastCounts, fastMajority, fastSets, twoThirds } from '@synod/fast-paxos';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { crashesTolerated, fastQuorumsOf } from '../../packages/fast-paxos/src/quorums.js';
import { acceptors, subsets } from './sets.js';

const refusal = (make: () => unknown): string => {
  try {
    make();
  } catch (error) {
    expect(error).toMatchObject({ name: 'ConfigurationError', code: 'BAD_QUORUMS' });
    return (error as ConfigurationError).message;
  }
  throw new Error('nothing was refused');
};

const minSize = (isQuorum: (nodes: ReadonlySet<string>) => boolean, members: readonly string[]): number =>
  Math.min(
    ...subsets(members)
      .filter(isQuorum)
      .map((set) => set.size),
  );

/** Checks the intersection requirements by brute force. */
const safe = ({ members, isPhase1, isPhase2, isFast }: FastQuorumSystem): boolean => {
  const all = subsets(members);
  const [phase1, phase2, fast] = [all.filter(isPhase1), all.filter((nodes) => isPhase2(nodes)), all.filter(isFast)];
  return phase1.every(
    (one) =>
      phase2.every((two) => [...one].some((node) => two.has(node))) &&
      fast.every((two) => fast.every((three) => [...one].some((node) => two.has(node) && three.has(node)))),
  );
};

describe('the sizes that `src/RULES.md` tabulates', () => {
  test.each([
    [3, 2, 3, 1, 0, 3],
    [4, 3, 3, 1, 1, 3],
    [5, 3, 4, 2, 1, 4],
    [6, 4, 5, 2, 1, 5],
    [7, 4, 6, 3, 1, 5],
    [8, 5, 6, 3, 2, 6],
    [9, 5, 7, 4, 2, 7],
  ])(
    'with %d acceptors, classic quorums have %d and fast ones %d, which tolerate %d and %d crashes; equal quorums have %d',
    (n, qc, qf, classic, fast, equal) => {
      const members = acceptors(n);
      const system = fastQuorumsOf(members);
      expect(minSize(system.isPhase1, members)).toBe(qc);
      expect(minSize((nodes) => system.isPhase2(nodes), members)).toBe(qc);
      expect(minSize(system.isFast, members)).toBe(qf);
      expect(crashesTolerated(system)).toEqual({ classic, fast });
      const even = fastQuorumsOf(members, twoThirds);
      for (const is of [even.isPhase1, even.isPhase2, even.isFast]) expect(minSize((nodes) => is(nodes), members)).toBe(equal);
      expect(crashesTolerated(even)).toEqual({ classic: n - equal, fast: n - equal });
    },
  );

  test('are safe, also for one and two acceptors', () => {
    for (let n = 1; n <= 7; n++) for (const rule of [fastMajority, twoThirds]) expect(safe(fastQuorumsOf(acceptors(n), rule))).toBe(true);
  });
});

describe('isPhase2()', () => {
  test('needs a fast quorum at negative steps, and a classic quorum at step 0', () => {
    const { isPhase2 } = fastQuorumsOf(acceptors(5));
    const three = new Set(acceptors(3));
    expect([isPhase2(three), isPhase2(three, 0), isPhase2(three, -1)]).toEqual([true, true, false]);
    expect(isPhase2(new Set(acceptors(4)), -2)).toBe(true);
  });

  test('needs a fast quorum at negative steps even if a custom rule ignores the step', () => {
    const own: Quorums = (members) => ({ ...majority(members), isFast: fastMajority(members).isFast });
    const { isPhase2 } = fastQuorumsOf(acceptors(5), own);
    expect([3, 4].map((size) => isPhase2(new Set(acceptors(size)), -1))).toEqual([false, true]);
  });
});

describe('quorum validation rejects', () => {
  test('three of five as a fast quorum (S6.3)', () => {
    expect(refusal(() => fastCounts({ fast: 3 })(acceptors(5)))).toBe(
      'fastCounts: the phase-1 quorum a1, a2, a3 and the fast quorums a3, a4, a5 and a1, a2, a5 have no acceptor in common; phase1 3 and twice fast, 6, must together be more than 10, twice the acceptors',
    );
  });

  test('exactly the counts that violate the inequalities of `src/RULES.md`', async () => {
    const sized = fc.integer({ min: 1, max: 5 }).chain((n) => {
      const count = fc.integer({ min: 1, max: n });
      return fc.record({ n: fc.constant(n), phase1: count, phase2: count, fast: count });
    });
    await fc.assert(
      fc.property(sized, ({ n, ...given }) => {
        const make = () => fastQuorumsOf(acceptors(n), fastCounts(given));
        if (given.phase1 + given.phase2 > n && given.phase1 + 2 * given.fast > 2 * n) expect(safe(make())).toBe(true);
        else expect(refusal(make)).toMatch(/does not intersect the phase-2 quorum|have no acceptor in common/);
      }),
    );
  });

  test('exactly the sets that brute force finds unsafe, and names quorums without a common acceptor', async () => {
    const sized = fc.integer({ min: 1, max: 5 }).chain((n) => {
      const some = fc.array(fc.subarray([...acceptors(n)], { minLength: 1 }), { minLength: 1, maxLength: 3 });
      return fc.record({ n: fc.constant(n), phase1: some, phase2: some, fast: some });
    });
    const holds = (quorums: string[][]) => (nodes: ReadonlySet<string>) => quorums.some((one) => one.every((node) => nodes.has(node)));
    await fc.assert(
      fc.property(sized, ({ n, ...given }) => {
        const members = acceptors(n);
        const literal: FastQuorumSystem = {
          members,
          isPhase1: holds(given.phase1),
          isPhase2: (nodes, step = 0) => holds(step < 0 ? given.fast : given.phase2)(nodes),
          isFast: holds(given.fast),
          fingerprint: 'own',
        };
        // A custom rule is validated like a built-in one.
        const builders = [() => fastQuorumsOf(members, fastSets(given)), () => fastQuorumsOf(members, () => literal)];
        if (safe(literal)) for (const make of builders) expect(safe(make())).toBe(true);
        else
          for (const make of builders) {
            const message = refusal(make);
            const found = /the phase-1 quorum (.+) and the fast quorums (.+) and (.+) have no acceptor in common/.exec(message);
            if (found === null) expect(message).toContain('does not intersect the phase-2 quorum');
            else {
              const [one, two, three] = found.slice(1).map((text) => text.split(', ')) as [string[], string[], string[]];
              expect([literal.isPhase1(new Set(one)), literal.isFast(new Set(two)), literal.isFast(new Set(three))]).toEqual([
                true,
                true,
                true,
              ]);
              expect(one.filter((node) => two.includes(node) && three.includes(node))).toEqual([]);
            }
          }
      }),
    );
  });

  test('counts that are out of range, empty sets and unknown acceptors', () => {
    const message = (rule: Quorums) => refusal(() => fastQuorumsOf(acceptors(4), rule));
    expect(message(fastCounts({ fast: 5 }))).toContain('fastCounts: fast is 5; it must be a whole number from 1 to 4');
    expect(message(fastCounts({ phase1: 1, fast: 4 }))).toContain('the phase-1 quorum a1 does not intersect');
    expect(message(fastSets({ phase1: [['a1']], phase2: [['a1']], fast: [] }))).toContain('fast is empty');
    expect(message(fastSets({ phase1: [['a1']], phase2: [[]], fast: [['a1']] }))).toContain('phase2[0] is empty');
    expect(message(fastSets({ phase1: [['a9']], phase2: [['a1']], fast: [['a1']] }))).toContain('names "a9", which is not an acceptor');
  });

  test('disjoint listed sets, even if there are too many acceptors to enumerate all subsets', () => {
    const apart = fastSets({ phase1: [['a1', 'a2']], phase2: [['a1', 'a2']], fast: [['a1'], ['a2']] });
    expect(refusal(() => fastQuorumsOf(acceptors(17), apart))).toContain(
      'fastSets: the phase-1 quorum a1, a2 and the fast quorums a1 and a2 have no acceptor in common',
    );
  });

  test('rules without fast quorums, and suggests a replacement', () => {
    for (const rule of [
      majority,
      counts({ phase1: 2, phase2: 3 }),
      grid([
        ['a1', 'a2'],
        ['a3', 'a4'],
      ]),
    ])
      expect(refusal(() => fastQuorumsOf(acceptors(4), rule))).toContain('has no fast quorums, which Fast Paxos needs; pass fastMajority');
  });

  test('a rule under which all acceptors together are not a fast quorum', () => {
    const never: Quorums = (members) => ({ ...fastMajority(members), isFast: () => false });
    expect(refusal(() => fastQuorumsOf(acceptors(3), never))).toContain('all acceptors together are not a fast quorum');
  });
});

describe('the fingerprint', () => {
  test('ignores the order of acceptors, and differs between quorum sizes', () => {
    const [one, other] = [acceptors(5), [...acceptors(5)].reverse()];
    for (const rule of [fastMajority, twoThirds, fastCounts({ fast: 5 })]) expect(rule(one).fingerprint).toBe(rule(other).fingerprint);
    const sets = {
      phase1: [['a1', 'a2']],
      phase2: [['a1']],
      fast: [
        ['a2', 'a1'],
        ['a1', 'a3'],
      ],
    };
    expect(fastSets(sets)(one).fingerprint).toBe(
      fastSets({
        ...sets,
        fast: [
          ['a3', 'a1'],
          ['a1', 'a2'],
        ],
      })(other).fingerprint,
    );
    const all = [fastMajority, twoThirds, fastCounts({ fast: 5 }), fastCounts({ fast: 4 })].map((rule) => rule(one).fingerprint);
    expect(new Set(all).size).toBe(all.length);
  });
});
