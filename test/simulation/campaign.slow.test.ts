import { allFaults } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { PROTOCOLS } from '../simulator/src/protocols.js';
import { addTo, emptyTotals } from '../simulator/src/totals.js';
import { byTier, FIRST_SEED, isDeep } from '../support/tier.js';
import { runCampaign, SIZES } from './campaigns.js';

describe('under every fault, in all cluster sizes', () => {
  const all = emptyTotals();

  /** Histories in `npm run test:deep`. CI runs a twelfth of them, rounded up. */
  const deepRuns: readonly [protocol: string, runs: number][] = [
    ['multi-paxos', 40],
    ['multi-paxos-apart', 8],
    ['multi-paxos-flexible', 8],
    ['multi-paxos-store', 8],
    ['multi-paxos-locks', 8],
    ['multi-paxos-on-disk', 4],
    ['multi-paxos-upgraded', 4],
    ['multi-paxos-values', 24],
    ['multi-paxos-values-confirmed', 12],
    ['multi-paxos-throws', 12],
    ['multi-paxos-versions', 24],
    ['multi-paxos-members', 24],
    ['multi-paxos-members-flexible', 12],
    ['multi-paxos-requests', 24],
    ['multi-paxos-leases', 24],
    ['multi-paxos-leases-members', 12],
    ['multi-paxos-quorum-reads', 24],
    ['multi-paxos-quorum-reads-members', 12],
    ['multi-paxos-connected', 12],
    ['multi-paxos-threads', 12],
    ['multi-paxos-cut-off', 4],
    ['multi-paxos-retries', 12],
    ['multi-paxos-watches', 24],
    ['multi-paxos-watches-members', 8],
    ['multi-paxos-watches-threads', 8],
    ['multi-paxos-streams', 24],
    ['multi-paxos-streams-members', 12],
    ['multi-paxos-replaced-parts', 8],
    ['fast-paxos', 16],
    ['fast-paxos-members', 12],
    ['fast-paxos-interrupted', 12],
    ['fast-paxos-values', 12],
    ['fast-paxos-watches', 8],
    ['fast-paxos-apart', 8],
    ['fast-paxos-replaced-parts', 8],
    ['fast-paxos-locks', 8],
    ['synod', 8],
    ['synod-apart', 8],
    ['synod-members', 8],
    ['epaxos', 16],
    ['epaxos-keys-25', 16],
    ['epaxos-keys-2', 8],
    ['epaxos-keys-0', 8],
    ['epaxos-any-key', 8],
    ['speculative-paxos', 16],
    ['speculative-paxos-broker', 16],
    ['speculative-paxos-undo', 16],
    ['fast-synod', 40],
    ['fast-synod-uncoordinated', 16],
    ['register', 8],
    ['register-flexible', 8],
    ['register-members', 12],
    ['register-members-flexible', 6],
    ['durable-actors', 16],
    ['durable-actors-wrong-owners', 16],
    ['durable-actors-keys', 16],
    ['durable-actors-rooms', 16],
    ['durable-actors-on-disk', 16],
    ['durable-actors-fast-paxos', 16],
    ['durable-actors-fast-paxos-plugin', 16],
  ];

  const runsByProtocol = new Map<string, number>();

  /** Runs the next of a protocol's histories, and returns the number of completed operations. */
  const runNextHistory = async (protocol: string): Promise<number> => {
    const run = runsByProtocol.get(protocol) ?? 0;
    runsByProtocol.set(protocol, run + 1);
    const setting = { seed: FIRST_SEED + run, sizes: [SIZES[run % SIZES.length] as number] };
    const { totals, failures } = await runCampaign(protocol, 1, 4000, setting);
    expect(failures).toEqual([]);
    addTo(all, totals);
    return totals.commits;
  };

  /** CI adds histories to its share until the assertions about coverage hold, but only up to this limit. */
  const mayRunMore = (protocol: string, deep: number): boolean => (runsByProtocol.get(protocol) ?? 0) < Math.max(2, deep / 8);

  test.each(deepRuns)('%s holds every invariant and serves again', async (protocol, deep) => {
    // The clients of the actors complete only about 100 operations, because they also wait for async methods and deploys.
    const minCommitsPerRun = protocol.startsWith('durable-actors') ? 50 : 100;
    let [runs, commits] = [0, 0];
    for (; runs < byTier(Math.ceil(deep / 12), deep) || (commits / runs <= minCommitsPerRun && mayRunMore(protocol, deep)); runs++)
      commits += await runNextHistory(protocol);
    expect(commits / runs).toBeGreaterThan(minCommitsPerRun);
  });

  const regional = ['multi-paxos-regions', 'multi-paxos-regions-quorum-reads', 'fast-paxos-regions'];

  test.each(regional)('%s holds every invariant with unequal delays, idle periods and evicted sessions', async (protocol) => {
    const own = emptyTotals();
    const situations = ['frame to a distant region', 'idle session resumed', 'idle session reopened', 'session evicted'];
    const missing = (): string[] => situations.filter((situation) => !own.coverage[situation]);
    for (let run = 0; run < byTier(1, 12) || (run < 30 && missing().length > 0); run++) {
      // Under all faults, few proposers live long enough to be idle.
      const setting = { seed: FIRST_SEED + run, sizes: [run % 4 === 3 ? 5 : 3], ...(run < 8 && { kinds: ['network'] as const }) };
      const { totals, failures } = await runCampaign(protocol, 1, 30_000, setting);
      expect(failures).toEqual([]);
      addTo(own, totals);
    }
    expect(missing()).toEqual([]);
  });

  test('every protocol of the simulator is in this list, or in the test of overload', () => {
    expect(Object.keys(PROTOCOLS).filter((name) => !regional.includes(name) && !name.includes('-overload-'))).toEqual(
      deepRuns.map(([protocol]) => protocol),
    );
  });

  // This is rare, so the seed is pinned: the proposer and every node that received the command must be down.
  test('a command that no node knows any more becomes a no-op, and blocks no other command', async () => {
    const { totals, failures } = await runCampaign('epaxos-any-key', 8, 2000, { seed: 17, sizes: [3, 5] });
    expect(failures).toEqual([]);
    expect(totals.coverage['recovery as a no-op']).toBeGreaterThan(0);
    addTo(all, totals);
  });

  // The seed is pinned: the fast votes for a new version must be lost, and a later slot must collide.
  test('a Fast Paxos leader recovers its own activation of a version below slots that it has already settled', async () => {
    const { failures } = await runCampaign('durable-actors-fast-paxos', 1, 4000, { seed: 15, sizes: [3] });
    expect(failures).toEqual([]);
  });

  // Leaders are away for longer than other histories last.
  test('returning leaders recover proposals that no other node received, and idle logs accept late commands', async () => {
    // A late command in a quiet log is rare, and every change of timing moves it to other seeds.
    const needsMore = (seed: number): boolean => isDeep && seed <= 60 && !all.coverage['a late command ends a quiet time'];
    for (let seed = 1; seed <= byTier(3, 8) || needsMore(seed); seed++) {
      const { totals, failures } = await runCampaign('multi-paxos-cut-off', 1, 30_000, { seed, sizes: [3] });
      expect(failures).toEqual([]);
      addTo(all, totals);
    }
  });

  test('every fault was injected', async () => {
    // Faults are drawn at random, and some need five nodes. Further histories run until each has been drawn.
    for (let seed = 101; seed <= 140 && Object.keys(all.faults).length < allFaults.length; seed++) {
      const { totals, failures } = await runCampaign('multi-paxos', 1, 4000, { seed, sizes: [5] });
      expect(failures).toEqual([]);
      addTo(all, totals);
    }
    expect(Object.keys(all.faults).toSorted()).toEqual(allFaults.map(({ name }) => name).toSorted());
  });

  test('the counted situations occurred', async () => {
    const common = [
      'leader change',
      'torn tail',
      'snapshot install',
      'session retry executed once',
      'synod:deferredExecutionTimer',
      'synod:followerPermitsLag',
    ];
    for (const [protocol, deep] of deepRuns)
      while (common.some((situation) => !all.coverage[situation]) && mayRunMore(protocol, deep)) await runNextHistory(protocol);
    // Rare situations need all histories of the deep tier.
    expect(byTier(common, Object.keys(all.coverage)).filter((situation) => !all.coverage[situation])).toEqual([]);
    expect(Object.keys(all.refusals)).toEqual(expect.arrayContaining(byTier([], ['DAMAGED_LOG', 'OLD_DATA', 'STORAGE_FAILED'])));
  });
});

