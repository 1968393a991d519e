import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { allFaults, rough, simulate } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { losesSome, ringOn } from '../../examples/ring-paxos/src/subject.js';

const SEEDS = Array.from({ length: 5 }, (_, i) => i + 1);
const NODES = ['a', 'b', 'c', 'd', 'e'];
const hostile = { duration: 4000, faults: allFaults, network: rough };

test.each(SEEDS)('a log whose proposals go round a ring keeps every rule under every fault (seed %i)', (seed) => {
  const run = simulate({ seed, ...ringOn(NODES), ...hostile });
  expect(run.verdict).toEqual({ verdict: 'passed' });
  expect(run.operations.filter(({ result }) => result !== undefined).length).toBeGreaterThan(5);
});

test('the same histories find an acceptor that hands on another proposal than it was given', () => {
  const verdicts = SEEDS.map((seed) => simulate({ seed, ...ringOn(NODES, losesSome), ...hostile }).verdict);
  expect(verdicts.filter(({ verdict }) => verdict === 'violated').length).toBeGreaterThan(0);
});

test('three processes over TCP count together, and go on when one is killed', async () => {
  const program = fileURLToPath(new URL('../../examples/ring-paxos/dist/main.js', import.meta.url));
  const { stdout } = await promisify(execFile)(process.execPath, [program]);
  expect(stdout).toMatch(/node a adds 1: 1\n.*node b adds 10: 11\n.*node c is killed.*\n.*node a adds 100: 111\n$/);
});
