import { describe, expect, test } from 'vitest';
import { ScriptedCluster } from '../scripted-cluster.js';

/** Long enough for every acceptor to consider the leader silent, and for a leader without replies to step down. */
const SILENCE_MS = 1000;
/** Long enough for the acceptors to support another candidate, but too short for the leader to step down. */
const STILL_LEADING_MS = 410;

/** Advances time while all messages are lost. */
const silence = (t: ScriptedCluster): ScriptedCluster => {
  t.wait(SILENCE_MS).lose('*→*');
  return t;
};

describe('S4.1: a slot that is decided is left out of a promise', () => {
  test('a new leader that missed the slot does not put its own command there', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C']);
    t.submit('A', 'c');
    t.lose('A→C', 'accept').deliver('A→B', 'accept').deliver('B→A', 'accepted');
    t.commit().lose('A→C').deliver('A→B', 'heartbeat');
    expect(t.slot(5)).toBe('c');
    silence(t.crash('A')).elect('C', 'B');
    t.submit('C', 'd');
    t.deliverAll();
    expect(t.leads('C')).toBe(true);
    expect(t.slot(5)).toBe('c');
    expect(t.applied('C').slice(2)).toEqual(['c', 'd']);
  });

  test('a value that survives only as a vote is recovered, although another node knows the commit index', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    t.submit('A', 'c');
    t.lose('A→C', 'accept').deliver('A→B', 'accept').deliver('B→A', 'accepted');
    // C learns that the slot is chosen, but not its value. B has the value, but does not learn that it is chosen.
    t.commit().lose('A→B').deliver('A→C', 'heartbeat');
    silence(t.crash('A')).elect('B', 'C');
    const d = t.submit('B', 'd');
    t.deliverAll().commit().deliverAll();
    expect(t.applied('B').slice(2)).toEqual(['c', 'd']);
    expect(t.outcome(d)).toBe(4);
    t.runFor(500);
    expect(t.applied('C').slice(2)).toEqual(['c', 'd']);
  });
});

describe('S4.2: a stale commit', () => {
  test('a vote below the ballot that announces the commit index is not treated as the decision', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('A', 'x');
    t.lose('A→B,C', 'accept');
    silence(t).elect('B', 'C').deliverAll('B', 'C');
    const y = t.submit('B', 'y');
    t.deliverAll('B', 'C').lose('B→A', 'accept');
    expect([t.slot(5), t.slot(6)]).toEqual(['barrier', 'y']);
    t.commit().deliver('B→A', 'heartbeat');
    expect(t.applied('A').slice(2)).toEqual([]);
    // A requests the missing entries from its peers.
    t.wait(60).deliverAll();
    expect(t.applied('A').slice(2)).toEqual(['y']);
    expect(t.outcome(y)).toBe(3);
    // The open command of A is sent to the new leader, and is executed once.
    t.runFor(1000);
    expect(t.outcome(x)).toBe(4);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node).slice(2)).toEqual(['y', 'x']);
  });
});

describe('S4.3: a hole', () => {
  test('is filled with a no-op, recovered entries are proposed again, and new commands follow them', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C']);
    t.submit('A', 'p');
    t.deliver('A→B', 'accept').lose('A→C').lose('B→A');
    t.submit('A', 'q');
    t.lose('A→B,C');
    t.submit('A', 'r');
    t.deliver('A→B', 'accept').lose('A→C').lose('B→A');
    expect([t.slot(5), t.slot(6), t.slot(7)]).toEqual(['p', undefined, 'r']);
    silence(t.crash('A')).elect('C', 'B');
    t.submit('C', 'new');
    t.deliverAll();
    expect([5, 6, 7, 8, 9].map((slot) => t.slot(slot))).toEqual(['p', 'no-op', 'r', 'barrier', 'new']);
    expect(t.applied('C').slice(2)).toEqual(['p', 'r', 'new']);
  });
});

