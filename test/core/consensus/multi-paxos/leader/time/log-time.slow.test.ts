import { topology, type UnknownOutcomeError } from '@synod/core';
import type { Envelope, Message } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { ScriptedCluster, START_TIME_MS } from '../../../scripted-cluster.js';

const HOUR_MS = 3_600_000;

/** Returns how many ms the executed log time of `node` is ahead of the true time. */
const ahead = (t: ScriptedCluster, node: string): number => Number(t.gauges(node, 'learner').logTime) - (START_TIME_MS + t.scheduler.now());

const write = (t: ScriptedCluster, node: string): ScriptedCluster => {
  t.submit(node, 'x');
  return t.runFor(200);
};

/** Confirms at the leader, as an operator would, that the clocks are correct. */
const confirmClocks = (t: ScriptedCluster, leader: string): ScriptedCluster =>
  t.trigger(leader, 'leader', { kind: 'synod:resyncLogTime' }).runFor(1000);

/** Crashes the leader, and elects `next` with the vote of `other`. */
const succeed = (t: ScriptedCluster, leader: string, next: string, other: string): ScriptedCluster =>
  write(t.crash(leader).wait(1000).lose('*→*').elect(next, other), next);

describe('log time', () => {
  test('continues unchanged under a new leader whose clock is wrong', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { clocks: { B: HOUR_MS } }).runFor(1000), 'A');
    expect(Math.abs(ahead(t, 'A'))).toBeLessThan(500);
    succeed(t, 'A', 'B', 'C');
    expect(t.leads('B')).toBe(true);
    expect(Math.abs(ahead(t, 'B'))).toBeLessThan(500);
  });

  test('continues from the last entry if one of two acceptors has just started, and the clocks are behind', () => {
    const clocks = { A: HOUR_MS, B: HOUR_MS, C: HOUR_MS };
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { clocks }), 'A');
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    t.runFor(30_000).crash('B').runFor(1000).start('B').deliverPending('B→*', 'enrol').deliverPending('*→B', 'enrolled').lose('*→*');
    succeed(t, 'A', 'B', 'C');
    expect(t.leads('B')).toBe(true);
    // Since that entry, 32 s have passed.
    expect(ahead(t, 'B')).toBeGreaterThan(HOUR_MS - 35_000);
  });

  test('continues even if all remaining nodes have wrong clocks', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    for (const node of ['B', 'C']) t.clocks[node] = HOUR_MS;
    write(t.runFor(1000), 'A');
    succeed(t, 'A', 'B', 'C');
    expect(Math.abs(ahead(t, 'B'))).toBeLessThan(1000);
  });

  test('does not jump to the wrong clock of a new leader that has not yet received any other clock', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { clocks: { B: HOUR_MS } }), 'A');
    t.runFor(2000).crash('B').runFor(1000).start('B').deliverPending('B→*', 'enrol').deliverPending('*→B', 'enrolled');
    // The clock requests of B are lost.
    t.lose('*→*').crash('A').wait(1000).lose('*→*').elect('B', 'C').deliverAll();
    expect(t.leads('B')).toBe(true);
    expect(Math.abs(ahead(write(t, 'B'), 'B'))).toBeLessThan(500);
  });

  test('does not jump to the wrong clock of a new leader after a full restart', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { clocks: { B: HOUR_MS } }), 'A');
    t.crash('A')
      .crash('B')
      .crash('C')
      .start('B')
      .start('C')
      .deliverPending('B→C', 'enrol', 'enrolled')
      .deliverPending('C→B', 'enrol', 'enrolled');
    t.deliverPending('B→C', 'enrolled').wait(1000).lose('*→*').elect('B', 'C').deliverAll();
    expect(t.leads('B')).toBe(true);
    expect(Math.abs(ahead(write(t, 'B'), 'B'))).toBeLessThan(500);
  });

  test('starts from the clocks of a majority if no node knows it, and the skewed node is reported', () => {
    const t = write(ScriptedCluster.withLeader('B', ['B'], { clocks: { B: HOUR_MS } }), 'B');
    expect(Math.abs(ahead(t, 'B'))).toBeLessThan(500);
    const [off] = t.events.filter(({ event }) => event === 'clock off');
    expect(off).toMatchObject({ node: 'B', by: HOUR_MS, reason: expect.stringMatching(/node B is 3600 s ahead/) });
  });

  test('does not report a clock as skewed because its reading was delayed', () => {
    const t = ScriptedCluster.withLeader('A').runFor(1000);
    const late: Envelope[] = [];
    for (let i = 0; i < 700; i++) {
      t.wait(5);
      late.push(...t.deliverPending('A→C', 'synod:nodeInfoRequest').hold('C→A', 'synod:nodeInfoResponse'));
      t.deliverAll();
    }
    expect(late).not.toEqual([]);
    t.release(late).runFor(10_000);
    expect(t.events.filter(({ event }) => event === 'clock off')).toEqual([]);
  });

  test('does not fall back to a proposal that reached its acceptors late', () => {
    const t = ScriptedCluster.withLeader('A').runFor(1000);
    t.submit('A', 'x');
    const late = t.hold('A→B', 'accept');
    expect(late).not.toEqual([]);
    t.deliverAll().mute('A→B', 'accept').runFor(1000).heal();
    write(t, 'A').runFor(30_000).release(late).deliverAll();
    succeed(t, 'A', 'B', 'C');
    expect(t.leads('B')).toBe(true);
    expect(Math.abs(ahead(t, 'B'))).toBeLessThan(500);
  });

  test.each(['running', 'restarted'])(
    'does not fall back to the last entry of an idle group if a %s acceptor received it late',
    (state) => {
      const t = ScriptedCluster.withLeader('A', ['A', 'B']).runFor(1000);
      // The second delay is as long as the first, and must not look like a lasting lag.
      for (let round = 0; round < 2; round++) {
        const late = t.holdAll('A→B', 'accept');
        write(t, 'A').runFor(30_000).heal();
        expect(late).not.toEqual([]);
        if (state === 'restarted') t.restart('B').runFor(500);
        t.release(late).runFor(200);
      }
      succeed(t, 'A', 'B', 'C');
      expect(t.leads('B')).toBe(true);
      expect(Math.abs(ahead(t, 'B'))).toBeLessThan(500);
    },
  );

  test.each([
    ['at once', 0],
    ['slowly', 200],
  ])('does not fall back if the last entries of a crashed leader reach all other acceptors late, and %s', (_, gapMs) => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options: { election: { min: 60_000, max: 70_000 } } }).runFor(1000);
    const backlog = Array.from({ length: 6 }, () => {
      t.submit('A', 'x', 60_000);
      const late = t.deliverAll('A').hold('A→B,C', 'accept');
      t.runFor(1000, 'A').lose('*→*');
      return late;
    });
    expect(backlog.flat().length).toBeGreaterThan(5);
    t.crash('A').wait(30_000).lose('*→*');
    for (const late of backlog) t.release(late).wait(gapMs);
    expect(t.wait(60_000).lose('*→*').elect('B', 'C').deliverAll().leads('B')).toBe(true);
    expect(Math.abs(ahead(write(t, 'B'), 'B'))).toBeLessThan(500);
  });

  test('does not fall back if a candidate receives its promises late', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { options: { election: { min: 60_000, max: 70_000 } } }), 'A');
    const promises = t.crash('A').holdAll('C→B', 'synod:logTimeEstimateReport', 'promise');
    t.wait(60_000).trigger('B', 'leader', { kind: 'electionTimer' }).runFor(20_000).heal();
    expect(promises).not.toEqual([]);
    expect(t.release(promises).runFor(100).leads('B')).toBe(true);
    expect(Math.abs(ahead(write(t, 'B'), 'B'))).toBeLessThan(500);
  });

  test('does not step over a command of a leader that started behind, because a clock was set back', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B', 'C']).runFor(1000), 'A');
    t.crash('A').crash('B').clocks.B = -HOUR_MS;
    t.wait(60_000).lose('*→*').start('B').deliverAll().wait(1000).lose('*→*').elect('B', 'C').runFor(1000);
    t.submit('B', 'lease');
    expect(t.deliverAll().applied('B')).toContain('lease');
    const before = ahead(t, 'B');
    expect(before).toBeLessThan(-50_000);
    t.crash('B').lose('*→*').start('A').deliverAll().wait(1000).lose('*→*').elect('A', 'C');
    expect(ahead(write(t.runFor(1000), 'A'), 'A') - before).toBeLessThan(500);
    expect(t.applied('A').at(-1)).toBe('x');
  });

  test('does not follow one clock that is behind while another node is down', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B']).runFor(1000), 'A');
    t.clocks.B = -HOUR_MS;
    expect(Math.abs(ahead(write(t.crash('C').runFor(30_000), 'A'), 'A'))).toBeLessThan(500);
  });

  test('does not jump if the clocks are set forward during a rolling restart', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B']).runFor(1000), 'A');
    for (const node of ['B', 'C']) {
      t.clocks[node] = HOUR_MS;
      write(t.restart(node).runFor(500), 'A').runFor(3000);
    }
    expect(ahead(succeed(t, 'A', 'B', 'C'), 'B')).toBeLessThan(2000);
  });

  test('that ran ahead is reported, and converges without going backwards', () => {
    const clocks = { A: HOUR_MS, B: HOUR_MS, C: HOUR_MS };
    const t = write(ScriptedCluster.withLeader('A', ['A'], { clocks }), 'A');
    expect(ahead(t, 'A')).toBeGreaterThan(HOUR_MS - 500);
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    for (const node of ['A', 'B', 'C']) t.crash(node);
    for (const node of ['A', 'B', 'C']) t.start(node);
    const before = ahead(write(t.runFor(2000), 'A'), 'A');
    const after = ahead(write(t.runFor(8000), 'A'), 'A');
    expect(t.events.filter(({ event }) => event === 'log time ahead')).toHaveLength(1);
    expect(before - after).toBeGreaterThan(900);
    expect(before - after).toBeLessThan(2000);
  });

  test('that fell behind while all virtual machines were paused is reported, and recovers when an operator confirms the clocks', () => {
    const t = write(ScriptedCluster.withLeader('A').runFor(1000), 'A');
    for (const node of ['A', 'B', 'C']) t.clocks[node] = HOUR_MS;
    write(t.runFor(8000), 'A');
    expect(ahead(t, 'A')).toBeLessThan(1100);
    expect(t.events.filter(({ event }) => event === 'log time behind')).toMatchObject([
      { by: expect.closeTo(HOUR_MS, -4), reason: expect.stringContaining('deadlines expire late') },
    ]);
    confirmClocks(t, 'A');
    expect(t.events.filter(({ event }) => event === 'clocks believed')).toEqual([
      { node: 'A', event: 'clocks believed', by: expect.closeTo(HOUR_MS, -4) },
    ]);
    // The last entry was stamped at most a second ago.
    expect(ahead(t, 'A')).toBeGreaterThan(HOUR_MS - 1000);
    expect(t.events.at(-1)).toMatchObject({ event: 'log time right again' });
    // A later leader continues from there, even without any write in between.
    t.runFor(60_000);
    expect(ahead(succeed(t, 'A', 'B', 'C'), 'B')).toBeGreaterThan(HOUR_MS - 500);
  });

  test('follows the clocks of a majority when an operator confirms them, and never goes back', () => {
    const t = write(ScriptedCluster.withLeader('A').runFor(1000), 'A');
    t.clocks.A = HOUR_MS;
    confirmClocks(t, 'A');
    expect(Math.abs(ahead(write(t, 'A'), 'A'))).toBeLessThan(500);
    for (const node of ['A', 'B', 'C']) t.clocks[node] = -HOUR_MS;
    const time = t.gauges('A', 'learner').logTime;
    confirmClocks(write(t, 'A'), 'A');
    expect(t.gauges('A', 'learner').logTime).toBeGreaterThan(Number(time));
    expect(t.events.filter(({ event }) => event === 'clocks believed').map(({ by }) => by)).toEqual([expect.closeTo(0, -1), 0]);
  });

  test('waits for fresh clock readings from a majority', () => {
    // Setting `newcomers` enables all invariants.
    const t = write(ScriptedCluster.withLeader('A', ['A'], { newcomers: [] }).runFor(1000), 'A');
    for (const node of ['A', 'B', 'C']) t.clocks[node] = HOUR_MS;
    t.trigger('A', 'leader', { kind: 'synod:resyncLogTime' });
    // The clock requests are lost, and the leader still has the earlier readings.
    for (let i = 0; i < 200; i++) t.wait(5).lose('A→*', 'synod:nodeInfoRequest').deliverAll();
    expect(t.leads('A')).toBe(true);
    expect(t.events.filter(({ event }) => event === 'clocks believed')).toEqual([]);
    t.runFor(1000);
    expect(t.events.filter(({ event }) => event === 'clocks believed')).toMatchObject([{ by: expect.closeTo(HOUR_MS, -4) }]);
  });
});

