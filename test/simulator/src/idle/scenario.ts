import { crashes, type Fault, networkFaults, type PlannedFault, SeededRandom } from '@synod/core/simulation';
import { z } from 'zod';
import { blackouts, interruptions, pauses } from '../../../../packages/core/dist/simulation/faults/process.js';
import { FREEZE, MAX_FREEZE_MS, SUSPEND } from './time-faults.js';

/** The faults of idle histories, besides freezes and suspends. Clocks stay correct, so that the lag of log time can be checked. */
export const IDLE_FAULTS: readonly Fault[] = [...networkFaults, crashes, interruptions, blackouts, pauses];

const ROUNDS = 4;
/** The time in ms in which the cluster forms and becomes idle. */
const STARTUP_MS = 5000;
/** Long enough for the replicas to be checked. */
const MIN_IDLE_MS = 15_000;

export const SETUP = z.object({
  /** Fast Paxos, or Multi-Paxos with that kind of reads. */
  protocol: z.enum(['index', 'lease', 'quorum', 'fast']),
  /** The number of voters, including the witnesses. */
  nodes: z.int().min(3).max(9),
  witnesses: z.int().min(0).max(4),
  readReplicas: z.int().min(0).max(3),
  /** The length in ms of the longest idle period. */
  idleMs: z.int().min(MIN_IDLE_MS),
});

export type Setup = z.infer<typeof SETUP>;

/** Rounds of overlapping faults and a few writes, each followed by an idle period. Times are in ms. */
export interface IdleScenario extends Setup {
  readonly duration: number;
  readonly plan: readonly PlannedFault[];
  readonly writes: readonly number[];
  /** The periods in which replicas may lag. They leave out the time for which a node only stays down. */
  readonly disturbances: readonly { readonly from: number; readonly to: number }[];
}

export const drawIdleScenario = (seed: number, overrides: Partial<Setup> = {}): IdleScenario => {
  const random = new SeededRandom(seed).split('scenario');
  const protocol = random.pick(['index', 'index', 'index', 'index', 'index', 'lease', 'quorum', 'fast'] as const);
  const setup: Setup = {
    protocol,
    nodes: random.pick([3, 3, 3, 5]),
    witnesses: random.pick([0, 0, 0, 0, 1, 2]),
    readReplicas: random.pick([0, 0, 1, 2]),
    // Fast Paxos never quiesces, so its idle time is expensive.
    idleMs: (overrides.protocol ?? protocol) === 'fast' ? MIN_IDLE_MS : random.chance(100) ? 330_000 : 120_000,
    ...overrides,
  };
  setup.witnesses = Math.min(setup.witnesses, Math.floor((setup.nodes - 1) / 2));
  return { ...setup, ...drawRounds(setup, random) };
};

const drawRounds = ({ protocol, idleMs }: Setup, random: SeededRandom): Omit<IdleScenario, keyof Setup> => {
  const plan: PlannedFault[] = [];
  const writes: number[] = [];
  const disturbances = [{ from: 0, to: 0 }];
  const rounds = protocol === 'fast' ? ROUNDS / 2 : ROUNDS;
  const longRound = random.below(rounds);
  let start = STARTUP_MS;
  for (let round = 0; round < rounds; round++) {
    const faults = Array.from({ length: random.pick([1, 1, 2, 3, 4]) }, (_, i) => ({
      number: plan.length + i,
      // Idle nodes may not notice a partition of about a second.
      fault: random.chance(400) ? 'partition' : random.pick(IDLE_FAULTS).name,
      at: start + (i === 0 ? 0 : random.below(2000)),
      lasts: random.chance(750) ? random.between(300, 1500) : random.between(1500, 8000),
    }));
    if (random.chance(400)) faults.push({ number: plan.length + faults.length, fault: FREEZE, at: start, lasts: MAX_FREEZE_MS + 1 });
    if (random.chance(300)) faults.push({ number: plan.length + faults.length, fault: SUSPEND, at: start + random.below(3000), lasts: 1 });
    plan.push(...faults);
    for (let left = random.between(1, 3); left > 0; left--) writes.push(random.pick(faults).at + random.pick([1, 1, random.below(1500)]));
    const end = Math.max(...writes, ...faults.map(({ at, lasts }) => at + lasts));
    // This write shows the log time that the faults have left.
    if (random.chance(500)) writes.push(end + random.below(3000));
    disturbances.push({ from: start, to: end });
    const next = end + (round === longRound ? idleMs : MIN_IDLE_MS) + random.below(1000);
    if (random.chance(150)) plan.push({ number: plan.length, fault: crashes.name, at: start, lasts: next - start });
    start = next;
  }
  return { duration: start, plan, writes, disturbances };
};
