import { topology } from '@synod/core';
import { expect, test } from 'vitest';
import { Connectivity } from '../../../../packages/core/src/simulation/liveness/connectivity.js';

/** Three members, and the client w. Each cut is a pair of letters, from and to. */
const cluster = (cuts: string, witness?: string) => {
  const placed = topology(Object.fromEntries([...'abc'].map((node) => [node, node === witness ? ['acceptor'] : ['*']])));
  const connectivity = new Connectivity(placed, { acceptsRequests: (node) => node !== witness, isQuorum: ({ size }) => size >= 2 });
  const restore = connectivity.cut(cuts.split(' ').map(([from, to]) => [from as string, to as string]));
  const served = (leader?: string): string =>
    [...'abcw'].filter((node) => node !== witness && connectivity.mustServe(node, leader)).join('');
  return { connectivity, served, restore };
};

test('a caller must be served through one member, but not through two, a witness or a faulty node', () => {
  expect(cluster('ab ba wa').served('a')).toBe('abcw');
  expect(cluster('ab ba wa wc').served('a')).toBe('abc');
  expect(cluster('ab ba', 'c').served('a')).toBe('aw');
  const { connectivity, served } = cluster('wa wb');
  connectivity.faulty.add('c');
  expect(served('a')).toBe('ab');
});

test('a node needs a link if no quorum remains without it', () => {
  const { connectivity } = cluster('ac ca');
  expect([connectivity.needsLink('a', 'b'), connectivity.needsLink('b', 'a'), connectivity.needsLink('a', 'w')]).toEqual([
    true,
    false,
    false,
  ]);
});

test('a link counts only if both directions work', () => {
  const { connectivity, served, restore } = cluster('ba bc');
  expect(served('a')).toBe('acw');
  expect(connectivity.hasOneWayCut(['a', 'b'])).toBe(true);
  expect(connectivity.hasOneWayCut(['a', 'c', 'w'])).toBe(false);
  restore();
  expect(served('a')).toBe('abcw');
});

test('a missing leader, or one without a quorum, excuses no caller', () => {
  const { connectivity, served } = cluster('ba ca');
  expect([served(), served('a')]).toEqual(['bcw', 'bcw']);
  expect(connectivity.possibleLeaders()).toEqual(['b', 'c']);
  expect(connectivity.possibleLeaders('b')).toEqual([]);
});
