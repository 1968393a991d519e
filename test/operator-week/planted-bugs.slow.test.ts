import { type GroupStatus, StorageError } from '@synod/core';
import { concatMap, NEVER, of } from 'rxjs';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { MultiPaxosClient } from '../../packages/core/src/consensus/multi-paxos/client/multi-paxos-client.js';
import { MemberChangeValidator, refused } from '../../packages/core/src/consensus/multi-paxos/leader/members/member-change-validator.js';
import { ReconfigurationCoordinator } from '../../packages/core/src/consensus/multi-paxos/leader/members/reconfiguration-coordinator.js';
import { SwitchPlanner } from '../../packages/core/src/consensus/multi-paxos/leader/members/switch-planner.js';
import type { ChangeMembers } from '../../packages/core/src/consensus/multi-paxos/messages.js';
import { ComposedNode } from '../../packages/core/src/node/composed-node.js';
import { GroupRecovery } from '../../packages/core/src/operations/backup/group-recovery.js';
import type { GroupSpec, Step } from './history.js';
import type { Rule } from './operator-week.js';
import { play } from './play.js';

type Bug = readonly [name: string, rule: Rule, plant: () => unknown];

interface Scenario {
  readonly name: string;
  readonly group?: Partial<GroupSpec>;
  readonly steps: readonly Step[];
  readonly bugs: readonly Bug[];
}

const nodes = ['a', 'b', 'c'];
const pause: Step = { do: 'wait', ms: 7000 };
const [client, coordinator, validator, recovery] = [
  MultiPaxosClient.prototype,
  ReconfigurationCoordinator.prototype,
  MemberChangeValidator.prototype,
  GroupRecovery.prototype,
];

const submitTwice = (): void => {
  const { submit$ } = client;
  vi.spyOn(client, 'submit$').mockImplementation(function (this: MultiPaxosClient, command) {
    return submit$.call(this, command).pipe(concatMap(() => submit$.call(this, command)));
  });
};

const editRequests = (edit: Partial<ChangeMembers>) => (): void => {
  const { onChangeRequest } = coordinator;
  vi.spyOn(coordinator, 'onChangeRequest').mockImplementation(function (this: ReconfigurationCoordinator, request, ...rest) {
    onChangeRequest.call(this, { ...request, ...edit }, ...rest);
  });
};

const editStatus = (edit: (status: GroupStatus) => GroupStatus) => (): void => {
  const { status } = ComposedNode.prototype;
  vi.spyOn(ComposedNode.prototype, 'status').mockImplementation(function (this: ComposedNode) {
    const { groups, ...rest } = status.call(this);
    return { ...rest, groups: Object.fromEntries(Object.entries(groups).map(([name, group]) => [name, edit(group)])) };
  });
};

const ignoreVolumes = (): void => {
  const { add } = recovery;
  vi.spyOn(recovery, 'add').mockImplementation(function (this: GroupRecovery, source, data, roles) {
    add.call(this, source, data, data.isBackup ? roles : undefined);
  });
};

const hangAtRestarts = (): void => {
  const { start$ } = ComposedNode.prototype;
  const start = vi.spyOn(ComposedNode.prototype, 'start$').mockReturnValue(NEVER);
  for (const _ of nodes) start.mockImplementationOnce(start$);
};

const ignoreRequests = () => vi.spyOn(coordinator, 'onChangeRequest').mockReturnValue();

const failAtRequests = () =>
  vi.spyOn(coordinator, 'onChangeRequest').mockImplementation(() => {
    throw new TypeError('planted');
  });

const refusedRestores = ['NO_DATA', 'MISSING_PART', 'FOREIGN_STORAGE'].map(
  (code): Bug => [
    `a restore fails with ${code}`,
    'restore',
    () => vi.spyOn(recovery, 'finish').mockRejectedValue(new StorageError(code, 'planted')),
  ],
);

const restoreOfMajority: Step = { do: 'restore', copies: ['a', 'b'].map((node) => ({ node, of: 'volume' })) };

