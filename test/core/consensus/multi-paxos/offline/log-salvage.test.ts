import { colocated, msgpack, type StateMachine } from '@synod/core';
import type { Purpose } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { HighestVotes } from '../../../../../packages/core/src/consensus/multi-paxos/leader/phase-1/highest-votes.js';
import { HealthRecord } from '../../../../../packages/core/src/consensus/multi-paxos/learner/health/health-record.js';
import type { LogProtocol } from '../../../../../packages/core/src/consensus/multi-paxos/log-protocol-interface.js';
import { LogSalvage } from '../../../../../packages/core/src/consensus/multi-paxos/offline/log-salvage.js';
import { multiPaxosLog } from '../../../../../packages/core/src/consensus/multi-paxos/protocol.js';
import { MembershipView } from '../../../../../packages/core/src/consensus/multi-paxos/shared/membership-view.js';
import { placed } from '../../../../../packages/core/src/consensus/multi-paxos/shared/role-placement.js';
import { groupQuorums } from '../../../../../packages/core/src/consensus/quorums/rule-serialization.js';
import { Replica } from '../../../../../packages/core/src/replication/replica.js';
import { fastPaxosLog } from '../../../../simulator/src/fixed-limit-fast-paxos.js';
import type { Disk } from '../../disk.js';
import { ListMachine } from '../../list-machine.js';
import { lastEra, repeatUntil } from '../../membership-helpers.js';
import { ScriptedCluster } from '../../scripted-cluster.js';

const any = msgpack();

/** Salvages copies of the named disks, and returns the result with the executed commands. The initial members are A, B and C. */
const salvaged = (
  disks: readonly (readonly [string, Disk])[],
  protocol: LogProtocol = multiPaxosLog,
  purpose: Purpose = 'restore',
  onBase = (_node?: string): unknown => undefined,
) => {
  const machine = new ListMachine();
  const began = colocated(purpose === 'read' ? disks.map(([node]) => node) : ['A', 'B', 'C']);
  const membershipView = new MembershipView(placed(began, protocol.quorumsOf), began, groupQuorums(protocol.quorumsOf, {}));
  const replica = new Replica(machine as StateMachine, { command: any, result: any, query: any, answer: any });
  const picksOf = protocol.picksOf ?? (() => new HighestVotes());
  const salvage = new LogSalvage(
    purpose,
    membershipView,
    (electorate) => picksOf(membershipView.quorum, electorate),
    replica,
    () => machine.applied,
  );
  for (const [node, disk] of disks) {
    const roles = new Map(['acceptor', 'learner'].map((role) => [role, disk.recovered(`log/${role}`)]));
    salvage.add({ node, generation: disk.generation, roles });
  }
  const { isQuorum, missing } = salvage.finish();
  const result = { isQuorum, isWhole: missing === 0, applied: machine.applied };
  onBase(salvage.base()?.node);
  return result;
};

const of = (t: ScriptedCluster, nodes: string, protocol?: LogProtocol) =>
  salvaged(
    [...nodes].map((node) => [node, t.disk(node)]),
    protocol,
  );

const three = (protocol?: LogProtocol): ScriptedCluster => {
  const setting = { topology: colocated([...'ABC']), newcomers: [...'DE'], invariants: [], ...(protocol && { protocol }) };
  const t = new ScriptedCluster(setting).deliverAll().elect('A').runFor(300);
  t.submit('A', 'begun');
  return t.runFor(1500);
};

const submitted = (t: ScriptedCluster, command: string): void => {
  const ticket = t.submit('A', command);
  t.runFor(500);
  expect(t.outcome(ticket)).toEqual(expect.any(Number));
};

