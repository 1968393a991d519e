import { checkProgress } from './availability-checks.js';
import type { History } from './history.js';
import { OperatorWeek, type Rule, Violation } from './operator-week.js';
import { TotalLoss } from './repair.js';
import { perform } from './steps.js';

export interface Outcome {
  readonly violation?: { readonly rule: Rule; readonly message: string };
  /** Why the history has ended early without a violation. */
  readonly earlyEnd?: string;
  /** The number of steps that have begun. */
  readonly steps: number;
  readonly journal: readonly string[];
}

/** Founds the cluster, and performs the steps. Writes are in flight during most of them. */
export const play = async ({ seed, deployment, steps }: History): Promise<Outcome> => {
  const week = new OperatorWeek(deployment, seed);
  const { cluster, journal } = week;
  let begun = 0;
  try {
    for (const node of cluster.machines.keys()) week.start(node);
    week.run(3000);
    checkProgress(week);
    if (deployment.foundWith === 'none') cluster.foundWith = 'none';
    for (const step of steps) {
      week.note(`STEP ${++begun} ${JSON.stringify(step)}`);
      week.writeEverywhere();
      await perform(week, step);
    }
    week.observe();
    return { steps: begun, journal };
  } catch (error) {
    if (error instanceof TotalLoss) return { earlyEnd: 'no copy of a group is left', steps: begun, journal };
    if (week.reachedLimit !== undefined) return { earlyEnd: week.reachedLimit, steps: begun, journal };
    const violation =
      error instanceof Violation
        ? { rule: error.rule, message: error.message }
        : { rule: 'failure' as const, message: `${(error as Error).stack}` };
    return { violation, steps: begun, journal };
  } finally {
    cluster.crash(...[...cluster.machines.values()].flatMap(({ id, isUp }) => (isUp ? id : [])));
  }
};
