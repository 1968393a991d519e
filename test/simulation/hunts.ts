import { MUTANTS, type Mutant } from '../simulator/src/mutants/index.js';
import { sendHunter } from '../simulator/src/mutation-process.js';
import type { Catch, Hunt } from '../simulator/src/mutation-types.js';
import { FAULT_KINDS } from '../simulator/src/options.js';

export const SETTING = { protocol: 'multi-paxos', sizes: [3], seed: 1, duration: 10_000, clients: 4, kinds: FAULT_KINDS };

/** What became of a hunt for the mutant, in a process of its own. */
export const huntFor = (mutant: Mutant, runs: number, changes: Partial<Hunt> = {}, longest?: number): Promise<Catch> => {
  const { protocol = SETTING.protocol, duration = SETTING.duration, faults } = mutant;
  return sendHunter({ ...SETTING, protocol, duration, ...(faults && { faults }), runs, mutant, ...changes }, longest);
};

export const named = (name: string): Mutant => MUTANTS.find((mutant) => mutant.name === name) as Mutant;
