import { counts, sets } from '@synod/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { Phase1Tally, Phase2Tally } from '../../../../../packages/core/src/consensus/register/proposer/phase-tallies.js';
import { ballot, versions } from '../arbitraries.js';

describe('phase tallies', () => {
  const members = ['a', 'b', 'c', 'd', 'e'];
  const quorum = counts({ phase1: 4, phase2: 2 })(members);
  const order = fc.shuffledSubarray(members, { minLength: 5 });

  test('phase 1 continues from the vote at the highest ballot of a quorum, in any order of replies', async () => {
    await fc.assert(
      fc.property(order, fc.array(ballot, { minLength: 5, maxLength: 5 }), (nodes, ballots) => {
        const tally = new Phase1Tally({ ...quorum, hasAnswered: (node, counted) => counted.has(node) });
        const answers = nodes.map((node, i) => tally.promise(node, { accepted: ballots[i]!, state: Uint8Array.of(i) }));
        expect(answers.slice(0, 3)).toEqual([undefined, undefined, undefined]);
        const highest = Math.max(...ballots.slice(0, 4).map((at) => versions.versionAt(at)));
        expect(versions.versionAt(ballots[answers[3]![0]!]!)).toBe(highest);
      }),
    );
  });

  test('a duplicate reply counts once', () => {
    const tally = new Phase2Tally(quorum, { round: 2, node: 'a' });
    for (let i = 0; i < 3; i++) tally.accepted('a', { next: { round: 2, node: 'a' } });
    expect(tally.chosen).toBe(false);
  });

  test('the next ballot counts as prepared exactly if a phase-1 quorum has promised it', async () => {
    await fc.assert(
      fc.property(order, fc.integer({ min: 0, max: 5 }), (nodes, promising) => {
        const next = { round: 2, node: 'a' };
        const derived = sets({
          phase1: [
            ['a', 'b'],
            ['c', 'd', 'e'],
          ],
          phase2: [
            ['a', 'c'],
            ['b', 'd'],
          ],
        })(members);
        const tally = new Phase2Tally(derived, next);
        for (const [i, node] of nodes.entries()) tally.accepted(node, { next: i < promising ? next : { round: 0, node: '' } });
        expect(tally.prepared).toBe(derived.isPhase1(new Set(nodes.slice(0, promising))));
      }),
    );
  });
});
