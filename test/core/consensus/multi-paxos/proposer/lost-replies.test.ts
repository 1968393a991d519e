import { colocated } from '@synod/core';
import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../../scripted-cluster.js';

/** Long enough for every acceptor to consider the leader silent. */
const SILENCE_MS = 1000;
const FIVE = colocated(['A', 'B', 'C', 'D', 'E']);

const silence = (t: ScriptedCluster): ScriptedCluster => {
  t.wait(SILENCE_MS).lose('*→*');
  return t;
};

const times = (applied: readonly string[], command: string): number => applied.filter((one) => one === command).length;

/** Lets A and `voters` choose the command x of B. The leader A executes it, and crashes before any other node learns the decision. */
const chosenUnannounced = (t: ScriptedCluster, voters: string, deadline?: number): number => {
  const x = t.submit('B', 'x', deadline);
  t.deliver('B→A', 'request').deliver(`A→${voters}`, 'accept').deliver(`${voters}→A`, 'accepted');
  expect(t.applied('A')).toContain('x');
  expect(t.onWire('A→B')).toContain('A→B reply');
  t.lose('*→*').crash('A');
  return x;
};

describe('S4.4: a duplicate of a command that is chosen, but known only from votes', () => {
  test('a new leader that did not vote for it proposes it again in its slot, and the client has one result', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = chosenUnannounced(t, 'C');
    silence(t).elect('B', 'C').deliverAll();
    expect([5, 6, 7].map((slot) => t.slot(slot))).toEqual(['x', 'barrier', undefined]);
    expect(t.outcome(x)).toBe(3);
    t.start('A').runFor(1000);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node).slice(2)).toEqual(['x']);
  });

  test('a retry that arrives during the election waits for it, and is not proposed in addition to the recovered entry', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = chosenUnannounced(t, 'C', 60_000);
    // B's own leader role holds the retries while there is no leader.
    silence(t).wait(SILENCE_MS);
    expect(t.onWire('B→*').filter((frame) => frame.endsWith(' request'))).toEqual([]);
    t.lose('*→*').elect('B', 'C').deliverAll();
    expect([5, 6, 7].map((slot) => t.slot(slot))).toEqual(['x', 'barrier', undefined]);
    expect(t.outcome(x)).toBe(3);
  });

  test('a retry that arrives after the new leader has executed the command takes another slot, and returns the first result', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = chosenUnannounced(t, 'C');
    silence(t).elect('C', 'B').lose('C→B', 'synod:leaderHeartbeat').deliver('C→B', 'accept').deliver('B→C', 'accepted');
    expect([5, 6, 7].map((slot) => t.slot(slot))).toEqual(['x', 'barrier', undefined]);
    // The reply is lost a second time.
    expect(t.onWire('C→B')).toContain('C→B reply');
    t.lose('*→*').runFor(1000, 'B', 'C');
    expect(t.outcome(x)).toBe(3);
    expect([5, 6, 7].map((slot) => t.slot(slot))).toEqual(['x', 'barrier', 'x']);
    for (const node of ['B', 'C']) expect(t.applied(node).filter((command) => command === 'x')).toEqual(['x']);
  });

  test('one surviving vote of three is enough when two of five nodes have crashed', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { topology: FIVE });
    const x = chosenUnannounced(t, 'D,E');
    silence(t.crash('D')).elect('C', 'B', 'E').deliverAll().commit().deliverAll();
    expect(t.slot(5)).toBe('x');
    expect(t.outcome(x)).toBe(3);
    for (const node of ['B', 'C', 'E']) expect(times(t.applied(node), 'x')).toBe(1);
  });

  test('the command takes effect once although successive leaders execute it and crash before replying', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { topology: FIVE });
    const x = chosenUnannounced(t, 'D,E');
    silence(t).elect('C', 'B', 'D');
    t.deliver('C→D,E', 'accept').deliver('D,E→C', 'accepted');
    expect(times(t.applied('C'), 'x')).toBe(1);
    t.lose('*→*').crash('C');
    silence(t).elect('E', 'B', 'D').deliverAll();
    expect(t.leads('E')).toBe(true);
    expect(t.outcome(x)).toBe(3);
    t.start('A').start('C').runFor(2000);
    for (const node of FIVE.nodes) expect(times(t.applied(node), 'x')).toBe(1);
  });

  test('a caller that retries after an unknown outcome receives the first result', async () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = chosenUnannounced(t, 'C', 500);
    silence(t);
    expect(t.outcome(x)).toBe('unknown');
    t.elect('C', 'B').deliverAll();
    const again = t.retry(x);
    t.runFor(500, 'B', 'C');
    // Let promise callbacks run.
    await new Promise((resolve) => setImmediate(resolve));
    expect(t.outcome(again)).toBe(3);
    for (const node of ['B', 'C']) expect(times(t.applied(node), 'x')).toBe(1);
  });

  test("the next leader returns the session whose opening was chosen without the client's knowledge", () => {
    const t = ScriptedCluster.withLeader('A', ['A']);
    const x = t.submit('B', 'x');
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted');
    expect(t.onWire('A→B')).toContain('A→B reply');
    silence(t.lose('*→*').crash('A')).elect('C', 'B').deliverAll();
    t.runFor(500, 'B', 'C');
    expect(t.slot(3)).toBe('open');
    expect(t.outcome(x)).toBe(2);
    expect(t.gauges('C', 'learner').sessions).toBe(2);
  });
});
