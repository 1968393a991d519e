import { Leader, Proposals } from '@synod/core/multi-paxos';
import { describe, expect, test, vi } from 'vitest';
import { DEFAULTS } from '../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { formatOf, NEWEST_FORMAT, versionOf } from '../../../../../packages/core/src/replication/log/entry.js';
import { changingTo, configurationOf, membershipViewOf, settledAt } from '../../fixtures.js';
import { RoleBench } from '../../role-bench.js';
import { ALL_ACCEPTORS, LeaderBench, learnerStateOf, requestOf } from './leader-bench.js';

const SWITCH_FORMAT = { kind: 'switchFormat', origin: 'p', hops: 0 } as const;
const inFormat = (format: number) => LeaderBench.active({ learner: { format } });

describe('the format of the log', () => {
  test('is switched on request once every node supports the newest, and the reply names the others', () => {
    const t = inFormat(11)
      .supportFormat(NEWEST_FORMAT, 'ab')
      .supportFormat(NEWEST_FORMAT - 1, 'c')
      .receive(SWITCH_FORMAT);
    expect([t.proposed(), t.take('synod:formatStatus')]).toEqual([
      [],
      [{ kind: 'synod:formatStatus', format: 11, missing: ['c'], to: 'proposer@p' }],
    ]);
    t.supportFormat(NEWEST_FORMAT).receive(SWITCH_FORMAT).receive(SWITCH_FORMAT);
    expect(t.proposed().map(formatOf)).toEqual([NEWEST_FORMAT]);
  });

  test('follows the newest format that any learner has executed', () => {
    const t = inFormat(11)
      .progress('b', 11, { format: 12 })
      .receive(learnerStateOf({ format: 12 }))
      .progress('c', 11, { format: 11 });
    expect(t.proposed().map(formatOf)).toEqual([12]);
  });

  test('is not switched from a legacy format by a candidate that learns of a node which cannot read the result', () => {
    const leads = (reported: number): boolean => {
      const t = new LeaderBench({ learner: { format: 10 } });
      const prepare = t.campaign();
      return t.supportFormat(reported, 'c').promise(prepare, 'a').promise(prepare, 'b').proposed().length > 0;
    };
    expect([leads(10), leads(11)]).toEqual([false, true]);
  });

  test('is switched by the leader, to which a follower forwards the request', () => {
    expect(new LeaderBench().follow('1.b').receive(SWITCH_FORMAT).receiversOf('switchFormat')).toEqual(['leader@b']);
  });
});

describe('a new version of the state machine', () => {
  const announce = (t: LeaderBench, nodes: string, waits = false) => {
    for (const node of nodes) t.receive({ kind: 'synod:versionSupported', version: 2, waits }, `learner@${node}`);
    return t;
  };

  test('is activated once every learner can execute it', () => {
    const t = LeaderBench.active().quiesce();
    expect([announce(t, 'ab').proposed(), t.isQuiescent]).toEqual([[], true]);
    expect([announce(t, 'c').proposed().map(versionOf), t.isQuiescent]).toEqual([[2], false]);
  });

  test('waits for the operator if a learner requires that', () => {
    const t = announce(LeaderBench.active().supportFormat(NEWEST_FORMAT), 'abc', true);
    expect([t.proposed(), t.receive(SWITCH_FORMAT).proposed().map(versionOf)]).toEqual([[], [2]]);
  });
});

test('a leader sends the membership to the acceptor of a non-member whose learner lags', () => {
  const t = LeaderBench.active().progress('x', 11).progress('y', 10);
  expect(t.receiversOf('members')).toEqual(['acceptor@y']);
  expect(new LeaderBench().progress('y', 3).take('members')).toEqual([]);
});

test('a leader keeps polling the nodes for their formats and clocks', () => {
  const t = LeaderBench.active().supportFormat(NEWEST_FORMAT);
  expect([t.beat(49).receiversOf('synod:nodeInfoRequest'), t.beat(1).receiversOf('synod:nodeInfoRequest')]).toEqual([[], ALL_ACCEPTORS]);
});

test("a follower passes the leader's clock to proposers, also before their requests seem to have expired", () => {
  const t = new LeaderBench().follow('3.b').receive({ kind: 'synod:leaderTimeInOffice', ballot: '3.b', time: 50, format: NEWEST_FORMAT });
  const isSent = (ballot: string, until: number) =>
    t.receive(requestOf(1, { ballot, until })).receiversOf('synod:leaderTimeInOffice').includes('proposer@p');
  expect([isSent('3.b', 50), isSent('3.b', 49), isSent('2.c', 50)]).toEqual([true, true, true]);
});

