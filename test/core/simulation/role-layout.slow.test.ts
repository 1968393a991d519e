import { decorate, group, majority, multiPaxos, quorums, stateMachine, type Topology, topology } from '@synod/core';
import {
  allFaults,
  exactlyOnce,
  type History,
  type ListClient,
  linearizableList,
  listWorkload,
  multiPaxosInvariants,
  RecordingMachine,
  rough,
  type Subject,
  simulate,
} from '@synod/core/simulation';
import { fastMajority } from '@synod/fast-paxos';
import { fastPaxosInvariants } from '@synod/fast-paxos/simulation';
import { logStorage } from '@synod/storage-file/log';
import type { ContainerModule } from 'inversify';
import { filter } from 'rxjs';
import { describe, expect, test } from 'vitest';
import { DEPLOYMENTS, type Deployment } from '../../../examples/topologies/src/deployments.js';
import { fastPaxos } from '../../simulator/src/fixed-limit-fast-paxos.js';
import { decreeOn, fastDecreeOn, QUICK } from '../../simulator/src/subjects/decrees.js';
import { registersOn } from '../../simulator/src/subjects/registers.js';
import { seeds } from '../../support/tier.js';

/** A subject as a user would write it, without `clientNodes` or `mayLose`. */
const list = ({ roles, quorums: rule }: Pick<Deployment, 'roles' | 'quorums'>, ...parts: ContainerModule[]): Subject<ListClient> => ({
  topology: topology(roles),
  group: ({ recorder }) =>
    group(
      'list',
      multiPaxos(),
      stateMachine(() => new RecordingMachine(recorder)),
      quorums(rule),
      ...parts,
    ),
  storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
  workload: listWorkload(),
  invariants: [exactlyOnce, linearizableList, ...multiPaxosInvariants({ topology: topology(roles), quorums: rule })],
});

const fastList = ({ roles }: Deployment): Subject<ListClient> => ({
  ...list({ roles, quorums: majority }),
  group: ({ recorder }) =>
    group(
      'list',
      fastPaxos(),
      stateMachine(() => new RecordingMachine(recorder)),
    ),
  invariants: [exactlyOnce, linearizableList, ...fastPaxosInvariants({ topology: topology(roles) })],
});

/** One of the simulator's own subjects, with the defaults that a user gets. */
const withDefaults = <Client>({ clientNodes: _nodes, mayLose: _mayLose, ...subject }: Subject<Client>): Subject<Client> => subject;

/** Three acceptors, and two nodes for each other role. */
const separate = (...roles: string[]): Topology =>
  topology({
    ...Object.fromEntries([1, 2, 3].map((i) => [`acceptor-${i}`, ['acceptor']])),
    ...Object.fromEntries(roles.flatMap((role) => [1, 2].map((i) => [`${role}-${i}`, [role]]))),
  });

const deployment = (name: string): Deployment => DEPLOYMENTS[name] as Deployment;
const WITNESSES = { roles: { a: ['*'], b: ['acceptor'], c: ['acceptor'] }, quorums: majority };

const running =
  <Client>(subject: Subject<Client>) =>
  (history: History) =>
    simulate({ ...subject, ...history });

const SUBJECTS = [
  ...Object.entries(DEPLOYMENTS).map(([name, each]) => ({ name: `the deployment ${name}`, run: running(list(each)) })),
  { name: 'one full node with two witnesses', run: running(list(WITNESSES)) },
  { name: 'Fast Paxos with separate roles', run: running(fastList(deployment('apart'))) },
  { name: 'Fast Paxos with read replicas', run: running(fastList(deployment('read-replicas'))) },
  { name: 'a decree with separate roles', run: running(withDefaults(decreeOn(separate('proposer', 'learner'), QUICK))) },
  {
    name: 'a fast decree with separate roles',
    run: running(withDefaults(fastDecreeOn(separate('coordinator', 'learner'), fastMajority, 0))),
  },
  { name: 'registers with separate roles', run: running(withDefaults(registersOn(separate('proposer')))) },
];

describe.each(SUBJECTS)('$name', ({ run }) => {
  test('passes without faults, and no request goes to a node that cannot accept it', () => {
    const { verdict, operations } = run({ seed: 1, duration: 100, clients: 2 });
    expect(verdict).toEqual({ verdict: 'passed' });
    expect(operations.map(({ outcome }) => outcome)).toContain('done');
    expect(operations.filter(({ code }) => code === 'NO_ENTRY_ROLE')).toEqual([]);
  });

  test.each(seeds(2, 5))('passes under all faults, seed %i', (seed) => {
    const { verdict, faults } = run({ seed, duration: 5000, faults: allFaults, network: rough });
    expect(verdict).toEqual({ verdict: 'passed' });
    expect(faults).not.toEqual({});
  });
});

test.each(['apart', 'counts'])('the deployment %s violates EventualProgress if its acceptors never vote', (name) => {
  const neverVotes = decorate(
    'acceptor',
    (actor) => (mailbox$, context) => actor(mailbox$.pipe(filter(({ message }) => message.kind !== 'accept')), context),
  );
  const { verdict } = simulate({ ...list(deployment(name), neverVotes), seed: 1, duration: 100, recovery: 3000 });
  expect(verdict).toMatchObject({ verdict: 'violated', invariant: 'EventualProgress' });
});

const WIPED = [
  { name: 'colocated', of: deployment('colocated'), wiped: ['a'] },
  { name: 'counts', of: deployment('counts'), wiped: ['a1'] },
  { name: 'grid', of: deployment('grid'), wiped: ['near1'] },
  { name: 'sites', of: deployment('sites'), wiped: ['oslo-1', 'oslo-2'] },
  { name: 'witnesses', of: WITNESSES, wiped: ['b'] },
];

test.each(WIPED)('when the acceptors of $name are wiped in order, only $wiped may lose their disks', ({ of, wiped }) => {
  const lost: string[] = [];
  simulate({
    ...list(of),
    ...{ seed: 1, duration: 0, clients: 0 },
    operate: (world) => {
      for (const node of world.cluster.playing('acceptor')) if (world.options.mayLose?.(new Set([...lost, node]))) lost.push(node);
      return undefined;
    },
  });
  expect(lost).toEqual(wiped);
});
