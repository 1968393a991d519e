import { expect, expectTypeOf, test } from 'vitest';
import { exposeGauges } from '../../../packages/core/src/actor/expose-computed-gauges.js';
import { logStatus } from '../../../packages/core/src/consensus/multi-paxos/status/log-status.js';
import type { ClosedGroupStatus } from '../../../packages/core/src/status/closed-status.js';
import { definedFields } from '../../../packages/core/src/status/defined-fields.js';
import type { GroupStatus } from '../../../packages/core/src/status/group-status.js';
import type { LearnerGauges } from '../../../packages/core/src/status/log-gauges.js';
import type { Gauges, RoleGauges } from '../../../packages/core/src/status/role-gauges.js';

test('a misspelled name does not compile with the closed types', () => {
  const gauges: LearnerGauges = {};
  // @ts-expect-error: a misspelled computed gauge
  exposeGauges<LearnerGauges>(gauges, { applied: () => 7, savng: () => true });
  // @ts-expect-error: the role's type is required
  exposeGauges(gauges, { saving: () => true });
  // @ts-expect-error: a misspelled plain gauge
  gauges.savProgress = 3;
  // @ts-expect-error: a misspelled field of a status
  const status = definedFields<ClosedGroupStatus>({ roles: [], admited: true });
  // @ts-expect-error: an internal gauge is not in the status
  expect(status.saving).toBeUndefined();
});

test('the exported types leave the type of a built-in detail to the protocol', () => {
  expectTypeOf<RoleGauges['saving']>().toBeUnknown();
  expectTypeOf<GroupStatus['admitted']>().toBeUnknown();
});

test('the status of a log omits the internal gauges, and keeps custom ones, even if another role has the name for an internal one', () => {
  const gauges: Gauges = {
    acceptor: { saving: 'custom' },
    leader: { 'synod:transferBlockedReason': () => 'busy', hasLostData: false, constructor: 4 },
    learner: { applied: 7, saving: true, saveProgress: 3, isDormant: false, cacheHits: 12 },
    proposer: { memberRoles: [] },
  };
  expect(logStatus(gauges)).toEqual({ saving: 'custom', constructor: 4, applied: 7, cacheHits: 12, format: 1 });
});

test('definedFields omits only the undefined fields', () => {
  const status = definedFields<ClosedGroupStatus>({ roles: ['learner'], leader: undefined, chosen: 0, admitted: false });
  expect(status).toStrictEqual({ roles: ['learner'], chosen: 0, admitted: false });
});