const hashOfPassingHistory = async (seed: number, size: number) => {
  const { totals, failures } = await runCampaign('multi-paxos', 1, 2000, { seed, sizes: [size] });
  expect(failures).toEqual([]);
  return totals.hash;
};

test.each([1, 2, 3, 4, 5, 7])('histories on %i nodes hold every invariant', async (size) => {
  await hashOfPassingHistory(9, size);
});

test.each(byTier([3], [1, 2, 3, 4, 5, 7]))('the seed determines a history on %i nodes', async (size) => {
  const hash = await hashOfPassingHistory(9, size);
  expect(await hashOfPassingHistory(9, size)).toBe(hash);
  expect(await hashOfPassingHistory(10, size)).not.toBe(hash);
});

test('an exception from a simulation is reported with its seed', async () => {
  const broken = (nodes: readonly string[]) => {
    const subject = (PROTOCOLS['multi-paxos'] as (typeof PROTOCOLS)[string])(nodes);
    const next = (): never => {
      throw new RangeError('no such operation');
    };
    return { ...subject, workload: { ...subject.workload, next } };
  };
  const protocols = PROTOCOLS as Record<string, typeof broken>;
  protocols.broken = broken;
  try {
    const seeded = () => runCampaign('broken', 1, 1000, { seed: 77, sizes: [5] });
    await expect(seeded()).rejects.toThrow(
      /the simulation of broken itself failed, seed 77, 5 nodes: RangeError: no such operation\n +at /,
    );
  } finally {
    delete protocols.broken;
  }
});
