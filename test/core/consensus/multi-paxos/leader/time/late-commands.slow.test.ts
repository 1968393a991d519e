import { colocated, type UnknownOutcomeError } from '@synod/core';
import type { Envelope } from '@synod/core/consensus';
import { describe, expect, test } from 'vitest';
import { withDefaults } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import {
  type ProposalDeadline,
  ProposalDeadlines,
} from '../../../../../../packages/core/src/consensus/multi-paxos/shared/proposal-deadlines.js';
import { settingsFor } from '../../../../../support/legacy-format.js';
import { ScriptedCluster } from '../../../scripted-cluster.js';

const slotsOf = (t: ScriptedCluster, first: number, count: number): (string | undefined)[] =>
  Array.from({ length: count }, (_, i) => t.slot(first + i));

describe('S4.8: a command whose outcome was reported as unknown', () => {
  /** Delays the command x of B until its caller times out, and then executes the command y of A. */
  const timedOut = (): { t: ScriptedCluster; x: number; late: ReturnType<ScriptedCluster['hold']> } => {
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

  test('has no effect if it reaches the leader afterwards', () => {
    const { t, late } = timedOut();
    t.release(late).runFor(5000);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node)).not.toContain('x');
  });

  test('is executed once if its client retries it', () => {
    const { t, x, late } = timedOut();
    t.runFor(5000);
    const again = t.retry(x);
    t.release(late).runFor(1000).release(late).runFor(1000);
    expect(t.outcome(again)).toBe(4);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node).filter((command) => command === 'x')).toEqual(['x']);
  });

  test('returns its first result if it was executed, however late its client retries', () => {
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

describe('a command with an unknown outcome and a settling time (`settledIn`)', () => {
  const options = { election: { min: 400, max: 1000 } };
  const TEN_MINUTES_MS = 600_000;

  /** Partitions C until its command x has timed out and settled. Then executes y, heals the partition, and expects x to have no effect. */
  const expectNotLate = (t: ScriptedCluster, run: (ms: number) => unknown): void => {
    t.submit('C', 'so that C knows the log time');
    run(100);
    t.cut('C→A', 'C→B', 'A→C', 'B→C');
    const x = t.submit('C', 'x', 30_000);
    run(30_100);
    const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
    expect(settledIn).toBe(2000);
    run(settledIn as number);
    const y = t.submit('A', 'y');
    run(20);
    expect(t.outcome(y)).toBeTypeOf('number');
    t.heal();
    run(4000);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node)).not.toContain('x');
  };

  test('is not executed later, even if log time is ahead of all clocks and runs slowly', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks: { A: TEN_MINUTES_MS, B: TEN_MINUTES_MS, C: TEN_MINUTES_MS }, options });
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    t.runFor(1000);
    expectNotLate(t, (ms) => t.runFor(ms));
  });

  test('is not executed later, even if log time is ahead of all clocks and a freshly restarted node becomes the leader', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks: { A: TEN_MINUTES_MS, B: TEN_MINUTES_MS, C: TEN_MINUTES_MS }, options });
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    t.runFor(1000);
    t.submit('C', 'so that C knows the log time');
    t.runFor(100);
    const x = t.submit('C', 'x', 1000);
    const [request] = t.hold('C→A', 'request');
    t.mute('C→*', 'request').runFor(1100);
    t.runFor((t.outcomeOf(x) as UnknownOutcomeError).settledIn as number);
    t.restart('B').lose('*→*').crash('A').wait(1000).lose('*→*').elect('B', 'C');
    expect(t.leads('B')).toBe(true);
    t.send('C→B', 'proposer', 'leader', (request as Envelope).message).runFor(2000);
    expect(t.applied('B').at(-1)).toBe('so that C knows the log time');
  });

  test('is not executed later, even if log time was ahead of all clocks and every candidate has restarted', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks: { A: TEN_MINUTES_MS, B: TEN_MINUTES_MS, C: TEN_MINUTES_MS }, options });
    for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
    t.runFor(100).cut('C→A', 'C→B', 'A→C', 'B→C');
    const x = t.submit('C', 'x', 30_000);
    t.runFor(30_100).runFor((t.outcomeOf(x) as UnknownOutcomeError).settledIn as number);
    t.crash('A').crash('B').start('A').start('B').runFor(3000, 'A', 'B');
    t.heal().runFor(5000);
    expect(t.applied('C')).not.toContain('x');
  });

  test('is not executed later, even if all clocks run at half speed', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'C'], { options });
    expectNotLate(t, (ms) => {
      for (let left = ms; left > 0; left -= 20) {
        t.runFor(20);
        for (const node of ['A', 'B', 'C']) t.clocks[node] = (t.clocks[node] ?? 0) - 10;
      }
    });
  });

  test('is not executed later, even if another command of its batch has a longer deadline', () => {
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

  test('is resent at the normal retry rate if its batch was sent before the leader was known', () => {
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

  test('expires in time under the maximum clock drift, and has a finite deadline even if its caller has none', () => {
    const { clockDrift, election } = withDefaults(options);
    const deadlines = new ProposalDeadlines({ clockDrift, election });
    expect(deadlines.toLeaderDeadline(1000)).toBeUndefined();
    deadlines.recordLeaderClock({ ballot: '2.A', time: 5000, format: 7 }, 0);
    for (const deadline of [1, 1000, 60_000, 3_600_000]) {
      const { ballot, until } = deadlines.toLeaderDeadline(deadline) as ProposalDeadline;
      expect(ballot).toBe('2.A');
      // The leader's clock runs as slowly as allowed, and the proposer's as fast.
      expect(until - 5000).toBeLessThanOrEqual((deadline * (1 - clockDrift)) / (1 + clockDrift));
    }
    expect(deadlines.toLeaderDeadline(Number.POSITIVE_INFINITY)?.until).toBe(Number.MAX_SAFE_INTEGER);
    // A report from an earlier leader is ignored.
    expect(deadlines.recordLeaderClock({ ballot: '1.B', time: 9000, format: 7 }, 10)).toBe(false);
    expect(deadlines.toLeaderDeadline(0)?.until).toBe(5000);
  });

  test('is refused if only the request to open a session was sent', () => {
    const t = new ScriptedCluster({ options }).form().elect('A').deliverAll();
    const x = t.submit('B', 'x', 210);
    // The session opens after the deadline, but before the proposer checks for timeouts.
    const opening = t.hold('B→A', 'request');
    t.wait(220).lose('*→*').release(opening).deliverAll();
    expect(t.outcome(x)).toBe('refused');
  });

  test('is refused immediately if it reaches the leader after its deadline', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B']);
    const x = t.submit('B', 'x', 310);
    const late = t.hold('B→A', 'request');
    // The proposer checks for timeouts every 50 ms.
    t.wait(320).lose('*→*').release(late).deliverAll();
    expect(t.outcome(x)).toBe('refused');
    t.runFor(5000);
    for (const node of ['A', 'B', 'C']) expect(t.applied(node)).not.toContain('x');
  });
});

describe('S4.9: a vote of a minority that outlives its leader', () => {
  test('has no effect once another leader has started without it', () => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { topology: colocated(['A', 'B', 'C', 'D', 'E']) });
    // Only A votes for these commands, in slots 5 to 8, and then stays down.
    for (const command of ['p', 'q', 'r', 'x']) {
      t.submit('A', command);
      t.wait(1).lose('*→*');
    }
    t.crash('A').wait(1000).lose('*→*').elect('B', 'C', 'D').deliverAll();
    t.submit('B', 'y');
    t.deliverAll();
    expect(slotsOf(t, 5, 2)).toEqual(['barrier', 'y']);
    // The next leader recovers the votes of A above the slots that B chose.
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

describe('S4.10: an old barrier that is recovered above the barrier of a later leader', () => {
  /** Only A votes for its second barrier and for z. B leads with C until the client of z has timed out, and then A returns. */
  const foundAgain = (format: number): ScriptedCluster => {
    const t = ScriptedCluster.withLeader('A', ['A', 'B'], { options: settingsFor(format) });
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

  test('does not revive the proposals of its leader', () => {
    expect(foundAgain(5).applied('C')).toEqual(['hello from A', 'hello from B', 'w']);
  });

  test('revives them only in a log below format 5, as that format replays', () => {
    expect(foundAgain(4).applied('C')).toEqual(['hello from A', 'hello from B', 'w', 'z']);
  });
});

const TEN_MINUTES_MS = 600_000;
const ALL = ['A', 'B', 'C'];

test('a freshly restarted leader does not propose an expired request to its predecessor', () => {
  const options = { election: { min: 400, max: 2000 } };
  const clocks = { A: TEN_MINUTES_MS, B: TEN_MINUTES_MS, C: TEN_MINUTES_MS };
  const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks, options });
  // Log time is ahead of all clocks from now on.
  for (const node of ALL) t.clocks[node] = 0;
  t.runFor(1000);
  t.submit('C', 'known');
  t.runFor(100);
  const x = t.submit('C', 'x', 1000);
  const [request] = t.hold('C→A', 'request');
  t.mute('C→*', 'request').runFor(1100);
  const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
  expect(settledIn).toBeGreaterThan(0);
  t.runFor(settledIn as number);
  const read = t.query('A');
  t.runFor(50);
  expect(t.outcome(read)).not.toContain('x');
  // B has restarted when A crashes. The promise of C takes 300 ms, so B extends its timeout for C.
  t.restart('B')
    .lose('*→*')
    .crash('A')
    .wait(1000)
    .deliverPending('B→C', 'synod:nodeInfoRequest')
    .deliverPending('C→B', 'synod:nodeInfoResponse')
    .lose('*→*');
  t.trigger('B', 'leader', { kind: 'electionTimer' }).deliverPending('B→C', 'probe').deliverPending('C→B', 'probed');
  t.wait(300).deliverPending('B→C', 'prepare').deliverPending('C→B', 'promise');
  expect(t.leads('B')).toBe(true);
  // The old request arrives now. Messages from C are delayed by half a second.
  t.send('C→B', 'proposer', 'leader', (request as Envelope).message);
  const slow = t.holdAll('C→B');
  t.runFor(480);
  t.heal().mute('C→*', 'request').release(slow).runFor(2000);
  expect(t.leads('B')).toBe(true);
  expect(t.applied('B')).not.toContain('x');
});

test('a long-delayed request has no effect at a node that led when it was sent, and leads again', () => {
  const options = { election: { min: 400, max: 1000 } };
  const clocks = { A: TEN_MINUTES_MS, B: TEN_MINUTES_MS, C: TEN_MINUTES_MS };
  const t = ScriptedCluster.withLeader('A', ['A', 'C'], { clocks, options });
  for (const node of ['A', 'B', 'C']) t.clocks[node] = 0;
  t.runFor(1000);
  t.submit('C', 'known');
  t.runFor(100);
  const x = t.submit('C', 'x', 4000);
  const [request] = t.hold('C→A', 'request');
  t.mute('C→*', 'request');
  // B restarts and leads briefly.
  t.restart('B').lose('*→*').crash('A').wait(1000).lose('*→*').elect('B', 'C');
  expect(t.leads('B')).toBe(true);
  t.runFor(20, 'B', 'C').crash('B');
  // A returns and leads until the settling time of x has passed.
  t.heal()
    .mute('C→*', 'request')
    .start('A')
    .deliverPending('A→C', 'enrol')
    .deliverPending('C→A', 'enrolled', 'enrol')
    .deliverPending('A→C', 'enrolled');
  t.wait(1000).lose('*→*').elect('A', 'C').runFor(3000);
  const { settledIn } = t.outcomeOf(x) as UnknownOutcomeError;
  t.runFor(settledIn as number);
  const read = t.query('A');
  t.runFor(50);
  expect(t.outcome(read)).not.toContain('x');
  // B returns and leads, and first receives the old request of C.
  t.start('B').deliverPending('B→*', 'enrol').deliverPending('*→B', 'enrolled').crash('A').wait(1000).lose('*→*').elect('B', 'C');
  expect(t.leads('B')).toBe(true);
  t.send('C→B', 'proposer', 'leader', (request as Envelope).message).runFor(2500);
  expect(t.applied('B')).not.toContain('x');
});
