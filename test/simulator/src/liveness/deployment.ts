import { type LivenessScenario, SeededRandom } from '@synod/core/simulation';
import { z } from 'zod';
import { readSet } from '../read-set.js';

const DEPLOYMENT = z.object({
  /** Multi-Paxos with that kind of reads, or Fast Paxos with fixed limits or with its default policy. */
  protocol: z.enum(['index', 'lease', 'quorum', 'fast', 'default fast']),
  nodes: z.int().min(3).max(9),
  /** The number of members that only vote. */
  witnesses: z.int().min(0).max(4),
  workload: z.enum(['list', 'actors', 'claimed actors', 'locks', 'shared locks']),
});

/** The cluster and the program of a liveness history. */
export type Deployment = z.infer<typeof DEPLOYMENT>;

/** The values that replace drawn ones. */
export type Overrides = Partial<Deployment & LivenessScenario>;

export const drawDeployment = (seed: number): Deployment => {
  const random = new SeededRandom(seed).split('deployment');
  const nodes = random.pick([3, 3, 5]);
  return {
    nodes,
    witnesses: random.chance(300) ? random.between(1, (nodes - 1) / 2) : 0,
    protocol: random.pick(['index', 'index', 'lease', 'quorum', 'fast', 'default fast'] as const),
    workload: random.pick(['list', 'list', 'list', 'list', 'list', 'list', 'actors', 'claimed actors', 'locks', 'shared locks'] as const),
  };
};

/** Parses the value of `--set`. `simulate` checks the values of the scenario. Throws `UsageError`. */
export const readOverrides = (json?: string): Overrides => readSet(DEPLOYMENT.partial().loose(), json) as Overrides;
