import type { Value } from '@synod/core/internal/simulation';
import { rulesOf, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import type { Ballot } from '../../../../packages/core/src/consensus/ballot.js';
import { snapshotWorld } from '../../../../packages/core/src/specification/multi-paxos/snapshot-model.js';
import type { AppliedState } from '../../../../packages/core/src/specification/multi-paxos/snapshot-specification.js';
import { snapshotSpecification } from '../../../../packages/core/src/specification/multi-paxos/snapshot-specification.js';
import { byTier } from '../../../support/tier.js';
import { expectSafe, expectViolation } from '../assertions.js';

const [first, second] = [1, 2].map((round) => Object.freeze({ round, node: `leader ${round}` })) as [Ballot, Ballot];
const value = (id: string, is: Value['is'], by = first, command?: string): Value =>
  Object.freeze({ id, is, first: by, ...(command !== undefined && { command }) });

/** A log with a retried command, and an abandoned command that is chosen after the next leader's barrier. */
const LOG = [
  value('barrier 1', 'barrier'),
  value('x', 'command', first, 'x'),
  value('x again', 'command', first, 'x'),
  value('barrier 2', 'barrier', second),
  value('abandoned', 'command', first, 'y'),
  value('members', 'members', second),
];

const two = ['a', 'b'];
const short = LOG.slice(0, 4);

test.each<[string, readonly string[], readonly Value[], number]>([
  ['two replicas, six slots', two, LOG, 18_102],
  byTier(
    ['three replicas, three slots', ['a', 'b', 'c'], LOG.slice(0, 3), 4261],
    ['three replicas, five slots', ['a', 'b', 'c'], [...LOG.slice(0, 2), ...LOG.slice(3)], 87_026],
  ),
])('replicas that save and transfer snapshots violate no invariant (model: %s)', (_, replicas, log, states) => {
  expectSafe(snapshotSpecification(replicas, 2), snapshotWorld({ replicas, log }), states);
});

const STEP_DEFINITION = 'what is chosen, and not forgotten';

test.each(rulesOf(snapshotSpecification(two, 2)).filter(([, rule]) => rule !== STEP_DEFINITION))(
  'removing the rule "%s: %s" violates an invariant',
  (action, rule) => {
    expectViolation(without(snapshotSpecification(two, 2), action, rule), snapshotWorld({ replicas: two, log: short }));
  },
);

test.each<[string, Partial<AppliedState>]>([
  ['the latest barrier', { leader: first }],
  ['the members', { members: 0 }],
  ['the results of client sessions', { answered: [] }],
])('a snapshot without %s makes a replica diverge from the log', (_, missing) => {
  const specification = snapshotSpecification(two, 2);
  const { install } = specification.actions;
  const lossy: typeof install = {
    ...install,
    does: (state, step) => {
      install.does(state, step);
      const replica = state.replicas[step.at] as (typeof state.replicas)[string];
      state.replicas[step.at] = Object.freeze({ ...replica, state: Object.freeze({ ...replica.state, ...missing }) });
    },
  };
  const world = snapshotWorld({ replicas: two, log: [...LOG.slice(0, 2), ...LOG.slice(3)] });
  const invariant = expectViolation({ ...specification, actions: { ...specification.actions, install: lossy } }, world);
  expect(invariant).toBe('every replica has what the log leads to, and so has its disk');
});
