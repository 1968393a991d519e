import { colocated } from '@synod/core';
import { allFaults, multiPaxosInvariants } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { synodInvariants } from '../../packages/core/src/simulation/invariants/synod/index.js';
import { ABOUT } from '../simulator/src/protocol-descriptions.js';
import { PROTOCOLS } from '../simulator/src/protocols.js';
import { textOf } from './blocks.js';

const page = textOf('docs/apps/simulation.md');
const rules = textOf('test/simulator/README.md');

test('the manual names every fault, and the simulator’s README names every invariant', () => {
  const topology = colocated(['a']);
  expect(allFaults.map(({ name }) => name).filter((name) => !page.includes(name))).toEqual([]);
  const invariants = [...multiPaxosInvariants({ topology }), ...synodInvariants({ topology })].map(({ name }) => name);
  expect(invariants.filter((name) => !rules.includes(name))).toEqual([]);
});

test('every protocol of the simulator has a description', () => {
  expect(Object.keys(ABOUT)).toEqual(expect.arrayContaining(Object.keys(PROTOCOLS)));
  expect(Object.keys(PROTOCOLS)).toEqual(expect.arrayContaining(Object.keys(ABOUT)));
});
