import { expect, test } from 'vitest';
import type { ClusterReport } from '../../../../packages/core/src/cluster/identity/cluster-inquiry.js';
import { decide } from '../../../../packages/core/src/cluster/identity/founding-decision.js';
import { evidenceOf } from '../../../../packages/core/src/cluster/identity/founding-evidence.js';
import { RollCall } from '../../../../packages/core/src/cluster/identity/roll-call.js';

const data = { round: 7, generation: 'f00d', isRestored: false, isFounder: false };
const empty = (by: string): ClusterReport => ({
  kind: 'topologyResponse',
  by,
  founders: [],
  places: [],
  groups: [],
  clusterId: undefined,
  isLegacy: false,
  data,
});
const restored = (by: string): ClusterReport => ({ ...empty(by), data: { ...data, isRestored: true } });
const founders = ['a', 'b', 'c'].map((node) => ({ node, roles: ['*'] }));
const formed = (by: string): ClusterReport => ({ ...empty(by), founders, clusterId: 'beef', data: { ...data, isFounder: true } });
const learner: ClusterReport = {
  ...formed('b'),
  founders: [
    { node: 'a', roles: ['*'] },
    { node: 'b', roles: ['learner'] },
  ],
};

// The decisions are those for no data and for restored data.
// biome-ignore format: aligned as a table
test.each<[string, ClusterReport[], 'all' | 'some' | 'all, after init', string, string]>([
  ['a learner of a cluster with no other voter', [learner], 'some', 'lostOnlyVoter', 'stop stop'],
  ['a founder', [restored('b'), formed('c')], 'some', 'cluster', 'join stop'],
  ['a founder on 0.8', [{ ...formed('b'), data: undefined }], 'all, after init', 'cluster', 'join stop'],
  ['a release without cluster ids', [{ ...empty('b'), founders, data: undefined, isLegacy: true }], 'all', 'cluster', 'join stop'],
  ['an emptied founder that has adopted the id', [{ ...formed('b'), data }], 'all, after init', 'otherData', 'wait stop'],
  ['only some nodes', [restored('b'), empty('c')], 'some', 'silence', 'wait wait'],
  ['a restored voter', [restored('b'), empty('c')], 'all', 'initialized', 'found found'],
  ['a voter that is founding', [{ ...formed('b'), clusterId: undefined }, empty('c')], 'all', 'initialized', 'found found'],
  ['empty nodes and an old client', [empty('b'), formed('client')], 'all, after init', 'initialized', 'found found'],
  ['empty voters', [empty('b'), empty('c'), restored('d')], 'all', 'empty', 'wait found'],
])('node a decides on the answer of %s', (_, reports, answered, row, decisions) => {
  const inquirer = { self: 'a', isInitialized: answered === 'all, after init', conditions: { initialVoters: ['a', 'b', 'c'], logs: ['orders'] } };
  const { kind } = evidenceOf({ reports, isComplete: answered !== 'some' }, inquirer);
  expect(kind).toBe(row);
  expect((['nothing', 'restored'] as const).map((own) => decide(own, kind)).join(' ')).toBe(decisions);
});

test('a roll call completes only after two consecutive rounds with the same data directories', () => {
  const rollCall = new RollCall(['b', 'c'], 40);
  const completions = ['first disk', 'second disk', 'second disk'].map((generation) => {
    rollCall.record('b', generation);
    expect([rollCall.missing, rollCall.isComplete]).toEqual([['c'], false]);
    rollCall.record('c', 'only disk');
    return rollCall.isComplete;
  });
  expect([completions, rollCall.round]).toEqual([[false, false, true], 42]);
});
