import { counts, msgpack, sets } from '@synod/core';
import { MalformedError } from '@synod/core/consensus';
import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  erase,
  recoverAcceptor,
  registerRecord,
  storeRegister,
} from '../../../../packages/core/src/consensus/register/acceptor/acceptor-log.js';
import { Operation } from '../../../../packages/core/src/consensus/register/operation.js';
import { Phase1Tally, Phase2Tally } from '../../../../packages/core/src/consensus/register/proposer/phase-tallies.js';
import { decodeState, encodeState, NO_STATE, type RegisterState } from '../../../../packages/core/src/consensus/register/state.js';
import { RECENT_CHANGES_PER_PROPOSER, VersionAllocator } from '../../../../packages/core/src/consensus/register/version-allocator.js';
import { byTier } from '../../../support/tier.js';

const PROPOSERS = ['a', 'b', 'c'];
const versions = new VersionAllocator({ termOf: () => 0, in: () => ({ proposers: PROPOSERS }) });
const round = fc.integer({ min: 1, max: 2 ** 40 });
const ballot = fc.record({ round, node: fc.constantFrom(...PROPOSERS) });
const bytes = fc.uint8Array({ maxLength: 50 });

const state: fc.Arbitrary<RegisterState> = fc
  .array(fc.tuple(ballot, fc.option(bytes, { nil: undefined })), { maxLength: 30 })
  .map((changes) =>
    changes
      .map(([at, value]) => ({ version: versions.versionAt(at), value }))
      .toSorted((one, other) => one.version - other.version)
      .filter(({ version }, i, all) => version !== all[i - 1]?.version)
      .reduce((made: RegisterState, { version, value }) => versions.stateAfterChange(made, value, version), NO_STATE),
  );

test('a state survives encoding and decoding', () => {
  fc.assert(
    fc.property(state, (made) => {
      expect(decodeState(encodeState(made))).toEqual(made);
    }),
  );
});

test('decoding arbitrary bytes either succeeds or throws MalformedError', () => {
  fc.assert(
    fc.property(bytes, (some) => {
      try {
        decodeState(some);
      } catch (error) {
        expect(error).toBeInstanceOf(MalformedError);
      }
    }),
  );
});

test('versions are ordered like their ballots', () => {
  fc.assert(
    fc.property(ballot, ballot, (one, other) => {
      const order = one.round - other.round || (one.node < other.node ? -1 : one.node > other.node ? 1 : 0);
      expect(Math.sign(versions.versionAt(one) - versions.versionAt(other))).toBe(Math.sign(order));
    }),
  );
});

test('a state records a bounded number of recent changes per proposer, in order', () => {
  fc.assert(
    fc.property(state, ({ applied }) => {
      for (let i = 0; i < PROPOSERS.length; i++)
        expect(applied.filter((version) => version % PROPOSERS.length === i).length).toBeLessThanOrEqual(RECENT_CHANGES_PER_PROPOSER);
      expect(applied).toEqual(applied.toSorted((one, other) => one - other));
    }),
  );
});

describe('an operation', () => {
  /** The attempts of `a`: each is either found by the next attempt or lost, and other proposers change the value in between. */
  const attempts = fc.array(fc.record({ found: fc.boolean(), others: fc.integer({ min: 0, max: 12 }) }), { minLength: 1, maxLength: 8 });

  test('changes the value at most once, whichever of its attempts survive', () => {
    fc.assert(
      fc.property(attempts, (rounds) => {
        const codec = msgpack<unknown>();
        let runs = 0;
        const own = new Operation({ change: (value) => [...((value ?? []) as string[]), `own ${++runs}`], query: (value) => value }, codec);
        let there = NO_STATE;
        let at = 0;
        for (const { found, others } of rounds) {
          const decision = own.stateToPropose(there, versions.versionAt({ round: ++at, node: 'a' }), versions);
          if (decision === undefined) throw new Error('the outcome must be known: this proposer made no other change in between');
          if (found) there = decision.state;
          for (let i = 0; i < others; i++) {
            const other = new Operation({ change: (value) => [...((value ?? []) as string[]), 'other'], query: () => 0 }, codec);
            there = other.stateToPropose(there, versions.versionAt({ round: ++at, node: i % 2 === 0 ? 'b' : 'c' }), versions)
              ?.state as RegisterState;
          }
        }
        const value = there.value === undefined ? [] : (codec.decode(there.value) as string[]);
        expect(value.filter((word) => word.startsWith('own')).length).toBe(rounds.some(({ found }) => found) ? 1 : 0);
      }),
      { numRuns: byTier(100, 400) },
    );
  });
});

describe('phase tallies', () => {
  const members = ['a', 'b', 'c', 'd', 'e'];
  const quorum = counts({ phase1: 4, phase2: 2 })(members);
  const order = fc.shuffledSubarray(members, { minLength: 5 });

  test('phase 1 continues from the vote at the highest ballot of a quorum, in any order of replies', () => {
    fc.assert(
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

  test('the next ballot counts as prepared exactly if a phase-1 quorum has promised it', () => {
    fc.assert(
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

test('an acceptor recovers its persisted records in write order', () => {
  const register = fc.record({ promised: ballot, accepted: ballot, state: bytes });
  fc.assert(
    fc.property(fc.array(fc.tuple(fc.string({ maxLength: 3 }), register), { maxLength: 20 }), (kept) => {
      const records = kept.map(([key, held]) => registerRecord(key, held));
      const state = recoverAcceptor({ records });
      expect(state.registers).toEqual(new Map(kept));
      expect(state.round).toBe(Math.max(0, ...kept.map(([, { promised }]) => promised.round)));
    }),
  );
});

test('a key is erased only if both its promise and its vote are at the ballot of the tombstone', () => {
  // Few ballots, so that they are often equal.
  const few = fc.record({ round: fc.constantFrom(1, 2), node: fc.constant('a') });
  fc.assert(
    fc.property(few, few, few, (promised, accepted, tombstone) => {
      const state = recoverAcceptor({ records: [] });
      storeRegister(state, 'k', { promised, accepted, state: new Uint8Array() });
      const same =
        versions.versionAt(promised) === versions.versionAt(tombstone) && versions.versionAt(accepted) === versions.versionAt(tombstone);
      expect(erase(state, 'k', tombstone, [{ node: 'a', age: 2 }])).toBe(same);
      expect(state.ages.get('a')).toBe(2);
    }),
  );
});
