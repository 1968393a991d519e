import { colocated, group, type ReplicatedClient, state } from '@synod/core';
import { allFaults, type Model, rough, simulate, type Workload } from '@synod/core/simulation';
import { epaxos } from '@synod/epaxos';
import { speculativePaxos } from '@synod/speculative-paxos';
import { logStorage } from '@synod/storage-file/log';
import { catchError, of, throwError } from 'rxjs';
import { expect, test } from 'vitest';
import { epaxosInvariants } from '../../packages/epaxos/src/invariants/index.js';
import { speculativePaxosInvariants } from '../../packages/speculative-paxos/src/invariants/index.js';
import { keepValueFormat7 } from '../support/legacy-format.js';

type Counts = Record<string, { count: number }>;
interface Add {
  readonly key: string;
  readonly throws: boolean;
}

const KEYS = ['x', 'y', 'z'];
const THREW = -1;

const counters = (hasUndo: boolean) =>
  state({
    initial: Object.fromEntries(KEYS.map((key) => [key, { count: 0 }])) as Counts,
    apply(counts, { key, throws }: Add) {
      const count = ++(counts[key] as Counts[string]).count;
      if (throws) throw new Error('refused by the program');
      return count;
    },
    read: (counts, key: string) => counts[key]?.count as number,
    ...(hasUndo && {
      undo(counts: Counts, { key }: Add) {
        const counter = counts[key] as Counts[string];
        return () => void counter.count--;
      },
    }),
  });

const workload = (throwsPerMille: number): Workload<ReplicatedClient<Add, number, string, number>> => ({
  next: (random) => ({
    op: random.chance(throwsPerMille) ? 'throw' : random.chance(300) ? 'read' : 'add',
    key: KEYS[random.below(KEYS.length)] as string,
  }),
  ask: (client, { op, key = '' }, deadline) =>
    op === 'read'
      ? client.query$(key, { deadline })
      : client
          .submit$({ key, throws: op === 'throw' }, { deadline })
          .pipe(catchError((error) => (error.code === 'COMMAND_THREW' ? of(THREW) : throwError(() => error)))),
  probe: () => ({ op: 'add', key: 'x' }),
});

const model: Model<number> = {
  initial: 0,
  step: (count, { op }) =>
    op === 'add' ? { state: count + 1, result: count + 1 } : { state: count, result: op === 'read' ? count : THREW },
  readOnly: ({ op }) => op !== 'add',
  partition: ({ key }) => key,
};

const SMALL = { retry: 30, timeout: 100, logBytes: 4096 };
const keys = { command: ({ key }: Add) => key, query: (key: string) => key };
const speculative = (hasUndo: boolean) => () =>
  speculativePaxos(counters(hasUndo), { ...SMALL, sync: 20, tail: 20, upgrade: 'automatic', confirm: false });
const PROTOCOLS = [
  ['epaxos', () => epaxos(counters(false), undefined, { ...SMALL, snapshot: 40, confirm: false }), epaxosInvariants],
  ['epaxos with keys', () => epaxos(counters(false), keys, { ...SMALL, snapshot: 40, confirm: false }), epaxosInvariants],
  ['speculativePaxos', speculative(false), speculativePaxosInvariants],
  ['speculativePaxos with undo', speculative(true), speculativePaxosInvariants],
] as const;

/** The first restarts all nodes, so the upgrade happens under load. The second makes them replay across it. */
const RESTARTS = [800, 2000].map((at, number) => ({ number, fault: 'blackout', at, lasts: 100 }));

const topology = colocated(['a', 'b', 'c']);

test.each(PROTOCOLS)(
  'under %s and faults, a value stays linearizable with throws, and with a late upgrade',
  async (_, protocol, invariants) => {
    let isHeld = false;
    keepValueFormat7(() => isHeld);
    for (let seed = 1; seed <= 2; seed++) {
      await new Promise(setImmediate);
      // With the second seed, node a delays the upgrade until it is restarted. Nothing may throw before that.
      const isLate = seed % 2 === 0;
      let restarts = 0;
      const { verdict } = simulate({
        seed,
        duration: 3000,
        clients: 3,
        topology,
        group: ({ id, incarnation }) => {
          if (id === 'a') restarts = incarnation - 1;
          isHeld = isLate && restarts === 0;
          return group('counters', protocol());
        },
        storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
        workload: workload(isLate ? 0 : 150),
        model,
        invariants,
        ownTimes: true,
        faults: allFaults,
        ...(isLate && { plan: RESTARTS }),
        network: rough,
      });
      expect({ seed, ...verdict }).toMatchObject({ seed, verdict: 'passed' });
      if (isLate) expect(restarts).toBeGreaterThan(0);
    }
  },
);
