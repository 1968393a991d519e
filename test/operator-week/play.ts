import { checkProgress } from './availability-checks.js';
import type { History } from './history.js';
import { ExcusedLoss, OperatorWeek, type Rule, Violation } from './operator-week.js';
import { recoverFromLoss, TotalLoss } from './repair.js';
import { perform } from './steps.js';

/**
 * For how long the checks of a history applied. A limit of durability suspends that check for some groups, until a restore or a repair. A
 * history ends early if no copy of some group is left.
 */
export const ENDINGS = ['kept all checks', 'regained all checks', 'ended under a limit', 'ended early', 'failed'] as const;

export interface Outcome {
  readonly violation?: { readonly rule: Rule; readonly message: string };
  readonly ending: (typeof ENDINGS)[number];
  readonly counts: Readonly<OperatorWeek['counts']>;
  /** The number of steps that have begun. */
  readonly steps: number;
  readonly journal: readonly string[];
}

/** Founds the cluster, and performs the steps. Writes are in flight during most of them. */
export const play = async ({ seed, deployment, steps }: History): Promise<Outcome> => {
  const week = new OperatorWeek(deployment, seed);
  const { cluster, journal, counts } = week;
  let begun = 0;
  try {
    for (const node of cluster.machines.keys()) week.start(node);
    if (deployment.needsInit) cluster.node(cluster.initial.playing('acceptor')[0]!).init();
    week.run(5000);
    checkProgress(week);
    for (const step of steps) {
      week.note(`STEP ${++begun} ${JSON.stringify(step)}`);
      week.writeEverywhere();
      try {
        await perform(week, step);
        week.observe();
      } catch (error) {
        if (!(error instanceof ExcusedLoss)) throw error;
        await recoverFromLoss(week, error);
      }
    }
    const afterLimit = week.excusedGroups.size > 0 ? 'ended under a limit' : 'regained all checks';
    return { ending: week.hasReachedLimit ? afterLimit : 'kept all checks', steps: begun, journal, counts };
  } catch (error) {
    if (error instanceof TotalLoss) return { ending: 'ended early', steps: begun, journal, counts };
    const violation =
      error instanceof Violation
        ? { rule: error.rule, message: error.message }
        : { rule: 'failure' as const, message: `${(error as Error).stack}` };
    return { ending: 'failed', violation, steps: begun, journal, counts };
  } finally {
    cluster.crash(...[...cluster.machines.values()].flatMap(({ id, isUp }) => (isUp ? id : [])));
  }
};
