import { allFaults, rough, simulate } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { losesSome, ringOn } from '../../examples/ring-paxos/src/subject.js';
import { seeds } from '../support/tier.js';

const SEEDS = seeds(5);
const NODES = ['a', 'b', 'c', 'd', 'e'];
const hostile = { duration: 4000, faults: allFaults, network: rough };

test.each(SEEDS)('Ring Paxos keeps every invariant under all faults (seed %i)', (seed) => {
  const run = simulate({ seed, ...ringOn(NODES), ...hostile });
  expect(run.verdict).toEqual({ verdict: 'passed' });
  expect(run.operations.filter(({ result }) => result !== undefined).length).toBeGreaterThan(5);
});

test('the simulator catches an acceptor that forwards a different proposal than it received', () => {
  expect([1, 2, 3, 4, 5].some((seed) => simulate({ seed, ...ringOn(NODES, losesSome), ...hostile }).verdict.verdict === 'violated')).toBe(
    true,
  );
});
