import type { Mutant } from '../mutants/index.js';
import { PROFILES, type ProfileName } from './profiles.js';
import type { Catch } from './records.js';
import type { Scenario, Trial } from './trial.js';
import type { TrialRunner } from './trial-runner.js';

export interface SearchOptions {
  /** The scenario that caught the mutant before. It is tried first, and then similar ones. */
  readonly known?: Scenario | undefined;
  /** The number of further scenarios to try. */
  readonly runs: number;
  readonly firstSeed?: number;
  /** Checks only this invariant. */
  readonly only?: string;
}

/** A profile of random histories, or undefined for random walks. */
const KINDS: readonly (ProfileName | undefined)[] = [...(Object.keys(PROFILES) as ProfileName[]), 'standard', undefined];

/**
 * Returns the first scenario that violates an invariant with the mutant and passes without it, or undefined if there is none. A trial that
 * hangs or throws is not a catch. Throws if a scenario violates an invariant without the mutant, which is a bug in the product.
 */
export const searchFor = async (runner: TrialRunner, mutant: Mutant, options: SearchOptions): Promise<Catch | undefined> => {
  const { only } = options;
  for (const candidate of candidates(mutant, options)) {
    const outcome = await runner.run({ active: [mutant.name], scenario: candidate, ...(only !== undefined && { only: [only] }) });
    if (outcome.verdict !== 'violated' || (only !== undefined && outcome.invariant !== only)) continue;
    const { invariant, scenario } = outcome;
    const control = await runner.control(scenario);
    if (control.verdict === 'passed') return { mutant: mutant.name, invariant, scenario };
    if (control.verdict !== 'undecided') throw new Error(`${JSON.stringify(scenario)} fails without a mutant: ${control.message}`);
  }
  return undefined;
};

/** Three of four candidates are of the same kind as the known scenario. The others cycle through all kinds. */
function* candidates(mutant: Mutant, { known, runs, firstSeed = 1 }: SearchOptions): Iterable<Trial['scenario']> {
  if (known !== undefined) yield known;
  const { protocol = 'multi-paxos', nodes = 3 } = known ?? mutant;
  const knownKind = known !== undefined && 'profile' in known ? known.profile : undefined;
  let cycled = 0;
  for (let run = 0; run < runs; run++) {
    const kind = known !== undefined && run % 4 < 3 ? knownKind : KINDS[cycled++ % KINDS.length];
    const profile = protocol.includes('-overload-') ? 'surge' : kind;
    // Walks share one seed, because each continues the search of the previous ones.
    yield profile === undefined ? { protocol, nodes, seed: firstSeed } : { protocol, nodes, seed: firstSeed + run, profile };
  }
}
