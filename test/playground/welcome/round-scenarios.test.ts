import type { Act } from '@synod/playground/history';
import { expect, test } from 'vitest';
import { isAgreed, isRoundStuck, roundOf } from '../../../packages/playground/src/welcome/round-scenarios.js';

const kill = (node: string): Act => ({ at: 510, do: 'kill', node });
const start = (node: string): Act => ({ at: 520, do: 'start', node });

test.each([
  ['nothing is broken', [], [], false],
  ['one of the two proposers is still up', [], [kill('a')], false],
  ['both proposers are down, so the page explains the wait', [], [kill('a'), kill('b')], false],
  ['both proposers crashed, and one has restarted', [], [kill('a'), kill('b'), start('a')], true],
  ['the only proposer has a quorum again', ['a', 'b'], [start('a')], false],
  ['all nodes were down, and one has restarted', ['a', 'b', 'c'], [start('a')], false],
  ['all nodes were down, and two have restarted', ['a', 'b', 'c'], [start('a'), start('b')], true],
])('the start page detects whether a round needs new proposals if %s', (_, down, acts, isStuck) => {
  const scene = roundOf(0, { down, cut: [] }, undefined);
  expect(isRoundStuck({ ...scene, acts: [...scene.acts, ...acts] }, 530)).toBe(isStuck);
});

test('a round counts as agreed only once no second value can be chosen in it', () => {
  const faults = { down: [], cut: [] };
  const [whole, broken] = [roundOf(0, faults, undefined), roundOf(0, faults, 'quorum')];
  expect(isAgreed(whole, [], 510)).toBe(false);
  expect(isAgreed(whole, [{ at: 510 }], 510)).toBe(true);
  expect(isAgreed(broken, [{ at: 510 }], 510)).toBe(false);
  expect(isAgreed(broken, [{ at: 510 }], 600)).toBe(true);
  expect(isAgreed(broken, [{ at: 510 }, { at: 514 }], 600)).toBe(false);
});
