import { allFaults } from '@synod/core/simulation';
import { describe, expect, test } from 'vitest';
import { PROTOCOLS } from '../simulator/src/protocols.js';
import { addTo, emptyTotals } from '../simulator/src/totals.js';
import { histories, isLong, part } from '../support/histories.js';
import { live } from './campaigns.js';

/** One of each kind: `npm run test:long` has them all. */
const QUICK = [
  ...['multi-paxos', 'multi-paxos-members', 'fast-paxos', 'synod', 'epaxos'],
  ...['speculative-paxos', 'fast-synod', 'register', 'register-members'],
];

describe('under every fault, in all cluster sizes', () => {
  const all = emptyTotals();

  const shares: readonly [protocol: string, runs: number][] = [
    ['multi-paxos', histories(1, 40)],
    ['multi-paxos-apart', histories(1, 8)],
    ['multi-paxos-flexible', histories(1, 8)],
    ['multi-paxos-store', histories(1, 8)],
    ['multi-paxos-locks', histories(1, 8)],
    ['multi-paxos-on-disk', histories(1, 4)],
    ['multi-paxos-upgraded', histories(1, 4)],
    ['multi-paxos-throws', histories(1, 12)],
    ['multi-paxos-versions', histories(1, 24)],
    ['multi-paxos-members', histories(1, 24)],
    ['multi-paxos-members-flexible', histories(1, 12)],
    ['multi-paxos-leases', histories(1, 24)],
    ['multi-paxos-leases-members', histories(1, 12)],
    ['multi-paxos-quorum-reads', histories(1, 24)],
    ['multi-paxos-quorum-reads-members', histories(1, 12)],
    ['multi-paxos-connected', histories(1, 12)],
    ['multi-paxos-threads', histories(1, 12)],
    ['multi-paxos-cut-off', histories(1, 4)],
    ['multi-paxos-replaced-parts', histories(1, 8)],
    ['fast-paxos', histories(1, 16)],
    ['fast-paxos-members', histories(1, 12)],
    ['fast-paxos-apart', histories(1, 8)],
    ['fast-paxos-replaced-parts', histories(1, 8)],
    ['synod', histories(1, 8)],
    ['synod-apart', histories(1, 8)],
    ['synod-members', histories(1, 8)],
    ['epaxos', histories(1, 16)],
    ['epaxos-keys-25', histories(1, 16)],
    ['epaxos-keys-2', histories(1, 8)],
    ['epaxos-keys-0', histories(1, 8)],
    ['epaxos-any-key', histories(1, 8)],
    ['speculative-paxos', histories(1, 16)],
    ['speculative-paxos-broker', histories(1, 16)],
    ['speculative-paxos-undo', histories(1, 16)],
    ['fast-synod', histories(1, 40)],
    ['fast-synod-uncoordinated', histories(1, 16)],
    ['register', histories(1, 8)],
    ['register-flexible', histories(1, 8)],
    ['register-members', histories(1, 12)],
    ['register-members-flexible', histories(1, 6)],
  ];

  test.each(shares.filter(([protocol]) => isLong || QUICK.includes(protocol)))(
    '%s holds every invariant and serves again, in %i histories',
    { timeout: 600_000 },
    async (protocol, runs) => {
      const { totals, failures } = await (isLong ? live(protocol, runs, 4000) : live(protocol, runs, 1500, { sizes: [3] }));
      expect(failures).toEqual([]);
      expect(totals.commits).toBeGreaterThan(histories(30, 100) * runs);
      addTo(all, totals);
    },
  );

  test('every protocol of the simulator has its share', () => {
    expect(Object.keys(PROTOCOLS)).toEqual([
      'multi-paxos',
      'multi-paxos-apart',
      'multi-paxos-flexible',
      'multi-paxos-store',
      'multi-paxos-locks',
      'multi-paxos-on-disk',
      'multi-paxos-upgraded',
      'multi-paxos-throws',
      'multi-paxos-versions',
      'multi-paxos-members',
      'multi-paxos-members-flexible',
      'multi-paxos-leases',
      'multi-paxos-leases-members',
      'multi-paxos-quorum-reads',
      'multi-paxos-quorum-reads-members',
      'multi-paxos-connected',
      'multi-paxos-threads',
      'multi-paxos-cut-off',
      'multi-paxos-replaced-parts',
      'fast-paxos',
      'fast-paxos-members',
      'fast-paxos-apart',
      'fast-paxos-replaced-parts',
      'synod',
      'synod-apart',
      'synod-members',
      'epaxos',
      'epaxos-keys-25',
      'epaxos-keys-2',
      'epaxos-keys-0',
      'epaxos-any-key',
      'speculative-paxos',
      'speculative-paxos-broker',
      'speculative-paxos-undo',
      'fast-synod',
      'fast-synod-uncoordinated',
      'register',
      'register-flexible',
      'register-members',
      'register-members-flexible',
    ]);
  });

  // Seldom enough that these histories were looked for: the node that had proposed it, and all who had heard of it, must be gone.
  test.runIf(isLong)('a command that nobody knows any more becomes a no-op, and holds up nobody', async () => {
    const { totals, failures } = await live('epaxos-any-key', 8, 2000, { seed: 17, sizes: [3, 5] });
    expect(failures).toEqual([]);
    expect(totals.coverage['recovery as a no-op']).toBeGreaterThan(0);
    addTo(all, totals);
  });

  // Leaders are away for longer than other histories last.
  test.runIf(isLong)(
    'leaders that come back find what nobody else had heard of, and quiet logs late commands',
    { timeout: 1_200_000 },
    async () => {
      // A late command in a quiet log is rare, and every change of timing moves it to other seeds.
      const needsMore = (seed: number): boolean => seed <= 60 && !all.coverage['a late command ends a quiet time'];
      for (let seed = 1; seed <= 8 || needsMore(seed); seed++) {
        const { totals, failures } = await live('multi-paxos-cut-off', 1, 30_000, { seed, sizes: [3] });
        expect(failures).toEqual([]);
        addTo(all, totals);
      }
    },
  );

  // What never occurred was never tested. Few histories do not meet with everything.
  test.runIf(isLong)('everything that can go wrong did, and all that must be met with was', () => {
    expect(Object.keys(all.faults).toSorted()).toEqual(allFaults.map(({ name }) => name).toSorted());
    expect(Object.keys(all.refusals)).toEqual(expect.arrayContaining(['DAMAGED_LOG', 'OLD_DATA', 'STORAGE_FAILED']));
    expect(Object.entries(all.coverage).filter(([, histories]) => histories === 0)).toEqual([]);
    expect(Object.keys(all.coverage)).toEqual(
      expect.arrayContaining(['leader change', 'torn tail', 'snapshot install', 'gap fill', 'session retry executed once']),
    );
  });
});

test.each(part([1, 2, 3, 4, 5, 7], 3))('the same seed goes the same way on %i nodes, and another goes another', async (size) => {
  const hash = async (seed: number) => (await live('multi-paxos', 1, 2000, { seed, sizes: [size] })).totals.hash;
  const [one, two, other] = [await hash(9), await hash(9), await hash(10)];
  expect(one).toBe(two);
  expect(one).not.toBe(other);
});

test('what is thrown out of a simulation is told with the seed that it happens at', async () => {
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
    const seeded = () => live('broken', 1, 1000, { seed: 77, sizes: [5] });
    await expect(seeded()).rejects.toThrow(
      /the simulation of broken itself failed, seed 77, 5 nodes: RangeError: no such operation\n +at /,
    );
  } finally {
    delete protocols.broken;
  }
});