test('log time resumes from the correct clocks after two of three nodes were down for hours, and one returns', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B']).runFor(1000);
  t.crash('A')
    .crash('B')
    .wait(2 * HOUR_MS);
  t.lose('*→*').start('A').deliverAll().wait(1000).lose('*→*').elect('A', 'C');
  expect(t.leads('A')).toBe(true);
  t.runFor(1000);
  t.submit('A', 'x');
  t.runFor(500);
  expect(t.applied('A')).toContain('x');
  const behind = START_TIME_MS + t.scheduler.now() - Number(t.gauges('A', 'learner').logTime);
  expect(Math.abs(behind)).toBeLessThan(2000);
});

/** The orders in which a new leader may receive the clock, the last vote time and the promise of another node after a power cut. */
const ORDERS = [
  ['synod:nodeInfoResponse', 'synod:votedTimeResponse', 'promise'],
  ['synod:votedTimeResponse', 'synod:nodeInfoResponse', 'promise'],
  ['synod:votedTimeResponse', 'promise', 'synod:nodeInfoResponse'],
  ['promise', 'synod:nodeInfoResponse', 'synod:votedTimeResponse'],
] as const;

test.each(ORDERS)('log time starts from the clocks after a power cut if a leader receives %s, %s and %s', (...kinds) => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B']).runFor(1000);
  t.submit('A', 'x');
  t.runFor(200);
  const last = Number(t.gauges('A', 'learner').logTime);
  for (const node of ['A', 'B', 'C']) t.crash(node);
  t.wait(60_000);
  for (const node of ['A', 'B', 'C']) t.start(node);
  const clock = t.deliverAll().wait(1000).deliverPending('C→B', 'synod:nodeInfoRequest').hold('B→C', 'synod:nodeInfoResponse');
  expect(clock).not.toEqual([]);
  t.lose('*→*').trigger('C', 'leader', { kind: 'electionTimer' });
  t.deliverPending('C→B', 'probe').deliverPending('B→C', 'probed').deliverPending('C→B', 'prepare');
  for (const kind of kinds) {
    // Acceptors of an earlier version send this message; the promise no longer carries the time.
    if (kind === 'synod:votedTimeResponse') t.send('B→C', 'acceptor', 'leader', { kind, time: last } as Message);
    else if (kind === 'synod:nodeInfoResponse') t.release(clock);
    else t.deliver('B→C', kind);
  }
  expect(t.leads('C')).toBe(true);
  t.deliverAll().runFor(200);
  t.submit('C', 'y');
  t.runFor(200);
  expect(t.applied('C')).toContain('y');
  expect(Math.abs(START_TIME_MS + t.scheduler.now() - Number(t.gauges('C', 'learner').logTime))).toBeLessThan(1000);
});