const SCENARIOS: readonly Scenario[] = [
  {
    name: 'reads and writes',
    steps: [{ do: 'check' }],
    bugs: [
      ['a client submits each command twice', 'durability', submitTwice],
      ['a read returns the initial state', 'durability', () => vi.spyOn(client, 'query$').mockReturnValue(of([]))],
      ['a read never ends', 'progress', () => vi.spyOn(client, 'query$').mockReturnValue(NEVER)],
    ],
  },
  {
    name: 'a removal',
    steps: [{ do: 'change', remove: ['c'] }],
    bugs: [
      ['the leader ignores it', 'completion', ignoreRequests],
      ['the leader only reports it as done', 'completion', editRequests({ remove: [] })],
      ['the leader refuses it', 'completion', () => vi.spyOn(validator, 'blockingResponse').mockReturnValue(refused('planted'))],
      ['the leader throws', 'failure', failAtRequests],
    ],
  },
  {
    name: 'changes of roles and quorums',
    steps: [
      { do: 'change', roles: { c: ['acceptor'] } },
      { do: 'change', group: 'orders', quorums: 'small writes' },
    ],
    bugs: [
      ['the leader keeps the roles', 'completion', editRequests({ roles: [] })],
      ['the leader keeps the quorums', 'completion', editRequests({ quorums: undefined })],
    ],
  },
  {
    name: 'the demotion of the last listed leader that runs',
    group: { election: ['a', 'b'] },
    steps: [{ do: 'crash', nodes: ['b'] }, pause, { do: 'change', roles: { a: ['acceptor', 'learner', 'proposer'] } }],
    bugs: [['the leader validates no change', 'change', () => vi.spyOn(validator, 'blockingResponse').mockReturnValue(undefined)]],
  },
  {
    name: 'a lost volume',
    steps: [{ do: 'loseVolume', nodes: ['c'] }, { do: 'start', nodes }, pause, { do: 'rollingRestart', nodes: ['b'] }, { do: 'repair' }],
    bugs: [
      ['the emptied node reports a vote', 'restart', editStatus(({ noVote: _, ...status }) => ({ ...status, admitted: true }))],
      ['the leader only reports the replacement as done', 'completion', editRequests({ replace: [] })],
    ],
  },
  {
    name: 'a switch to Fast Paxos',
    steps: [{ do: 'roll', to: {}, nodes }, { do: 'repair' }],
    bugs: [
      ['the leader never begins it', 'remedy', () => vi.spyOn(SwitchPlanner.prototype, 'plan').mockReturnValue({})],
      ['a node with the new program never starts', 'switch', hangAtRestarts],
    ],
  },
  {
    name: 'a backup and its restore',
    steps: [{ do: 'backup' }, { do: 'restore', copies: [], withBackup: true }],
    bugs: [['a backup fails', 'backup', () => vi.spyOn(client, 'reached').mockRejectedValue(new Error('planted'))], ...refusedRestores],
  },
  {
    name: 'a restore from the volumes of a majority',
    steps: [restoreOfMajority],
    bugs: [['it ignores their data', 'durability', ignoreVolumes], refusedRestores[0]!],
  },
  {
    name: 'a restore after a loss that the manual admits',
    steps: [{ do: 'backup' }, { do: 'loseVolume', nodes }, { do: 'start', nodes }, pause, { do: 'check' }, restoreOfMajority],
    bugs: [['a later restore ignores the volumes', 'durability', ignoreVolumes], refusedRestores[0]!],
  },
];

afterEach(() => void vi.restoreAllMocks());

describe.each(SCENARIOS)('$name', ({ group, steps, bugs }) => {
  const violation = async () => (await play({ seed: 3, deployment: { nodes, groups: [{ name: 'orders', ...group }] }, steps })).violation;

  test('passes without a planted bug', async () => {
    expect(await violation()).toBeUndefined();
  });

  test.each(bugs)('if %s, the check "%s" fails', async (_name, rule, plant) => {
    plant();
    expect(await violation()).toEqual({ rule, message: expect.any(String) });
  });
});
