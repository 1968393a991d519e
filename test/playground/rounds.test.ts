import type { Act } from '@synod/playground/history';
import { expect, test } from 'vitest';
import { isRoundStuck, roundOf } from '../../packages/playground/src/welcome/round-scenarios.js';

const kill = (node: string): Act => ({ at: 510, do: 'kill', node });
const start = (node: string): Act => ({ at: 520, do: 'start', node });

test.each([
  ['nothing is broken', [], [], false],
  ['one of the two that were asked is left', [], [kill('a')], false],
  ['both have no power, so that the page tells why they wait', [], [kill('a'), kill('b')], false],
  ['one of them is back', [], [kill('a'), kill('b'), start('a')], true],
  ['the only one that was asked has company again', ['a', 'b'], [start('a')], false],
  ['nobody was there to ask, and one is back', ['a', 'b', 'c'], [start('a')], false],
  ['nobody was there to ask, and two are back', ['a', 'b', 'c'], [start('a'), start('b')], true],
])('the first page knows whether others must ask, if %s', (_, down, acts, mustAsk) => {
  const scene = roundOf(0, { down, cut: [] }, undefined);
  expect(isRoundStuck({ ...scene, acts: [...scene.acts, ...acts] }, 530)).toBe(mustAsk);
});