/** If B has truncated the start of the log, its data starts with a checkpoint that lacks the leader's barrier. */
test.each([
  ['has the whole log', 1, 'on time'],
  ['has truncated the start of the log', 100, 'on time'],
  ['received the start of the log late, and has truncated it', 100, 'late'],
  ['never received the start of the log', 1, 'lost'],
])('an acceptor that %s remembers across a restart how far its clock was set wrong', (_, writes, delivery) => {
  const t = new ScriptedCluster({ options: { snapshot: { slots: 10, bytes: 2000 }, tail: 1 } }).form().elect('A');
  const barrier = delivery === 'on time' ? [] : t.hold('A→B', 'accept');
  t.submit('B', 'hello');
  t.submit('A', 'hello');
  t.deliverAll()
    .release(delivery === 'lost' ? [] : barrier)
    .deliverAll()
    .commit()
    .deliverAll()
    .sendLogTime('A');
  for (let i = 0; i < writes; i++) {
    t.submit('A', 'w');
    t.runFor(50);
  }
  t.restart('B').runFor(1000);
  // Without the start of the log, B installs a snapshot. The comparison of states that follows leads to a checkpoint, too.
  expect(Number(t.gauges('B', 'acceptor').truncatedBelow) > 0).toBe(writes > 1 || delivery === 'lost');
  // No other node becomes the leader before all nodes restart.
  t.clocks.B = -HOUR_MS;
  t.submit('A', 'x');
  t.runFor(1000);
  for (const node of ['A', 'B', 'C']) t.crash(node);
  t.wait(2 * HOUR_MS).lose('*→*');
  t.start('B').start('C').deliverAll().wait(1000).lose('*→*').elect('C', 'B').deliverAll();
  expect(t.leads('C')).toBe(true);
  t.submit('B', 'y');
  t.runFor(500);
  expect(t.applied('C')).toContain('y');
  expect(Math.abs(ahead(t, 'C'))).toBeLessThan(2000);
});

