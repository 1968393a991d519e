import { expect, test } from 'vitest';
import type { ClusterView, GroupView } from '../../../packages/operator/src/view/cluster-view.js';
import { largestLagText } from '../../../packages/playground/src/live/replication-lag.js';

const view = { nodes: ['a', 'b', 'c'].map((name) => ({ name })) } as unknown as ClusterView;

test.each<[members: string[], lags: Record<string, number>, text: string]>([
  [[], { a: 0, b: 0, c: 0 }, 'none'],
  [[], { a: 0, b: 0 }, 'unknown'],
  [[], { a: 0, b: 7 }, 'unknown'],
  [['a', 'b'], { a: 0, b: 0 }, 'none'],
  [['a', 'b'], { a: 0, b: 7 }, '7 (node b)'],
  [[], { a: 0, b: 0, c: 7 }, 'up to 7 (node c)'],
])('with the members %j and the reported lags %j, the largest lag is "%s"', (members, lags, text) => {
  const reports = new Map(
    Object.keys(lags)
      .filter((node) => node !== 'c' || lags.c === 0)
      .map((node) => [node, { verdict: { reads: true } }]),
  );
  expect(largestLagText({ members, behind: new Map(Object.entries(lags)), reports } as unknown as GroupView, view)).toBe(text);
});
