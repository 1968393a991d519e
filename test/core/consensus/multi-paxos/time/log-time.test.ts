import type { Envelope } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { TickScheduler } from '../../../../../packages/core/src/consensus/multi-paxos/time/tick-scheduler.js';
import { NOON, ScriptedCluster } from '../../scripted-cluster.js';

const HOUR = 3_600_000;

/** How far the log time that `node` has executed is ahead of the time of day, ms. */
const ahead = (t: ScriptedCluster, node: string): number => Number(t.gauges(node, 'learner').logTime) - (NOON + t.scheduler.now());

const write = (t: ScriptedCluster, node: string): ScriptedCluster => {
  t.submit(node, 'x');
  return t.runFor(200);
};

/** Confirms at the leader, as an operator would, that the clocks are correct. */
const believe = (t: ScriptedCluster, leader: string): ScriptedCluster => t.tell(leader, 'leader', { kind: 'believeClocks' }).runFor(1000);

/** The leader is gone; `next` leads by the others. */
const succeed = (t: ScriptedCluster, leader: string, next: string, other: string): ScriptedCluster =>
  write(t.crash(leader).wait(1000).lose('*→*').elect(next, other), next);

describe('log time', () => {
  test('continues unchanged under a new leader whose clock is wrong', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { clocks: { B: HOUR } }).runFor(1000), 'A');
    expect(Math.abs(ahead(t, 'A'))).toBeLessThan(500);
    succeed(t, 'A', 'B', 'C');
    expect(t.leads('B')).toBe(true);
    expect(Math.abs(ahead(t, 'B'))).toBeLessThan(500);
  });

  test('continues from the last entry if one of two acceptors has just started, and the clocks are behind', () => {
    const clocks = { A: HOUR, B: HOUR, C: HOUR };
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { clocks }), 'A');
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    t.runFor(30_000).crash('B').runFor(1000).start('B').deliverPending('B→*', 'enrol').deliverPending('*→B', 'enrolled').lose('*→*');
    succeed(t, 'A', 'B', 'C');
    expect(t.leads('B')).toBe(true);
    // Since that entry, 32 s have passed.
    expect(ahead(t, 'B')).toBeGreaterThan(HOUR - 35_000);
  });

  test('continues even if all remaining nodes have wrong clocks', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    for (const node of ['B', 'C']) t.clocks[node] = HOUR;
    write(t.runFor(1000), 'A');
    succeed(t, 'A', 'B', 'C');
    expect(Math.abs(ahead(t, 'B'))).toBeLessThan(1000);
  });

  test('does not jump to the wrong clock of a new leader that has not yet received any other clock', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { clocks: { B: HOUR } }), 'A');
    t.runFor(2000).crash('B').runFor(1000).start('B').deliverPending('B→*', 'enrol').deliverPending('*→B', 'enrolled');
    // Its questions for their clocks are lost.
    t.lose('*→*').crash('A').wait(1000).lose('*→*').elect('B', 'C').deliverAll();
    expect(t.leads('B')).toBe(true);
    expect(Math.abs(ahead(write(t, 'B'), 'B'))).toBeLessThan(500);
  });

  test('does not do so either where all have started again', () => {
    const t = write(ScriptedCluster.withLeader('A', ['A', 'B'], { clocks: { B: HOUR } }), 'A');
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
    const t = write(ScriptedCluster.withLeader('B', ['B'], { clocks: { B: HOUR } }), 'B');
    expect(Math.abs(ahead(t, 'B'))).toBeLessThan(500);
    const [off] = t.events.filter(({ event }) => event === 'clock off');
    expect(off).toMatchObject({ node: 'B', by: HOUR, reason: expect.stringMatching(/node B is 3600 s ahead/) });
  });

  test('is not taken for wrong where an answer was long on its way', () => {
    const t = ScriptedCluster.withLeader('A').runFor(1000);
    const late: Envelope[] = [];
    for (let i = 0; i < 700; i++) {
      t.wait(5);
      late.push(...t.deliverPending('A→C', 'askNode').hold('C→A', 'tellNode'));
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

  test('that ran ahead is reported, and converges without going backwards', () => {
    const clocks = { A: HOUR, B: HOUR, C: HOUR };
    const t = write(ScriptedCluster.withLeader('A', ['A'], { clocks }), 'A');
    expect(ahead(t, 'A')).toBeGreaterThan(HOUR - 500);
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    for (const node of ['A', 'B', 'C']) t.crash(node);
    for (const node of ['A', 'B', 'C']) t.start(node);
    const before = ahead(write(t.runFor(2000), 'A'), 'A');
    const after = ahead(write(t.runFor(8000), 'A'), 'A');
    expect(t.events.filter(({ event }) => event === 'log time ahead')).toHaveLength(1);
    expect(before - after).toBeGreaterThan(900);
    expect(before - after).toBeLessThan(2000);
  });

  test('that fell behind while all machines were suspended is reported, and recovers when an operator confirms the clocks', () => {
    const t = write(ScriptedCluster.withLeader('A').runFor(1000), 'A');
    for (const node of ['A', 'B', 'C']) t.clocks[node] = HOUR;
    write(t.runFor(8000), 'A');
    expect(ahead(t, 'A')).toBeLessThan(1100);
    expect(t.events.filter(({ event }) => event === 'log time behind')).toMatchObject([
      { by: expect.closeTo(HOUR, -4), reason: expect.stringContaining('deadlines expire late') },
    ]);
    believe(t, 'A');
    expect(t.events.filter(({ event }) => event === 'clocks believed')).toEqual([
      { node: 'A', event: 'clocks believed', by: expect.closeTo(HOUR, -4) },
    ]);
    // It was stamped a second ago at most.
    expect(ahead(t, 'A')).toBeGreaterThan(HOUR - 1000);
    expect(t.events.at(-1)).toMatchObject({ event: 'log time right again' });
    // A later leader continues from there, even without any write in between.
    t.runFor(60_000);
    expect(ahead(succeed(t, 'A', 'B', 'C'), 'B')).toBeGreaterThan(HOUR - 500);
  });

  test('follows the clocks of a majority when an operator confirms them, and never goes back', () => {
    const t = write(ScriptedCluster.withLeader('A').runFor(1000), 'A');
    t.clocks.A = HOUR;
    believe(t, 'A');
    expect(Math.abs(ahead(write(t, 'A'), 'A'))).toBeLessThan(500);
    for (const node of ['A', 'B', 'C']) t.clocks[node] = -HOUR;
    const time = t.gauges('A', 'learner').logTime;
    believe(write(t, 'A'), 'A');
    expect(t.gauges('A', 'learner').logTime).toBeGreaterThan(Number(time));
    expect(t.events.filter(({ event }) => event === 'clocks believed').map(({ by }) => by)).toEqual([expect.closeTo(0, -1), 0]);
  });

  test('waits for fresh clock readings from a majority', () => {
    // So all invariants watch.
    const t = write(ScriptedCluster.withLeader('A', ['A'], { newcomers: [] }).runFor(1000), 'A');
    for (const node of ['A', 'B', 'C']) t.clocks[node] = HOUR;
    t.tell('A', 'leader', { kind: 'believeClocks' });
    // The clock requests are lost, and the leader still has the earlier readings.
    for (let i = 0; i < 200; i++) t.wait(5).lose('A→*', 'askNode').deliverAll();
    expect(t.leads('A')).toBe(true);
    expect(t.events.filter(({ event }) => event === 'clocks believed')).toEqual([]);
    t.runFor(1000);
    expect(t.events.filter(({ event }) => event === 'clocks believed')).toMatchObject([{ by: expect.closeTo(HOUR, -4) }]);
  });
});

test('a tick comes when log time has reached its deadline, and once', () => {
  let time = 4_000;
  const timers: number[] = [];
  const ticks = new TickScheduler({ startTimer: (_name, ms) => void timers.push(ms), stopTimer: () => {} }, () => time);
  ticks.setDeadline(5_000);
  expect(ticks.due()).toBeUndefined();
  expect(timers).toEqual([1_000, 1_000]);
  time = 5_001;
  expect([ticks.due(), ticks.due()]).toEqual([5_001, undefined]);
});