const TEN_MINUTES_MS = 600_000;
const MEMBERS = ['A', 'B', 'C'];

const writeAmong = (t: ScriptedCluster, node: string, ...among: string[]): ScriptedCluster => {
  t.submit(node, 'w');
  return t.runFor(200, ...among);
};

test('a node that was partitioned for long does not lead with its stale log time', () => {
  const options = { election: { min: 400, max: 1000 } };
  const cluster = topology({ A: ['*'], B: ['*'], C: ['*'], D: ['proposer'] });
  const t = ScriptedCluster.withLeader('A', ['A', 'D'], { topology: cluster, options });
  // All clocks are set forward. Log time follows them by running one eighth faster than real time.
  for (const node of MEMBERS) t.clocks[node] = TEN_MINUTES_MS;
  t.runFor(1000).cut('C→A,B', 'A,B→C').runFor(100_000);
  t.submit('D', 'known');
  t.runFor(100);
  // The request of D does not reach the leader. A copy reaches C, which queues it for the next leader.
  const x = t.submit('D', 'x', 1000);
  const [request] = t.hold('D→A', 'request');
  t.send('D→C', 'proposer', 'leader', (request as Envelope).message)
    .mute('D→*', 'request')
    .runFor(1100);
  const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
  t.runFor(settledIn as number);
  const read = t.query('A');
  t.runFor(50);
  expect(t.outcome(read)).not.toContain('x');
  // The leader and the client crash, and C reconnects.
  t.crash('D').crash('A').heal().wait(1000).lose('*→*').elect('C', 'B').deliverAll();
  expect(t.leads('C')).toBe(true);
  t.runFor(2000);
  expect(t.applied('C')).not.toContain('x');
});