describe('copies of data directories after a membership change', () => {
  test.each([
    ['Multi-Paxos', multiPaxosLog],
    ['Fast Paxos', fastPaxosLog()],
  ])('are complete if they come from a quorum of the current members (%s)', (_, protocol) => {
    const t = three(protocol);
    for (const changes of [{ add: ['D', 'E'] }, { remove: ['B', 'C'] }]) {
      const change = t.changeMembers('A', changes);
      t.runFor(8000);
      expect(t.outcome(change)).toBe('done');
    }
    submitted(t, 'x');
    for (const nodes of ['AD', 'AE', 'DE', 'ABD'])
      expect({ nodes, ...of(t, nodes, protocol) }).toEqual({ nodes, isQuorum: true, isWhole: true, applied: ['begun', 'x'] });
    for (const nodes of ['BC', 'ABC', 'BCD', 'A']) expect({ nodes, ...of(t, nodes, protocol) }).toMatchObject({ nodes, isQuorum: false });
    // A single copy is read up to its last vote.
    expect(salvaged([['D', t.disk('D')]], protocol, 'read').applied).toEqual(['begun', 'x']);
  });

  test('also need a quorum of the previous members until the change is settled', () => {
    const t = three();
    t.mute('A→*', 'prepare').changeMembers('A', { add: ['D', 'E'], remove: ['B', 'C'], force: true });
    repeatUntil(
      () => lastEra(t, 'A', 'stand') === 1,
      () => t.runFor(5),
    );
    // Only A has promised a ballot of the new era.
    expect([of(t, 'BC').isQuorum, of(t, 'AB').isQuorum, of(t, 'ABD').isQuorum]).toEqual([true, false, true]);
    t.heal().mute('*→*', 'synod:progressReport').runFor(1000);
    submitted(t, 'x');
    expect(['AD', 'DE', 'AB', 'BC'].filter((nodes) => of(t, nodes).isQuorum)).toEqual([]);
    expect(of(t, 'BCDE')).toEqual({ isQuorum: true, isWhole: true, applied: ['begun', 'x'] });
  });

  test('from two machines with one name each count only for their own generation', () => {
    const t = three();
    const lost = t.disk('C').copy();
    t.wipe('C').runFor(3000);
    const change = t.changeMembers('A', { replace: ['C'] });
    t.runFor(8000);
    expect(t.outcome(change)).toBe('done');
    submitted(t, 'x');
    expect(
      salvaged([
        ['B', t.disk('B')],
        ['C', lost],
      ]).isQuorum,
    ).toBe(false);
    expect(
      salvaged([
        ['C', t.disk('C')],
        ['C', lost],
      ]).isQuorum,
    ).toBe(false);
    expect(of(t, 'BC')).toEqual({ isQuorum: true, isWhole: true, applied: ['begun', 'x'] });
  });

  test('contribute no vote below the floor of the settled era', () => {
    const t = three();
    submitted(t, 'more');
    // C leads, and only C votes for its proposals. Other values are then chosen in these slots, and C learns only the new members.
    t.wait(500).lose('*→*').elect('C', 'B').lose('*→*');
    for (const command of ['w1', 'w2', 'w3']) {
      t.submit('C', command, 1000);
      t.wait(1).lose('*→*');
    }
    t.wait(1500).lose('*→*').elect('A', 'B').runFor(500, 'A', 'B', 'D', 'E');
    const change = t.changeMembers('A', { add: ['D', 'E'], remove: ['C'], force: true });
    for (let i = 0; i < 2000 && t.outcome(change) === undefined; i++) {
      t.wait(5).deliverAll('A', 'B', 'D', 'E');
      t.deliverPending('A→C', 'members', 'synod:nodeInfoRequest').deliverPending('C→A', 'synod:nodeInfoResponse').lose('*→*');
    }
    expect(t.outcome(change)).toBe('done');
    t.trigger('C', 'learner', { kind: 'synod:progressReportTimer' })
      .deliverPending('C→A', 'synod:progressReport')
      .deliverPending('A→C', 'members');
    expect(of(t, 'C')).toMatchObject({ isQuorum: false, isWhole: false });
    expect(of(t, 'C').applied.filter((command) => command.startsWith('w'))).toEqual([]);
  });
});

test.each(['AC', 'CA'])('copies of %s omit a skipped command, although only the copy of A records the skip', (nodes) => {
  const t = ScriptedCluster.withLeader('A');
  for (const node of 'ABC') t.failingCommands[node] = ['bad'];
  const bad = t.submit('A', 'bad');
  // C learns from the next proposal that the command is chosen, but has not received the skip entry of A.
  t.deliverAll().mute('A→C', 'accept').commit().runFor(50).heal().submit('A', 'y');
  t.deliverAll();
  expect(t.outcomeOf(bad)).toMatchObject({ code: 'COMMAND_THREW' });
  expect(of(t, nodes)).toEqual({ isQuorum: true, isWhole: true, applied: ['hello from A', 'y'] });
});

test('copies leave out a snapshot with the effect of a command that only its node has executed', () => {
  const t = ScriptedCluster.withLeader('A')
    .configure({ snapshot: { slots: 1, bytes: 1_000_000 } })
    .restart('C');
  for (const node of 'AB') t.failingCommands[node] = ['bad'];
  t.mute('A,B→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').submit('A', 'bad');
  t.runFor(1000);
  expect(t.applied('C')).toContain('bad');
  expect(() => t.heal().runFor(1000)).toThrow(expect.objectContaining({ code: 'EXECUTED_ALONE' }));
  expect(of(t, 'CA')).toEqual({ isQuorum: true, isWhole: true, applied: ['hello from A'] });
});

test('copies are refused if the newest snapshot has such an effect, and its node had not yet learned of the skip', () => {
  const t = ScriptedCluster.withLeader('A')
    .configure({ snapshot: { slots: 1, bytes: 1_000_000 } })
    .restart('C');
  for (const node of 'AB') t.failingCommands[node] = ['bad'];
  t.mute('A,B→*', 'synod:throwReport', 'synod:skipThrowingCommandsRequest').submit('A', 'bad');
  t.runFor(1000);
  const disk = t.disk('C').copy();
  t.crash('C').heal().runFor(1000);
  expect(() =>
    salvaged([
      ['C', disk],
      ['A', t.disk('A')],
    ]),
  ).toThrow(expect.objectContaining({ code: 'EXECUTED_ALONE', message: expect.stringContaining('node C has executed') }));
  expect(of(t, 'AB')).toEqual({ isQuorum: true, isWhole: true, applied: ['hello from A'] });
});

test('a restore does not start from the snapshot of a replica that awaits its repair', () => {
  const t = ScriptedCluster.withLeader('A', [...'ABC'], { options: { snapshot: { slots: 2, bytes: 2 ** 20 } } });
  for (const command of ['one', 'two', 'three', 'four']) submitted(t, command);
  const aside: Uint8Array[] = [];
  const healthContext = { context: { recovered: {} }, effects: { setAside: (record: Uint8Array) => aside.push(record) } };
  const recovered = (role: string) => ({ ...t.disk('B').recovered(role), ...(role === 'log/learner' && { aside }) });
  const bases: unknown[] = [];
  const restore = () => {
    const disks = [
      ['B', { generation: t.disk('B').generation, recovered } as Disk],
      ['A', t.disk('A')],
    ] as const;
    return salvaged(disks, multiPaxosLog, 'restore', (node) => bases.push(node));
  };
  const before = restore();
  new HealthRecord(healthContext as never).writeRepair({ next: 3, donors: ['A', 'C'] });
  expect([restore(), bases]).toEqual([before, ['B', 'A']]);
});
