/**
 * The verdict on a group: whether it can serve writes and reads now, and if not, why. The status, the log, readiness, metrics, the live
 * page and `synod why` all report this one result.
 */

import type { WitnessShortage } from './diagnosis-codes.js';

/** The conditions for serving, in the order in which a node checks them. It stops at the first one that fails. */
const CHECKS = ['running', 'quorum', 'replica', 'disk', 'log', 'memory'] as const;
const SPLIT_WARNING = 'the replicas differ, and no majority agrees on a state, so callers get different results from different nodes';
/** The checks that only writes depend on. */
const WRITE_CHECKS: readonly VerdictCheck[] = ['disk', 'log', 'memory'];

type OutageCheck = (typeof CHECKS)[number];

/** A condition that must hold for a group to serve, or `agreement`, without which it serves but is degraded. */
export type VerdictCheck = OutageCheck | 'agreement';

/** Why a group does not serve writes, or serves nothing. */
export type OutageCause =
  | 'NOT_RUNNING'
  | 'THREAD_BLOCKED'
  | 'NO_QUORUM'
  | 'NO_REPLICA'
  | 'COMMAND_QUARANTINED'
  | 'REPLICA_CHECKING'
  | 'REPLICA_REPAIRING'
  | 'REPLICA_FAILED'
  | 'REPLICA_STALLED'
  | 'DISKS_FULL'
  | 'LOG_FULL'
  | 'WITNESS_FULL'
  | 'PROPOSAL_STALLED'
  | 'MEMORY_FULL';

/** Whether a group can serve writes and reads now, and if not, why. */
export interface Verdict {
  readonly writes: boolean;
  readonly reads: boolean;
  /** Set if and only if `writes` is false. */
  readonly cause?: OutageCause;
  /** The human-readable form of `cause`. */
  readonly reason?: string;
  /** Set if and only if the check `agreement` fails. That does not affect `writes` and `reads`. */
  readonly warning?: string;
  /** The result of each check that was performed. A node omits the checks that its roles cannot perform, and `agreement` unless it fails. */
  readonly checks: Readonly<Partial<Record<VerdictCheck, boolean>>>;
}

/** The facts about a group on one node from which its verdict follows. */
export interface VerdictEvidence {
  /** The state of the node. */
  readonly state: string;
  /** Describes the worker thread that runs the group, if it is blocked. */
  readonly blockedThread?: string | undefined;
  /** Why no quorum is available, if the node knows of a reason. */
  readonly noQuorum?: string | undefined;
  /** True if the node would notice the loss of a quorum without sending a request. */
  readonly watchesQuorum: boolean;
  /** True if the node is a member that executes the group's commands. */
  readonly hasReplica: boolean;
  /** Why the replica cannot execute its next slot or send its results for now. */
  readonly stallReason?: string | undefined;
  /** All nodes that have a replica, if this node has none and reaches none of them. */
  readonly unreachableReplicas?: readonly string[] | undefined;
  readonly quarantined?: { readonly slot: number } | undefined;
  readonly health?: { readonly state: string; readonly cause?: string | undefined } | undefined;
  /** True if the replica's last comparison found different states, and no majority. */
  readonly isSplit?: boolean | undefined;
  /** A chosen slot that the replica has not executed for several seconds. */
  readonly stalledAt?: number | undefined;
  /** A proposed slot that has not been chosen for several seconds. Only the leader knows it. */
  readonly unchosenAt?: number | undefined;
  /** The nodes whose full disks block new commands. Only the leader knows them. */
  readonly fullDisks?: readonly string[] | undefined;
  /** True if the log that cannot be truncated has reached its limit. Only the leader knows that. */
  readonly isLogFull?: boolean | undefined;
  /** Set while the log has filled the memory of a witness, and commands that add data are refused. Only the leader knows that. */
  readonly witnessShortage?: WitnessShortage | undefined;
  /** Absent if the node neither executes nor admits the group's commands, or admits them regardless of its memory. */
  readonly isMemoryFull?: boolean | undefined;
}

/** The result of a check: the outage that it found, true if it passed, or false if the node cannot perform it. */
type CheckResult = readonly [cause: OutageCause, reason: string] | boolean;

const HEALTH_CAUSES: Readonly<Record<string, OutageCause>> = {
  checking: 'REPLICA_CHECKING',
  repairing: 'REPLICA_REPAIRING',
  quarantined: 'COMMAND_QUARANTINED',
};

export const describeShortage = ({ witnesses, replicas }: WitnessShortage): string =>
  `the memory of witness ${witnesses.join(', ')} is full, and the log cannot be compacted while replica ${replicas.join(', ')} does not respond`;

