import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { colocated } from '@synod/core';
import { allFaults, multiPaxosInvariants, synodInvariants } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { ABOUT } from '../simulator/src/protocol-descriptions.js';
import { PROTOCOLS } from '../simulator/src/protocols.js';
import { textOf } from './blocks.js';

const root = new URL('../../', import.meta.url);
const page = textOf('docs/simulation.md');
const rules = textOf('test/simulator/README.md');

test('the example passes, and its traces are the same each time', async () => {
  const program = fileURLToPath(new URL('examples/simulation/dist/main.js', root));
  const run = async () => (await promisify(execFile)(process.execPath, [program])).stdout;
  const [once, again] = [await run(), await run()];
  expect(once.match(/passed, \d+ operations/g)).toHaveLength(10);
  expect(again).toBe(once);
});

test('the page names every fault, and that of the simulator every invariant', () => {
  const topology = colocated(['a']);
  expect(allFaults.map(({ name }) => name).filter((name) => !page.includes(name))).toEqual([]);
  const invariants = [...multiPaxosInvariants({ topology }), ...synodInvariants({ topology })].map(({ name }) => name);
  expect(invariants.filter((name) => !rules.includes(name))).toEqual([]);
});

test('what can be put on trial is told with each name', () => {
  expect(Object.keys(ABOUT)).toEqual(expect.arrayContaining(Object.keys(PROTOCOLS)));
  expect(Object.keys(PROTOCOLS)).toEqual(expect.arrayContaining(Object.keys(ABOUT)));
});
