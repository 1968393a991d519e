import { explore, rulesOf, snapshotSpecification, snapshotWorld, type Value, without } from '@synod/core/specification';
import { expect, test } from 'vitest';
import type { Ballot } from '../../../packages/core/src/consensus/ballot.js';
import type { AppliedState } from '../../../packages/core/src/specification/multi-paxos/snapshot-specification.js';
import { isDeep } from '../../support/tier.js';

const [first, second] = [1, 2].map((round) => Object.freeze({ round, node: `leader ${round}` })) as [Ballot, Ballot];
const value = (id: string, is: Value['is'], by = first, command?: string): Value =>
  Object.freeze({ id, is, first: by, ...(command !== undefined && { command }) });

/** A command, which its client asks for again, and one that was given up and has come back. */
const LOG = [
  value('barrier 1', 'barrier'),
  value('x', 'command', first, 'x'),
  value('x again', 'command', first, 'x'),
  value('barrier 2', 'barrier', second),
  value('given up', 'command', first, 'y'),
  value('members', 'members', second),
];

const two = ['a', 'b'];
const short = LOG.slice(0, 4);

const WORLDS: readonly (readonly [slots: number, replicas: readonly string[], log: readonly Value[]])[] = [
  [4, two, short],
  [6, two, LOG],
  [5, ['a', 'b', 'c'], [...LOG.slice(0, 2), ...LOG.slice(3)]],
];

test.each(isDeep ? WORLDS : WORLDS.slice(0, 1))(
  'a log of %i slots is executed, saved and taken over by the replicas %j, and nothing goes wrong in any interleaving',
  { timeout: 600_000 },
  (_, replicas, log) => {
    const { exhaustive, violation } = explore(snapshotSpecification(replicas, 2), snapshotWorld({ replicas, log }));
    expect(violation).toBeUndefined();
    expect(exhaustive).toBe(true);
  },
);

/** This rule only defines a step. */
const MEANING = 'what is chosen, and not forgotten';

test.each(rulesOf(snapshotSpecification(two, 2)).filter(([, rule]) => rule !== MEANING))(
  'without the rule of %s that %s, an invariant is violated',
  (action, rule) => {
    expect(
      explore(without(snapshotSpecification(two, 2), action, rule), snapshotWorld({ replicas: two, log: short })).violation,
    ).toBeDefined();
  },
);

test.each<[string, Partial<AppliedState>]>([
  ['the barrier that counts', { leader: first }],
  ['the members', { members: 0 }],
  ['the results that sessions remember', { answered: [] }],
])('a snapshot without %s leads to another state than the log', (_, missing) => {
  const specification = snapshotSpecification(two, 2);
  const { install } = specification.actions;
  const poor: typeof install = {
    ...install,
    does: (state, step) => {
      install.does(state, step);
      const replica = state.replicas[step.at] as (typeof state.replicas)[string];
      state.replicas[step.at] = Object.freeze({ ...replica, state: Object.freeze({ ...replica.state, ...missing }) });
    },
  };
  const world = snapshotWorld({ replicas: two, log: [...LOG.slice(0, 2), ...LOG.slice(3)] });
  const { violation } = explore({ ...specification, actions: { ...specification.actions, install: poor } }, world);
  expect(violation?.what).toBe('every replica has what the log leads to, and so has its disk');
});
