import type { NodeStatus } from '@synod/core';
import type { ClosedGroupStatus } from '@synod/core/internal';
import { nodeVerdict } from '@synod/core/internal/text';
import type { Verdict } from '@synod/core/text';

/** Returns a node's verdict on a group. Older releases report none, so theirs is derived from the fields that they have. */
export const reportedVerdict = (report: ClosedGroupStatus, state: NodeStatus['state']): Verdict => {
  if (report.verdict !== undefined) return report.verdict;
  const { roles, obstacle, obstacleDiagnosis, mayLead, format, applied, quarantined, phase, fullDisks } = report;
  return nodeVerdict({
    state,
    blockedThread: obstacleDiagnosis?.code === 'THREAD_BLOCKED' ? obstacle : undefined,
    noQuorum: obstacle,
    // In a group with a log, which reports its `format`, only the candidates for leadership notice that a leader is missing.
    watchesQuorum: roles.includes(format === undefined ? 'acceptor' : 'leader') && mayLead !== false,
    hasReplica: applied !== undefined,
    quarantined,
    fullDisks: phase === 'active' || fullDisks?.length ? fullDisks : undefined,
  });
};

/** True if a replica has stalled with no other known reason than catching up. `catchingUp` then has the details, such as its progress. */
export const isOnlyBehind = ({ verdict, stallReason, catchingUp }: ClosedGroupStatus): boolean =>
  verdict?.cause === 'REPLICA_STALLED' && stallReason === undefined && catchingUp !== undefined;