test('a reconnected node does not advance log time', () => {
  const t = ScriptedCluster.withLeader('A', ['A'], { clocks: { A: TEN_MINUTES_MS, B: TEN_MINUTES_MS, C: TEN_MINUTES_MS } });
  // Log time is ahead of the clocks, and converges slowly.
  for (const node of MEMBERS) t.clocks[node] = 0;
  t.runFor(1000).cut('C→A,B', 'A,B→C').runFor(200_000);
  const before = ahead(writeAmong(t, 'A'), 'A');
  t.heal().runFor(1000);
  const after = ahead(writeAmong(t, 'A'), 'A');
  expect(t.leads('A')).toBe(true);
  // A jump would end the leases of callers early by the same amount.
  expect(after - before).toBeLessThan(1000);
});

test('a reconnected node that becomes the leader does not advance log time', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks: { A: TEN_MINUTES_MS, B: TEN_MINUTES_MS, C: TEN_MINUTES_MS } });
  for (const node of MEMBERS) t.clocks[node] = 0;
  t.runFor(1000).cut('C→A,B', 'A,B→C').runFor(200_000);
  const before = ahead(writeAmong(t, 'A'), 'A');
  t.crash('A').heal().wait(1000).lose('*→*').elect('C', 'B').deliverAll();
  expect(t.leads('C')).toBe(true);
  const after = ahead(writeAmong(t, 'C'), 'C');
  expect(after - before).toBeLessThan(1000);
});

