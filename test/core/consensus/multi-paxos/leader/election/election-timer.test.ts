import { describe, expect, test } from 'vitest';
import { ElectionTimeout } from '../../../../../../packages/core/src/consensus/election/election-timeout.js';
import { ElectionTimer } from '../../../../../../packages/core/src/consensus/multi-paxos/leader/election/election-timer.js';
import { DEFAULTS } from '../../../../../../packages/core/src/consensus/multi-paxos/shared/options.js';
import { RoleBench } from '../../../role-bench.js';

/** Returns the timer of node a, given the preferred leaders in order. */
const timerOf = (...preferred: string[]) => {
  const t = new RoleBench('leader');
  return { t, timer: new ElectionTimer(t.context, t.effects, DEFAULTS, () => preferred, new ElectionTimeout(400, 5000, t.context.random)) };
};

test('the first campaign is staggered by the rank among the preferred leaders', () => {
  const delays = [[], ['a', 'b'], ['b', 'a'], ['b', 'c', 'a']].map((preferred) => {
    const { t, timer } = timerOf(...preferred);
    timer.startAtBoot();
    return t.timers.election;
  });
  expect(delays).toEqual([100, 100, 600, 1100]);
});

test('restarting the timer subtracts the time already waited, and ranks the node without the previous leader', () => {
  const { t, timer } = timerOf('b', 'a');
  const delayAfter = (silence: number) => {
    timer.restart(silence);
    return t.timers.election;
  };
  expect([delayAfter(150), delayAfter(900)]).toEqual([350, 100]);
  timer.onLeaderKnown('b');
  expect(delayAfter(150)).toBe(250);
});

test('the timeout shrinks only for intervals in which the commit index rose', () => {
  const { timer } = timerOf();
  timer.increaseTimeout();
  const timeouts = [0, 5, 5, 6].map((commit) => {
    timer.onExpired(commit);
    return timer.timeoutMs;
  });
  expect(timeouts).toEqual([600, 580, 580, 560]);
});

describe('the first campaign is postponed', () => {
  const postponements = (timer: ElectionTimer): number => Array.from({ length: 20 }, () => timer.shouldPostpone()).filter(Boolean).length;

  test('three times for a live node of higher preference, and the other candidates are woken', () => {
    const { t, timer } = timerOf('b', 'a', 'c');
    t.alive = ['c'];
    expect(timer.shouldPostpone()).toBe(false);
    t.alive = ['b'];
    expect([timer.shouldPostpone(), t.receiversOf('synod:endQuiescence'), t.timers.election]).toEqual([
      true,
      ['leader@b', 'leader@c'],
      500,
    ]);
    expect(postponements(timer)).toBe(2);
  });

  test('ten times while this node lags by more than 50 ms, without waking other nodes', () => {
    const { t, timer } = timerOf('a', 'b');
    t.lagMs = 50;
    expect(timer.shouldPostpone()).toBe(false);
    t.lagMs = 51;
    expect([postponements(timer), t.take(), t.timers]).toEqual([10, [], {}]);
  });

  test('for at most ten election timeouts', () => {
    const { t, timer } = timerOf('a', 'b');
    expect([1000, 4999, 5000].map((now) => Object.assign(t, { now, lagMs: 51 }) && timer.shouldPostpone())).toEqual([true, true, false]);
  });

  test('never without preferred leaders, or once a leader is known', () => {
    const [plain, followed] = [timerOf(), timerOf('b', 'a')];
    followed.timer.onLeaderKnown('b');
    for (const { t, timer } of [plain, followed])
      expect(Object.assign(t, { lagMs: 100, alive: ['b'] }) && timer.shouldPostpone()).toBe(false);
  });
});
