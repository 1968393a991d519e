import { colocated, type UnknownOutcomeError } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import type { Reply, Request } from '../../../../../packages/core/src/consensus/multi-paxos/messages.js';
import { withDefaults } from '../../../../../packages/core/src/consensus/multi-paxos/options.js';
import {
  type ProposalDeadline,
  ProposalDeadlines,
} from '../../../../../packages/core/src/consensus/multi-paxos/time/proposal-deadlines.js';
import { NOON, ScriptedCluster } from '../../scripted-cluster.js';

const slotsOf = (t: ScriptedCluster, first: number, count: number): (string | undefined)[] =>
  Array.from({ length: count }, (_, i) => t.slot(first + i));

describe('S4.8: a command whose client was told that its outcome is unknown', () => {
  /** B's command x waits somewhere while its client gives up, and y of A is executed. */
  const givenUp = (): { t: ScriptedCluster; x: number; late: ReturnType<ScriptedCluster['hold']> } => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x', 1000);
    const late = t.hold('B→A', 'request');
    t.cut('B→A', 'B→C').runFor(1200).heal();
    t.submit('A', 'y');
    t.deliverAll();
    expect(t.outcome(x)).toBe('unknown');
    expect(t.applied('A').at(-1)).toBe('y');
    return { t, x, late };
  };

  test('has no effect if it comes to the leader after that', () => {
    const { t, late } = givenUp();
    t.release(late).runFor(5000);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node)).not.toContain('x');
  });

  test('is executed once if its client comes back for it', () => {
    const { t, x, late } = givenUp();
    t.runFor(5000);
    const again = t.retry(x);
    t.release(late).runFor(1000).release(late).runFor(1000);
    expect(t.outcome(again)).toBe(4);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node).filter((command) => command === 'x')).toEqual(['x']);
  });

  test('is told its first result if it had been executed, however late its client comes back', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x', 1000);
    t.deliver('B→A', 'request').cut('A→B', 'C→B', 'B→A', 'B→C').lose('*→B').runFor(1200);
    expect(t.outcome(x)).toBe('unknown');
    t.submit('A', 'y');
    t.runFor(100).heal().runFor(4000);
    const again = t.retry(x);
    t.runFor(4000);
    expect(t.outcome(again)).toBe(3);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node).slice(2)).toEqual(['x', 'y']);
  });
});