test.each(['A', 'C'])('unchosen entries of a deposed leader do not make log time jump under the third leader %s', (leader) => {
  const t = ScriptedCluster.withLeader('A', MEMBERS, { options: { election: { min: 60_000, max: 70_000 } } });
  t.submit('A', 'late', 60_000);
  t.deliverAll('A');
  const late = t.hold('A→B,C', 'accept');
  // Only A votes for these entries, whose log time is right.
  for (let i = 0; i < 8; i++) {
    t.submit('A', `unchosen ${i}`, 60_000);
    t.runFor(1000, 'A');
  }
  // The clocks of B and C are set back while they are down, so B starts 8 s behind.
  t.release(late).lose('*→*').crash('A');
  t.clocks.B = t.clocks.C = -8000;
  t.restart('B').restart('C').deliverAll('B', 'C').elect('B', 'C').deliverAll('B', 'C');
  expect(t.leads('B')).toBe(true);
  const before = ahead(writeAmong(t, 'B', 'B', 'C'), 'B');
  expect(before).toBeLessThan(-7000);
  t.crash('B').start('A').restart('C').deliverAll('A', 'C').elect(leader, 'A', 'C').deliverAll('A', 'C');
  expect(t.leads(leader)).toBe(true);
  expect(ahead(writeAmong(t, leader, 'A', 'C'), leader) - before).toBeLessThan(1000);
});

test('one wrong clock does not move log time after a full restart, even if the new leader receives no other clock', () => {
  const t = ScriptedCluster.withLeader('A', ['A', 'B'], { clocks: { B: HOUR_MS } });
  t.submit('A', 'x');
  t.runFor(200);
  for (const node of ['A', 'B', 'C']) t.crash(node);
  t.start('B')
    .start('C')
    .deliverPending('B→C', 'enrol', 'enrolled')
    .deliverPending('C→B', 'enrol', 'enrolled')
    .deliverPending('B→C', 'enrolled');
  t.wait(1000).lose('*→*');
  t.mute('C→B', 'synod:nodeInfoResponse');
  t.elect('B', 'C').deliverAll();
  expect(t.leads('B')).toBe(true);
  t.heal().runFor(1500);
  t.submit('B', 'y');
  t.runFor(500);
  expect(t.applied('B')).toContain('y');
  const ahead = Number(t.gauges('B', 'learner').logTime) - (START_TIME_MS + t.scheduler.now());
  expect(Math.abs(ahead)).toBeLessThan(2000);
});
