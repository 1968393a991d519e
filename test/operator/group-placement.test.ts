import type { GroupStatus, NodeStatus } from '@synod/core';
import { METRICS, whyNotReady } from '@synod/operator';
import { expect, test } from 'vitest';
import { findingsOf } from '../../packages/operator/src/diagnosis/diagnosis.js';
import type { OperatorStatus } from '../../packages/operator/src/status/status.js';
import { viewOf } from '../../packages/operator/src/view/cluster-view.js';

const member: GroupStatus = { roles: ['acceptor'], leader: 'd', membersVersion: 0 };
const outsider: GroupStatus = { ...member, noVote: 'it is not a member', noVoteDiagnosis: { code: 'NOT_YET_MEMBER' } };

/** Returns what readiness, `synod why` and the metric `synod_group_has_vote` report about a node with these groups. */
const reportsOn = (groups: NodeStatus['groups']) => {
  const status = { node: 'd', state: 'running', groups, peers: {} } as OperatorStatus;
  const view = viewOf([{ place: { host: 'd', port: 7300, text: 'd:7300' }, clock: { least: 0, most: 0 }, status }]);
  const votes = METRICS.find(({ name }) => name === 'synod_group_has_vote')!.read({ status, measures: undefined as never });
  return [whyNotReady(status), findingsOf(view).map(({ code }) => code), votes];
};

test('a node that is a member of some groups is healthy without a vote in the others', () => {
  expect(reportsOn({ orders: member, users: outsider })).toEqual([undefined, [], [{ labels: { group: 'orders' }, value: 1 }]]);
});

test('a node that is a member of no group is reported as having no vote', () => {
  expect(reportsOn({ users: outsider })).toEqual([
    'group users: this node has no vote: it is not a member',
    ['NO_VOTE'],
    [{ labels: { group: 'users' }, value: 0 }],
  ]);
});
