import { setImmediate as nextRound } from 'node:timers/promises';
import type { LogClient } from '@synod/core';
import { type Append, allFaults, rough } from '@synod/core/simulation';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { ChangeLog } from '../../packages/core/src/replication/log/change-log.js';
import { Nemesis, planFaults } from '../../packages/core/src/simulation/nemesis.js';
import { seeds } from '../support/tier.js';
import { cluster } from './cluster.js';
import { Follower } from './follower.js';

/** The length of the period in which faults start. */
const DURATION_MS = 8000;

/** A history in which subscribers follow the executed commands, at nodes that crash, are cut off, and install snapshots. */
const followed = async (seed: number, keep = 0) => {
  const settings = { snapshot: { slots: 20 }, tail: 10, keep };
  const { ids, world, client, clients, leaders } = cluster({ seed, others: ['x'], settings, network: rough });
  /** Advances virtual time, and lets promises settle between the steps. */
  const pass = async (ms: number, until = () => false): Promise<boolean> => {
    const end = world.now() + ms;
    for (; !until() && world.now() < end; await nextRound()) world.runFor(5);
    return until();
  };
  world.boot();
  const of = client as unknown as (host: Parameters<typeof client>[0]) => LogClient<Append, number, 'count', number>;
  const followers = [
    new Follower('one', world, ids, of),
    new Follower('two', world, [...ids, 'x'], of),
    new Follower('three', world, ['x'], of),
  ];
  const violation = (): string | undefined => followers.find((one) => one.violation !== undefined)?.violation;
  const workload = clients({ deadline: 5000 });
  const plan = planFaults(world.random.split('plan'), { faults: allFaults, duration: DURATION_MS });
  const nemesis = new Nemesis(world, allFaults, plan);
  await pass(DURATION_MS, () => violation() !== undefined);
  nemesis.stop();
  world.heal();
  workload.stop();
  const isCalm = (): boolean => leaders().length > 0 && workload.pending === 0 && world.agrees(ids);
  const count = (): number => Math.max(...ids.map((id) => world.host(id).replica.count));
  const isDone = (): boolean => isCalm() && followers.every(({ next }) => next === count());
  const caughtUp = await pass(60_000, () => violation() !== undefined || isDone());
  for (const one of followers) one.stop();
  const sum = (of: (one: Follower) => number): number => followers.reduce((total, one) => total + of(one), 0);
  return {
    violation: violation() ?? (caughtUp ? undefined : `only ${followers.map(({ next }) => next)} of ${count()} commands were received`),
    count: count(),
    states: sum(({ states }) => states),
    resumed: sum(({ resumed }) => resumed),
  };
};

describe('a subscriber to the changes of a group', () => {
  const retentions = [
    ['', 0],
    [', with retained commands', 1_000_000],
  ] as const;

  test.each(retentions)('receives each command in order and once, or the state, under every fault%s', async (_, keep) => {
    const seen = { count: 0, states: 0, resumed: 0 };
    for (const seed of seeds(1, 100)) {
      const { violation, ...more } = await followed(seed, keep);
      expect([seed, violation]).toEqual([seed, undefined]);
      for (const name of ['count', 'states', 'resumed'] as const) seen[name] += more[name];
    }
    expect(seen.count).toBeGreaterThan(100);
    expect(seen.resumed).toBeGreaterThan(2);
  });
});

describe('the same histories catch', () => {
  afterEach(() => {
    vi.restoreAllMocks();
  });
  const found = async (): Promise<string | undefined> => {
    for (let seed = 1; seed <= 10; seed++) {
      const { violation } = await followed(seed);
      if (violation !== undefined) return violation;
    }
    return undefined;
  };

  test('a learner that does not track which commands it has truncated', async () => {
    vi.spyOn(ChangeLog.prototype, 'first', 'get').mockReturnValue(0);
    expect(await found()).toMatch(/received command \d+ where \d+ comes next/);
  });

  test('a learner that keeps its old commands when it installs a snapshot', async () => {
    vi.spyOn(ChangeLog.prototype, 'restore').mockImplementation(() => {});
    expect(await found()).toMatch(/received command \d+ where \d+ comes next/);
  });
});
