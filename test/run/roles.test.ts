import { expect, test } from 'vitest';
import { lacksProposer, topologyIn } from '../../packages/run/src/settings/roles.js';

test.each([
  ['an initial witness beside no proposer', 'a=acceptor,b=leader+learner', ['leader', 'learner'], true],
  ['a member that became a witness', '', ['acceptor', 'proposer'], true],
  ['a member whose protocol has no proposers', '', ['acceptor'], false],
])('decides whether serve is skipped on %s', (_, SYNOD_ROLES, rolesOfPeer, isSkipped) => {
  const members = [
    { node: 'a', roles: ['acceptor'], answers: true },
    { node: 'b', roles: rolesOfPeer, answers: true },
  ];
  expect(lacksProposer('a', members, topologyIn({ SYNOD_ROLES }, ['a', 'b']))).toBe(isSkipped);
});