test('a removed node forwards requests to a member, and sends the proposer the membership instead of a hint', () => {
  const t = new LeaderBench()
    .receive({ kind: 'members', membership: settledAt(0, changingTo(['b', 'c'])) })
    .clear()
    .receive(requestOf(1));
  expect(t.take().map(({ kind, to }) => `${kind} to ${to}`)).toEqual(['members to proposer@p', 'request to leader@b']);
  const member = new LeaderBench().receive({ kind: 'members', membership: settledAt(0, changingTo(['a', 'b'])) }).clear();
  expect(member.receive(requestOf(1)).take()).toEqual([]);
});

test('a follower wakes a quiescent leader whose node falls silent, and campaigns early if the connection is lost', () => {
  const t = Object.assign(new LeaderBench(), { alive: ['b'] }).follow('1.b', 0, true);
  for (const node of 'cb') t.receive({ kind: 'synod:nodeHeartbeatTimeout', node, at: 0 });
  expect([t.receiversOf('synod:endQuiescence'), t.receive({ kind: 'synod:connectionLost', node: 'b' }).timers.election]).toEqual([
    ['leader@b'],
    50,
  ]);
});

test('a node with new data enrols until it is confirmed, or until the log lists that data', () => {
  const t = new RoleBench('leader');
  const leader = new Leader(t.context, t.effects, membershipViewOf(), DEFAULTS);
  t.role = leader;
  leader.start();
  expect([t.receiversOf('enrol'), t.receive({ kind: 'synod:recordDataDirectoryRetryTimer' }).receiversOf('enrol')]).toEqual([
    ALL_ACCEPTORS,
    ALL_ACCEPTORS,
  ]);
  t.receive({ kind: 'members', membership: changingTo(['a', 'b']) });
  expect(t.records).toEqual([]);
  t.receive({ kind: 'members', membership: { ...settledAt(0, changingTo([])), newest: configurationOf(2, 'a/first', 'b') } });
  expect(t.records).toHaveLength(1);
});

test('a leader ignores the obsolete messages about log time', () => {
  const t = LeaderBench.active()
    .receive({ kind: 'logTime', time: 1e9 }, 'leader@b')
    .receive({ kind: 'synod:votedTimeResponse', time: 1e9 }, 'acceptor@b');
  expect([t.take(), t.gauges.phase]).toEqual([[], 'active']);
});

test('a leader fills the log up to the slot that a learner awaits, and a follower does not', () => {
  const proposedBy = (t: LeaderBench): number => t.receive({ kind: 'synod:noopFillRequest', slot: 12 }, 'learner@b').proposed().length;
  expect([LeaderBench.active(), new LeaderBench()].map(proposedBy)).toEqual([2, 0]);
});

test('a leader sends a new commit index at once if its learner asks for that, but only once', () => {
  const t = LeaderBench.active();
  const announced = (): number[] =>
    t
      .receive({ kind: 'announceCommit' })
      .take('heartbeat')
      .map(({ commit }) => commit);
  expect([announced(), announced()]).toEqual([[11, 11, 11], []]);
});

test("a leader passes a learner's lag permit and its withdrawal to phase 2", () => {
  const spies = { onLagPermit: vi.fn(), onReplicaAwaited: vi.fn() };
  const t = LeaderBench.active({ strategies: { phase2: (leader) => Object.assign(new Proposals(leader), spies) } });
  t.receive({ kind: 'synod:followerPermitsLag' }, 'learner@b').receive({ kind: 'synod:followerMustKeepUp' }, 'learner@c');
  expect([spies.onLagPermit.mock.calls, spies.onReplicaAwaited.mock.calls]).toEqual([[['b']], [['c']]]);
});

test('a leader with a learner looks for the initial state only at the request of that learner', () => {
  const initialState = vi.fn(() => undefined);
  const t = LeaderBench.active({ strategies: { initialState } });
  initialState.mockClear();
  t.receive({ kind: 'synod:initialStateRequest' }, 'learner@b');
  expect(initialState).not.toHaveBeenCalled();
  t.receive({ kind: 'synod:initialStateRequest' }, 'learner@a');
  expect(initialState).toHaveBeenCalledOnce();
});
