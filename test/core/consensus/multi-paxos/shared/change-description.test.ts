import { describe, expect, test } from 'vitest';
import { changeOf } from '../../../../../packages/core/src/consensus/multi-paxos/shared/change-description.js';
import { type Configuration, FOUNDER_GENERATION, type Membership } from '../../../../../packages/core/src/replication/log/membership.js';

describe('the description of a membership change', () => {
  const configuration = (era: number, ...nodes: string[]): Configuration => ({
    version: era,
    era,
    members: nodes.map((node) => ({ node, data: FOUNDER_GENERATION, roles: ['acceptor'], at: '' })),
  });
  const [before, newest] = [configuration(1, 'a', 'b', 'c'), configuration(2, 'a', 'b', 'd')];
  const unsettled: Membership = { newest, before, settled: { era: 1, floor: 0 } };
  const settled: Membership = { newest, before, settled: { era: 2, floor: 9 } };

  test.each([
    ['lists the removed nodes for a member', unsettled, 'a', { left: ['c'], leaves: false, settled: false }],
    ['requires a removed node to keep running until the change is settled', unsettled, 'c', { left: [], leaves: true, settled: false }],
    ['lets a removed node stop once the change is settled', settled, 'c', { left: [], leaves: false, settled: true }],
    ['does not require a non-member to keep running', unsettled, 'e', { left: ['c'], leaves: false, settled: false }],
  ])('%s', (_, membership, self, expected) => {
    expect(changeOf(membership, undefined, self)).toMatchObject({ members: ['a', 'b', 'd'], ...expected });
  });
});

test.each([
  ['majority(a)', false, true, 'fastPaxos'],
  ['majority(a)', true, false, 'multiPaxos'],
  ['fast-paxos/majority(a)', false, true, 'multiPaxos'],
  ['majority(a)', true, true, undefined],
])('a group that began with %s (switched before: %s, now: %s) reports the protocol %s', (began, wasSwitched, isSwitched, protocol) => {
  const configuration = (era: number, replaces: boolean) => ({
    version: era,
    era,
    members: [],
    began,
    quorums: { name: 'custom', ...(replaces && { replaces: null }) },
  });
  const change = { newest: configuration(3, isSwitched), before: configuration(2, wasSwitched), settled: { era: 2, floor: 9 } };
  expect(changeOf(change, undefined, 'a').protocol).toBe(protocol);
});
