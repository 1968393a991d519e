import { between, type Delay } from './delay-distributions.js';
import type { Fault } from './faults/fault.js';
import type { SeededRandom } from './seeded-random.js';
import type { World } from './world.js';

/** A scheduled fault. It is plain data, so that a plan can be stored, shrunk and replayed. */
export interface PlannedFault {
  /**
   * The fault's id. Its random details, such as which node it hits, are drawn from the seed and this number, independently of the rest of
   * the plan.
   */
  readonly number: number;
  readonly fault: string;
  /** Start time in ms after the nemesis starts. */
  readonly at: number;
  /** How long the fault stays active, in ms. */
  readonly lasts: number;
}

/** The faults of a history, and their frequency. */
export interface PlanOptions {
  readonly faults: readonly Fault[];
  /** Length in ms of the period in which faults start. */
  readonly duration: number;
  /** Delay between the starts of consecutive faults. Default: 50 to 1500 ms. */
  readonly pause?: Delay;
  /** Duration of a fault. Default: 50 to 3000 ms. */
  readonly lasts?: Delay;
}

/** Draws a random fault schedule: which faults occur, when, and for how long. Faults may overlap. */
export const planFaults = (random: SeededRandom, options: PlanOptions): readonly PlannedFault[] => {
  const { faults, duration, pause = between(50, 1500), lasts = between(50, 3000) } = options;
  const plan: PlannedFault[] = [];
  if (faults.length === 0) return plan;
  for (let at = pause(random); at < duration; at += pause(random))
    plan.push({ number: plan.length, fault: random.pick(faults).name, at, lasts: lasts(random) });
  return plan;
};

/** Fault injector: starts and ends the faults of a plan. */
export class Nemesis {
  /** The number of times that each fault was started. */
  readonly counts: Record<string, number> = {};
  readonly #random: SeededRandom;
  readonly #activeEnds = new Set<() => void>();
  #running = true;

  /** `faults` must include every fault that the plan names. */
  constructor(
    private readonly world: World,
    faults: readonly Fault[],
    plan: readonly PlannedFault[],
  ) {
    this.#random = world.random.split('nemesis');
    for (const planned of plan) {
      const fault = faults.find(({ name }) => name === planned.fault);
      if (fault === undefined)
        throw new Error(
          `the plan has the unknown fault ${JSON.stringify(planned.fault)}; known faults are ${faults.map(({ name }) => name).join(', ')}`,
        );
      world.scheduler.schedule(() => this.#begin(fault, planned), planned.at);
    }
  }

  /** Ends all active faults, and starts no new ones. */
  stop(): void {
    this.#running = false;
    for (const end of this.#activeEnds) end();
    this.#activeEnds.clear();
  }

  #begin(fault: Fault, { number, lasts }: PlannedFault): void {
    if (!this.#running) return;
    const end = fault.begin(this.world, this.#random.split(`fault ${number}`));
    if (end === undefined) return;
    this.counts[fault.name] = (this.counts[fault.name] ?? 0) + 1;
    const detail = { fault: fault.name, number };
    this.world.trace.record('fault begun', '*', fault.name, number, detail);
    const endFault = (): void => {
      end();
      this.world.trace.record('fault ended', '*', fault.name, number, detail);
    };
    this.#activeEnds.add(endFault);
    this.world.scheduler.schedule(() => {
      if (this.#activeEnds.delete(endFault)) endFault();
    }, lasts);
  }
}
