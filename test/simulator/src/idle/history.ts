import { topology } from '@synod/core';
import { type Run, simulate, type World } from '@synod/core/simulation';
import { type TracedEvent, Transcript } from '@synod/core/tracing';
import { logStorage } from '@synod/storage-file/log';
import { rolesOf } from '../deploys/scenario.js';
import { fastListOn } from '../subjects/fast-lists.js';
import { listOn } from '../subjects/lists.js';
import { LogTimeLagChecker } from './log-time-lag-checker.js';
import { ReplicaLagChecker, SAMPLE_INTERVAL_MS } from './replica-lag-checker.js';
import { IDLE_FAULTS, type IdleScenario } from './scenario.js';
import { freezes, suspends } from './time-faults.js';

export interface IdleRun extends Run {
  /** The number of checks and faults of each kind. */
  readonly counts: Readonly<Record<string, number>>;
}

/** Runs an idle history under the protocol's invariants, with default settings. If `write` is given, it receives the transcript. */
export const runIdleHistory = (seed: number, scenario: IdleScenario, write?: (line: string) => void): IdleRun => {
  const { protocol, duration, plan, writes, disturbances } = scenario;
  const placed = topology(rolesOf(scenario));
  const { phrasebook, ...subject } = protocol === 'fast' ? fastListOn(placed, {}) : listOn(placed, { reads: protocol });
  const checker = new ReplicaLagChecker(disturbances);
  const logTime = new LogTimeLagChecker(placed.playing('acceptor'));
  const faults = [...IDLE_FAULTS, suspends(), freezes(() => logTime.leader)];
  const operate = (world: World): undefined => {
    const random = world.random.split('writes');
    const append = (): void => {
      const callers = placed.playing('proposer').filter((node) => world.host(node).up);
      if (callers.length > 0) world.clients[0]?.invokeOnce(random.pick(callers));
    };
    for (const at of writes) world.scheduler.schedule(append, at);
    for (let at = 0; at < duration; at += SAMPLE_INTERVAL_MS) world.scheduler.schedule(() => checker.sample(world), at);
  };
  const transcript = write && new Transcript(write, phrasebook && { phrasebook });
  try {
    const run = simulate(
      {
        ...subject,
        ...{ seed, duration, plan, operate, faults, clients: 0, clientNodes: [], coverage: [] },
        storage: ({ disk }) => logStorage({ disk, segmentBytes: 65_536 }),
        // The bounds on queues need frequent samples of the status, and a few writes cannot reach them.
        invariants: [...subject.invariants.filter(({ name }) => !name.startsWith('Bounded')), checker.invariant, logTime.invariant],
      },
      transcript && ((event: TracedEvent): void => transcript.tell(event)),
    );
    return { ...run, counts: { ...checker.counts, ...logTime.counts, ...run.faults, 'virtual seconds': Math.round(run.time / 1000) } };
  } finally {
    transcript?.end();
  }
};