describe('a command whose client is told until when it may happen', () => {
  const options = { election: { least: 400, most: 1000 } };
  const TEN_MINUTES = 600_000;

  /** C is cut off while its client waits for x, until it was told for how long x may still happen. Then y is executed, and C is back. */
  const expectNotLate = (t: ScriptedCluster, live: (ms: number) => unknown): void => {
    t.submit('C', 'so that C has heard the log time');
    live(100);
    t.cut('C→A', 'C→B', 'A→C', 'B→C');
    const x = t.submit('C', 'x', 30_000);
    live(30_100);
    const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
    expect(settledIn).toBe(2000);
    live(settledIn as number);
    const y = t.submit('A', 'y');
    live(20);
    expect(t.outcome(y)).toBeTypeOf('number');
    t.heal();
    live(4000);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node)).not.toContain('x');
  };

  test('never sees it later, though log time is ahead of all clocks and runs slowly', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks: { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES }, options });
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    t.runFor(1000);
    expectNotLate(t, (ms) => t.runFor(ms));
  });

  test('never sees it later, though log time is ahead of all clocks, and a node comes to lead that has just started', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks: { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES }, options });
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    t.runFor(1000);
    t.submit('C', 'so that C has heard the log time');
    t.runFor(100);
    const x = t.submit('C', 'x', 1000);
    const [request] = t.hold('C→A', 'request');
    t.mute('C→*', 'request').runFor(1100);
    t.runFor((t.outcomeOf(x) as UnknownOutcomeError).settledIn as number);
    t.restart('B').lose('*→*').crash('A').wait(1000).lose('*→*').elect('B', 'C');
    expect(t.leads('B')).toBe(true);
    t.send('C→B', 'proposer', 'leader', (request as Envelope).message).runFor(2000);
    expect(t.applied('B').at(-1)).toBe('so that C has heard the log time');
  });

  test('never sees it later, though log time was ahead of all clocks, and whoever may lead has started again', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks: { A: TEN_MINUTES, B: TEN_MINUTES, C: TEN_MINUTES }, options });
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    t.runFor(100).cut('C→A', 'C→B', 'A→C', 'B→C');
    const x = t.submit('C', 'x', 30_000);
    t.runFor(30_100).runFor((t.outcomeOf(x) as UnknownOutcomeError).settledIn as number);
    t.crash('A').crash('B').start('A').start('B').runFor(3000, 'A', 'B');
    t.heal().runFor(5000);
    expect(t.applied('C')).not.toContain('x');
  });

  test('never sees it later, though all clocks run at half their speed', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { options });
    expectNotLate(t, (ms) => {
      for (let left = ms; left > 0; left -= 20) {
        t.runFor(20);
        for (const node of ['A', 'B', 'C']) t.clocks[node] = (t.clocks[node] ?? 0) - 10;
      }
    });
  });

  test('never sees it later, though others wait longer for theirs in the same batch', () => {
    const t = new ScriptedCluster({ options }).form().elect('A').deliverAll();
    // Both wait for the session.
    const x = t.submit('B', 'x', 1000);
    const y = t.submit('B', 'y', 30_000);
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted').deliver('A→B', 'reply');
    const late = t.hold('B→A', 'request');
    t.mute('B→*', 'request').runFor(1100);
    t.runFor((t.outcomeOf(x) as UnknownOutcomeError).settledIn as number).heal();
    t.release(late).runFor(2000);
    expect(t.outcome(y)).toBe(1);
    expect(t.applied('A')).toEqual(['y']);
  });

  test('is asked for at the pace of its proposer, also if that was sent before it knew who leads, and is told so again and again', () => {
    const t = new ScriptedCluster({ options }).form().elect('A').deliverAll();
    t.submit('B', 'x', 1000);
    t.submit('B', 'y', 30_000);
    t.deliver('B→A', 'request').deliver('A→C', 'accept').deliver('C→A', 'accepted').deliver('A→B', 'reply');
    t.hold('B→A', 'request');
    const requests = t.holdAll('B→*', 'request');
    t.runFor(3000);
    expect(requests.length).toBeGreaterThan(2);
    expect(requests.length).toBeLessThan(20);
  });

  test('is told no such time in a log of format 1, where commands have no last moment', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options: { ...options, format: 1 } });
    const x = t.submit('B', 'x', 1000);
    t.lose('*→*').cut('B→*').runFor(1100);
    expect(t.outcomeOf(x)).toMatchObject({ code: 'UNKNOWN_OUTCOME', settledIn: undefined });
  });

  test('may rely on it however clocks drift, and one who waits for ever has a last moment, too', () => {
    const { clockDrift, election } = withDefaults(options);
    const moments = new ProposalDeadlines({ clockDrift, election });
    expect(moments.of(1000)).toBeUndefined();
    moments.record({ ballot: '2.A', time: 5000, format: 7 }, 0);
    for (const deadline of [1, 1000, 60_000, 3_600_000]) {
      const { ballot, until } = moments.of(deadline) as ProposalDeadline;
      expect(ballot).toBe('2.A');
      // The clock of the leader runs as slowly as it may, and that of the proposer as fast.
      expect(until - 5000).toBeLessThanOrEqual((deadline * (1 - clockDrift)) / (1 + clockDrift));
    }
    expect(moments.of(Number.POSITIVE_INFINITY)?.until).toBe(Number.MAX_SAFE_INTEGER);
    // An earlier leader says nothing new.
    expect(moments.record({ ballot: '1.B', time: 9000, format: 7 }, 10)).toBe(false);
    expect(moments.of(0)?.until).toBe(5000);
  });

  test('can still have it executed if it was sent before log time was known, and had no last moment then', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options: { ...options, format: 1 } });
    const x = t.submit('B', 'x', 200);
    t.lose('*→*').cut('B→*').runFor(5000).heal();
    const nothing = new Uint8Array(0);
    // The log has a newer format now.
    const reply = {
      kind: 'reply',
      session: 0,
      seq: 0,
      status: 'executed',
      index: 0,
      nonce: nothing,
      results: nothing,
      time: NOON,
    } as const;
    t.send('A→B', 'learner', 'proposer', reply satisfies Reply);
    t.retry(x);
    const [request] = t.hold('B→A', 'request');
    expect(((request as Envelope).message as Request).until).toBeUndefined();
  });

  test('is told that it did not happen, if nothing but the question was ever sent', () => {
    const t = new ScriptedCluster({ options }).form().elect('A').deliverAll();
    const x = t.submit('B', 'x', 310);
    // The session is opened after its deadline, and before the proposer looks whose time is up.
    const opening = t.hold('B→A', 'request');
    t.wait(320).lose('*→*').release(opening).deliverAll();
    expect(t.outcome(x)).toBe('refused');
  });

  test('is told at once that it did not happen, if it came late and nobody waits for it any more', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x', 310);
    const late = t.hold('B→A', 'request');
    // The proposer looks every 50 ms whose time is up.
    t.wait(320).lose('*→*').release(late).deliverAll();
    expect(t.outcome(x)).toBe('refused');
    t.runFor(5000);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node)).not.toContain('x');
  });
});

