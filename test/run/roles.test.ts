import { expect, test } from 'vitest';
import { skipsServe, topologyIn } from '../../packages/run/src/settings/roles.js';

test.each([
  ['an initial witness beside no proposer', 'a=acceptor,b=leader+learner', ['acceptor'], ['leader', 'learner'], true],
  ['an initial replica that is denied proposer', 'a=acceptor+learner', ['acceptor', 'learner'], ['proposer'], true],
  ['a member that became a witness', '', ['acceptor'], ['acceptor', 'proposer'], true],
  ['a member that no longer leads', '', ['acceptor', 'learner'], ['acceptor', 'proposer'], false],
  ['a member that no longer leads, beside an initial witness', 'b=acceptor', ['acceptor', 'learner'], ['acceptor'], false],
  ['a member whose protocol has no proposers', '', ['acceptor'], ['acceptor'], false],
])('decides whether serve is skipped on %s', (_, SYNOD_ROLES, roles, rolesOfPeer, isSkipped) => {
  const members = [
    { node: 'a', roles, answers: true },
    { node: 'b', roles: rolesOfPeer, answers: true },
  ];
  expect(skipsServe('a', members, topologyIn({ SYNOD_ROLES }, ['a', 'b']))).toBe(isSkipped);
});
