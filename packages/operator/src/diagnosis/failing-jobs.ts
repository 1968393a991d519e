import type { JobStatus } from '@synod/core';
import { counted } from '../text/format.js';
import type { GroupView } from '../view/cluster-view.js';
import type { Check, Finding } from './finding.js';

/** Time in ms after which an overdue job counts as removed from the program. */
const ABANDONED_AFTER_MS = 3_600_000;

/** Returns the failing jobs and singletons, as reported by the replica that has executed the most log entries. */
export const failingJobsOf = ({ reports }: GroupView): readonly JobStatus[] => {
  const [newest] = [...reports.values()].sort((a, b) => (b.applied ?? -1) - (a.applied ?? -1));
  return newest?.['synod:jobs']?.filter(({ consecutiveFailures }) => consecutiveFailures > 0) ?? [];
};

const timeText = (time: number | undefined): string => (time === undefined ? 'not recorded' : new Date(time).toISOString());

export const failureText = ({ kind, name, node, consecutiveFailures, lastFailureAt, lastSuccessAt }: JobStatus): string =>
  `${kind} ${JSON.stringify(name)} has ${counted(consecutiveFailures, 'consecutive failure')}, the last on ${node} at ${timeText(lastFailureAt)}. Last success: ${timeText(lastSuccessAt)}`;

/** Reports the scheduled jobs and singletons whose last run has thrown. */
export const failingJobs: Check = ({ groups }) =>
  groups.flatMap((group) =>
    failingJobsOf(group).map((job): Finding => {
      const isAbandoned = Date.now() - job.nextDueAt > ABANDONED_AFTER_MS;
      const end = isAbandoned
        ? 'It has been overdue for over an hour. If the program no longer has it, this note ends within a week.'
        : 'This finding ends with its next success.';
      return {
        code: 'FAILING_JOB',
        weight: isAbandoned ? 'note' : 'work fails',
        text: `The ${failureText(job)}.`,
        advice: `Find the error in the log of ${job.node}, and fix its cause. ${end}`,
        short: '',
        nodes: [],
        groups: [group.name],
      };
    }),
  );