describe('S4.9: a vote of a minority that outlives its leader', () => {
  test('has no effect once another leader has begun without it', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { topology: colocated(['A', 'B', 'C', 'D', 'E']) });
    // A alone votes for these, in slots 5 to 8, and is gone for long.
    for (const command of ['p', 'q', 'r', 'x']) {
      t.submit('A', command);
      t.wait(1).lose('*→*');
    }
    t.crash('A').wait(1000).lose('*→*').elect('B', 'C', 'D').deliverAll();
    t.submit('B', 'y');
    t.deliverAll();
    expect(slotsOf(t, 5, 2)).toEqual(['barrier', 'y']);
    // Then its votes are found, above all that B chose.
    t.crash('B').start('A').runFor(2500, 'A', 'C', 'D', 'E').lose('*→*');
    expect(slotsOf(t, 5, 5)).toEqual(['barrier', 'y', 'r', 'x', 'barrier']);
    for (const node of ['A', 'C', 'D', 'E']) expect(t.applied(node)).toEqual(['hello from A', 'hello from B', 'y']);
  });

  test('has its effect if the next leader finds it', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    t.submit('A', 'x');
    t.deliver('A→C', 'accept').lose('*→*').crash('A').wait(1000).lose('*→*').elect('B', 'C').deliverAll();
    expect(slotsOf(t, 5, 2)).toEqual(['x', 'barrier']);
    expect(t.applied('B').at(-1)).toBe('x');
  });
});

describe('S4.10: an old barrier, found again above that of a later leader', () => {
  /** B has led with C since the client of z gave up. Then A is back, which alone had voted for its second barrier and for z. */
  const foundAgain = (format: number): ScriptedCluster => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options: { format } });
    for (const command of ['p', 'q']) {
      t.submit('A', command);
      t.wait(1).lose('*→*');
    }
    t.wait(2000).lose('*→*').elect('A', 'C').lose('*→*');
    const z = t.submit('A', 'z', 5000);
    t.wait(1000).lose('*→*').elect('B', 'C').deliverAll('B', 'C').lose('*→*');
    const w = t.submit('B', 'w');
    t.deliverAll('B', 'C').runFor(60_000, 'B', 'C');
    expect([t.outcome(w), t.outcome(z)]).toEqual([3, 'unknown']);
    t.crash('A').crash('B').start('A').runFor(5000, 'A', 'C');
    expect(slotsOf(t, 5, 5)).toEqual(['barrier', 'w', 'barrier', 'z', 'barrier']);
    return t;
  };

  test('does not bring back what its leader had proposed', () => {
    expect(foundAgain(5).applied('C')).toEqual(['hello from A', 'hello from B', 'w']);
  });

  test('does so only in a log of an older format, where nodes of older versions execute it too', () => {
    expect(foundAgain(4).applied('C')).toEqual(['hello from A', 'hello from B', 'w', 'z']);
  });
});
