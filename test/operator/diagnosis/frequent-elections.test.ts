import { expect, test } from 'vitest';
import { frequentElections } from '../../../packages/operator/src/diagnosis/node-health.js';
import type { ClusterView } from '../../../packages/operator/src/view/cluster-view.js';

test.each([
  { leaderChanges: 4, windows: [57, 60, 55], codes: ['RESTLESS'] },
  { leaderChanges: 5, windows: [21, 14, 7], codes: [] },
  // Only the first three nodes may lead.
  { leaderChanges: 4, windows: [57, 60, 55, 7], codes: ['RESTLESS'] },
  { leaderChanges: 6, windows: [57, 60, 7], codes: ['RESTLESS'] },
])('$leaderChanges leader changes on nodes with $windows seconds of statistics give $codes', ({ leaderChanges, windows, codes }) => {
  const nodes = windows.map((seconds, i) => ({
    name: `n${i}`,
    status: { groups: { list: { roles: [i < 3 ? 'leader' : 'learner'] } }, lately: { seconds, leaderChanges } },
  }));
  expect(frequentElections({ nodes } as unknown as ClusterView).map(({ code }) => code)).toEqual(codes);
});