const PERFORM: Readonly<Record<OutageCheck, (evidence: VerdictEvidence) => CheckResult>> = {
  running: ({ state, blockedThread }) => {
    if (state !== 'running') return ['NOT_RUNNING', `the node is ${state}`];
    return blockedThread === undefined || ['THREAD_BLOCKED', blockedThread];
  },
  quorum: ({ noQuorum, watchesQuorum, quarantined }) => {
    if (noQuorum === undefined) return watchesQuorum;
    // A missing quorum must not hide a quarantine, since the same command may be hanging the other nodes.
    return quarantined === undefined && ['NO_QUORUM', noQuorum];
  },
  replica: ({ quarantined, health, stallReason, stalledAt, unreachableReplicas, hasReplica }) => {
    if (quarantined !== undefined) return ['COMMAND_QUARANTINED', `this node has quarantined slot ${quarantined.slot}: run "synod why"`];
    // A wait for the verdict on a throw usually takes one round trip. If it lasts, the replica is reported as stalled.
    const awaitsVerdict = health?.state === 'checking' && health.cause === 'threw' && stalledAt === undefined;
    if (health !== undefined && health.state !== 'serving' && !awaitsVerdict)
      return [
        HEALTH_CAUSES[health.state] ?? 'REPLICA_FAILED',
        `the replica's health is "${health.state}"${health.cause === undefined ? '' : ` (${health.cause})`}`,
      ];
    if (stallReason !== undefined) return ['REPLICA_STALLED', stallReason];
    if (stalledAt !== undefined) return ['REPLICA_STALLED', `the replica has not executed slot ${stalledAt} for several seconds`];
    if (unreachableReplicas !== undefined)
      return ['NO_REPLICA', `no node that executes commands can be reached (${unreachableReplicas.join(', ')})`];
    return hasReplica;
  },
  disk: ({ fullDisks }) => {
    if (fullDisks === undefined) return false;
    return fullDisks.length === 0 || ['DISKS_FULL', `the disks of ${fullDisks.join(', ')} are nearly full, so new commands are refused`];
  },
  log: ({ isLogFull, witnessShortage, unchosenAt }) => {
    if (isLogFull === undefined) return false;
    if (unchosenAt !== undefined)
      return ['PROPOSAL_STALLED', `no quorum has accepted slot ${unchosenAt} for several seconds, so no later command can be executed`];
    if (witnessShortage !== undefined && !isLogFull)
      return ['WITNESS_FULL', `${describeShortage(witnessShortage)}, so commands that add data are refused`];
    return !isLogFull || ['LOG_FULL', 'the log is full, because too few replicas have saved a snapshot, so new commands time out'];
  },
  memory: ({ isMemoryFull }) => {
    if (isMemoryFull === undefined) return false;
    return !isMemoryFull || ['MEMORY_FULL', 'the memory is full, so commands that add data are refused'];
  },
};

const withSplit = (verdict: Verdict, isSplit: boolean | undefined): Verdict =>
  isSplit ? { ...verdict, warning: SPLIT_WARNING, checks: { ...verdict.checks, agreement: false } } : verdict;

/** Returns the verdict of one node: whether the group can serve that node's callers. */
export const nodeVerdict = (evidence: VerdictEvidence): Verdict => withSplit(performChecks(evidence), evidence.isSplit);

const performChecks = (evidence: VerdictEvidence): Verdict => {
  const checks: Partial<Record<VerdictCheck, boolean>> = {};
  for (const check of CHECKS) {
    const result = PERFORM[check](evidence);
    if (result === false) continue;
    checks[check] = result === true;
    if (result !== true) return { writes: false, reads: WRITE_CHECKS.includes(check), cause: result[0], reason: result[1], checks };
  }
  return { writes: true, reads: true, checks };
};

/**
 * Combines the verdicts of a group's nodes: a check fails for the group if it fails on every node that performs it. So a node without a
 * replica cannot hide that all replicas have stopped. The alert rules apply the same rule to the metric `synod_group_check`.
 */
export const groupVerdict = (verdicts: readonly Verdict[]): Verdict =>
  withSplit(
    combineChecks(verdicts),
    verdicts.some(({ checks }) => checks.agreement === false),
  );

const combineChecks = (verdicts: readonly Verdict[]): Verdict => {
  const checks: Partial<Record<VerdictCheck, boolean>> = {};
  for (const check of CHECKS) {
    const performed = verdicts.filter((verdict) => verdict.checks[check] !== undefined);
    const [first] = performed;
    if (first === undefined) continue;
    checks[check] = performed.some((verdict) => verdict.checks[check]);
    if (!checks[check]) return { ...first, checks };
  }
  return { writes: true, reads: true, checks };
};
