import { colocated, majority } from '@synod/core';
import { between } from '@synod/core/internal/simulation';
import { always, calm, listWorkload, type NodeParts, SeededRandom, type Subject, simulate } from '@synod/core/simulation';
import { expect, test } from 'vitest';
import { planFaults } from '../../packages/core/src/simulation/nemesis.js';
import { faultsOf } from '../simulator/src/campaign.js';
import { FAULT_KINDS } from '../simulator/src/options.js';
import { nodesOf } from '../simulator/src/protocols.js';
import { fastListOn } from '../simulator/src/subjects/fast-lists.js';
import { spared } from '../simulator/src/subjects/idle-clients.js';
import { changingListOn, listOn } from '../simulator/src/subjects/lists.js';
import { streamCoverage } from '../simulator/src/subjects/streams.js';
import { seeds } from '../support/tier.js';

/** One client without think time, on a fast network and fast disks. Ordinary histories are too slow to count as a sustained stream. */
const STREAM = {
  clients: 1,
  network: { ...calm, delay: between(0.05, 0.3), loss: 0, duplication: 2, reordering: 2 },
  disk: { read: always(0.02), write: always(0.02), sync: between(0.1, 0.6), name: always(0.02) },
  duration: 3000,
  faults: faultsOf(FAULT_KINDS),
};

/** Each fault is short, and leaves time for the stream to resume before the next. */
const FAULT_TIMING = { pause: between(400, 700), lasts: between(20, 150) };
/** The client slows down after this many operations, which keeps the phase after the faults cheap. */
const STREAM_OPERATIONS = 1200;
const SETTINGS = { election: { min: 150, max: 1500 }, retry: 60, snapshot: { slots: 200, bytes: 20_000 }, tail: 50 };

/** Runs a history with `reads` reads per 1000 operations. As in production, the schedulers have `defer`, which lone calls use. */
const runStream = (subject: Subject<unknown>, seed: number, reads: number) => {
  let operations = 0;
  return simulate({
    think: () => (++operations < STREAM_OPERATIONS ? 0 : 50),
    ...subject,
    ...STREAM,
    seed,
    plan: planFaults(new SeededRandom(seed).split('plan'), { ...STREAM, ...FAULT_TIMING }),
    group: (incarnation: NodeParts) => {
      Object.assign(incarnation.scheduler, { defer: (work: () => void) => void incarnation.scheduler.schedule(work) });
      return subject.group(incarnation);
    },
    workload: listWorkload(reads) as Subject<unknown>['workload'],
    coverage: streamCoverage,
  });
};

test.each([
  [
    'three nodes',
    () => listOn(colocated(nodesOf(3)), SETTINGS),
    0,
    [spared.name, 'synod:deferredExecutionTimer', 'synod:followerPermitsLag'],
  ],
  [
    'five nodes and rare reads',
    () => listOn(colocated(nodesOf(5)), SETTINGS),
    3,
    [spared.name, 'synod:deferredExecutionTimer', 'synod:followerMustKeepUp'],
  ],
  ['changing members', () => changingListOn(colocated(nodesOf(3)), majority, SETTINGS), 0, [spared.name, 'synod:deferredExecutionTimer']],
  ['Fast Paxos', () => fastListOn(colocated(nodesOf(3))), 0, []],
])('a sustained stream of lone commands keeps all invariants under faults, with %s', (_, subject, reads, reached) => {
  const runs = seeds(1, 20).map((seed) => runStream(subject() as Subject<unknown>, seed, reads));
  for (const { seed, verdict } of runs) expect(verdict, `seed ${seed}`).toEqual({ verdict: 'passed' });
  expect(reached.filter((name) => runs.every(({ coverage }) => !coverage[name]))).toEqual([]);
});