describe('S4.4: a duplicate', () => {
  test('a batch that lands in two slots is executed once, and both answers are the same', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x');
    t.deliver('B→A', 'request').deliver('A→B,C', 'accept').deliver('B,C→A', 'accepted').lose('A→B');
    t.submit('A', 'y');
    t.deliverAll();
    expect(t.outcome(x)).toBeUndefined();
    // The client's proposer asks again.
    t.wait(350).deliverAll();
    expect([t.slot(5), t.slot(6), t.slot(7)]).toEqual(['x', 'y', 'x']);
    expect(t.outcome(x)).toBe(3);
    t.runFor(200);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node).slice(2)).toEqual(['x', 'y']);
  });

  test('a batch that is being proposed is not proposed again for an impatient client', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    t.submit('B', 'x');
    const requests = t.hold('B→A', 'request');
    t.release(requests).release(requests).deliverAll();
    expect([t.slot(5), t.slot(6)]).toEqual(['x', undefined]);
  });

  test('a request that was held up and arrives after its batch was answered changes nothing', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x');
    const requests = t.hold('B→A', 'request');
    t.release(requests).deliverAll();
    t.submit('B', 'y');
    t.deliverAll().release(requests).deliverAll();
    expect([5, 6, 7].map((slot) => t.slot(slot))).toEqual(['x', 'y', 'x']);
    expect(t.applied('A').slice(2)).toEqual(['x', 'y']);
    expect(t.outcomes.filter(({ ticket }) => ticket === x)).toHaveLength(1);
  });
});

describe('S4.5: a stale read', () => {
  test('at a leader that was cut off waits, and is refused at its deadline rather than answered with old state', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    // A is cut off, and does not know yet.
    t.wait(STILL_LEADING_MS).lose('*→*');
    expect(t.leads('A')).toBe(true);
    t.elect('B', 'C').deliverAll('B', 'C');
    const w = t.submit('B', 'w');
    t.deliverAll('B', 'C');
    expect(t.outcome(w)).toBe(3);
    const read = t.query('A', 'linearizable', 200);
    t.runFor(150, 'A');
    expect(t.outcome(read)).toBeUndefined();
    t.runFor(200, 'A');
    expect(t.outcome(read)).toBe('refused');
  });

  test('sees every write that was acknowledged before it started, once its node reconnects', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    t.wait(STILL_LEADING_MS).lose('*→*');
    t.elect('B', 'C').deliverAll('B', 'C');
    t.submit('B', 'w');
    t.deliverAll('B', 'C');
    const read = t.query('A');
    t.runFor(100, 'A').runFor(1000);
    expect(t.outcome(read)).toEqual(['hello from A', 'hello from B', 'w']);
  });
});

describe('S4.6: truncation', () => {
  const options = { snapshot: { slots: 10, bytes: 600 }, tail: 3 };

  test('a leader far behind the truncation point installs a snapshot, and fills no slot with a no-op', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { options });
    for (let i = 0; i < 40; i++) {
      t.submit('A', `command ${i}`);
      t.deliverAll('A', 'B').lose('A,B→C');
    }
    t.commit().deliverAll('A', 'B');
    expect(t.gauges('B', 'acceptor').truncatedBelow).toBeGreaterThan(20);
    // A restart clears the tail of the log that B keeps in memory.
    t.restart('B');
    silence(t.crash('A')).elect('C', 'B');
    expect(t.leads('C')).toBe(true);
    t.submit('C', 'd');
    t.runFor(500, 'B', 'C');
    expect(t.applied('C')).toEqual(['hello from A', 'hello from C', ...Array.from({ length: 40 }, (_, i) => `command ${i}`), 'd']);
    expect(t.applied('B')).toEqual(t.applied('C'));
    expect(t.events.filter(({ event, node }) => event === 'snapshot installed' && node === 'C')).toHaveLength(1);
    for (let slot = 5; slot < 45; slot++) expect(t.slot(slot)).toBe(`command ${slot - 5}`);
  });

  test('an acceptor keeps the slots that are not in durable snapshots on a majority of the voters', () => {
    const t = ScriptedCluster.withLeader('A', ['A'], { options });
    t.lose('*→*');
    for (let i = 0; i < 40; i++) {
      t.submit('A', `command ${i}`);
      // B votes, but its learner receives no commit index, so only A takes snapshots.
      t.deliver('A→B', 'accept').deliver('B→A', 'accepted').lose('*→*');
      t.restart('B');
    }
    expect(t.gauges('A', 'learner').snapshot).toBeGreaterThan(30);
    expect(t.gauges('A', 'acceptor').truncatedBelow).toBe(0);
  });
});
