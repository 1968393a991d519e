import {
  allFaults,
  calm,
  type Fault,
  type FaultKind,
  type History,
  type NetworkConditions,
  type Run,
  rough,
  type Subject,
  simulate,
} from '@synod/core/simulation';
import { UsageError } from '../../../packages/redis-store/dist/cli-helpers.js';
import type { CampaignOptions } from './options.js';
import { nodesOf, PROTOCOLS } from './protocols.js';
import { countIn, emptyTotals, type Totals } from './totals.js';

/** A history that did not pass. */
export interface Failure {
  readonly size: number;
  readonly history: History;
  readonly run: Run;
}

/** Throws `UsageError` if there is no such protocol. */
export const subjectOf = (protocol: string, size: number): Subject<unknown> => {
  const make = PROTOCOLS[protocol];
  if (make === undefined)
    throw new UsageError(`--protocol: found ${JSON.stringify(protocol)}; allowed are ${Object.keys(PROTOCOLS).join(', ')}`);
  return make(nodesOf(size));
};

export const faultsOf = (kinds: readonly FaultKind[], names?: readonly string[]): readonly Fault[] =>
  allFaults.filter(({ kind, name }) => kinds.includes(kind) && (names === undefined || names.includes(name)));

export const networkOf = (kinds: readonly FaultKind[]): NetworkConditions => (kinds.includes('network') ? rough : calm);

/** Runs the histories of a campaign sequentially. */
export class Campaign {
  readonly totals: Totals = emptyTotals();
  readonly #startedAt = performance.now();

  constructor(private readonly options: CampaignOptions) {}

  /** Runs the next history. Returns it if it did not pass. */
  next(): Failure | undefined {
    const { protocol, sizes, seed, duration, clients, kinds } = this.options;
    const size = sizes[this.totals.runs % sizes.length] as number;
    const conditions = { faults: faultsOf(kinds), network: networkOf(kinds) };
    const history: History = { seed: seed + this.totals.runs, duration, clients, ...conditions };
    const run = this.#simulate(subjectOf(protocol, size), history, size);
    countIn(this.totals, run);
    this.totals.seconds = Math.round((performance.now() - this.#startedAt) / 10) / 100;
    return run.verdict.verdict === 'passed' ? undefined : { size, history, run };
  }

  /** An exception from the simulator ends the campaign. It is rethrown with the seed, so that it can be reproduced. */
  #simulate(subject: Subject<unknown>, history: History, size: number): Run {
    try {
      return simulate({ ...subject, ...history });
    } catch (error) {
      const what = (error as Error)?.stack ?? error;
      throw new Error(`the simulation of ${this.options.protocol} itself failed, seed ${history.seed}, ${size} nodes: ${what}`);
    }
  }

  get done(): boolean {
    return this.totals.runs >= this.options.runs;
  }
}
