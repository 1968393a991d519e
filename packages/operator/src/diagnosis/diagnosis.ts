import type { ClusterView } from '../view/cluster-view.js';
import { actorBudgets, nearlyFullMemory } from './budgets.js';
import { divergedReplicas } from './divergence.js';
import { duplicateNodes } from './duplicate-nodes.js';
import { actorProblems } from './durable-actors.js';
import { engineMismatches } from './engine-versions.js';
import { failingJobs } from './failing-jobs.js';
import { type Check, type Finding, SEVERITIES } from './finding.js';
import { pendingFormatSwitch } from './format-switch.js';
import { foundingWaits } from './founding-waits.js';
import { hungNodes } from './hung-nodes.js';
import { lateLogTime } from './late-log-time.js';
import { legacyLogWaits } from './legacy-logs.js';
import { longWriteTurns } from './long-write-locks.js';
import { lostElectionQuorums } from './lost-election-quorums.js';
import { lostGroups, withoutLostGroups } from './lost-groups.js';
import { lowDiskSpace } from './low-disk-space.js';
import { missingVoters } from './missing-voters.js';
import { blockedUpgrades, frequentElections, overloadedNodes, skewedClocks, slowDisks } from './node-health.js';
import { openAccess } from './open-access.js';
import { groupOutages, nodeOutages, refusedClients } from './outages.js';
import { overloadedGroups, withoutOverloadSymptoms } from './overload.js';
import { protocolSwitches } from './protocol-switch.js';
import {
  laggingNodes,
  membersWithoutJoin,
  notRunning,
  partitions,
  unreachableMembers,
  unresponsiveAddresses,
  withoutVote,
} from './reachability.js';
import { stalledDisks, withoutStalledDiskSymptoms } from './stalled-disks.js';
import { strandedGroups, withoutStrandedGroups } from './stranded-groups.js';
import { transportMismatches } from './transport-mismatch.js';
import { transportSwaps } from './transport-swap.js';
import { nonVotersWithoutQuorumRule } from './unknown-quorum-rules.js';
import { versionSkew } from './versions.js';
import {
  expiredCertificates,
  expiringCertificates,
  longLogs,
  oversizedMessages,
  pendingMemberChanges,
  refusals,
  warnings,
} from './warnings.js';
import { watchLoad } from './watches.js';

/** All checks of `synod why`. Findings of equal severity are reported in this order. */
const CHECKS: readonly Check[] = [
  foundingWaits,
  groupOutages,
  refusedClients,
  lostElectionQuorums,
  lowDiskSpace,
  stalledDisks,
  nearlyFullMemory,
  divergedReplicas,
  hungNodes,
  duplicateNodes,
  transportMismatches,
  transportSwaps,
  openAccess,
  oversizedMessages,
  membersWithoutJoin,
  unreachableMembers,
  expiredCertificates,
  partitions,
  nodeOutages,
  notRunning,
  withoutVote,
  nonVotersWithoutQuorumRule,
  expiringCertificates,
  lateLogTime,
  overloadedGroups,
  watchLoad,
  slowDisks,
  overloadedNodes,
  laggingNodes,
  longWriteTurns,
  actorBudgets,
  actorProblems,
  failingJobs,
  frequentElections,
  refusals,
  longLogs,
  warnings,
  pendingMemberChanges,
  missingVoters,
  protocolSwitches,
  skewedClocks,
  unresponsiveAddresses,
  versionSkew,
  pendingFormatSwitch,
  engineMismatches,
  blockedUpgrades,
];

/** The checks that can explain why a member does not answer. */
const NODE_CHECKS: readonly Check[] = [foundingWaits, duplicateNodes, transportMismatches, expiredCertificates, refusals];

/** Runs all checks and returns their findings, most severe first. */
export const findingsOf = (clusterView: ClusterView): readonly Finding[] => {
  const legacyLogs = legacyLogWaits(clusterView);
  // The nodes that wait run no roles, so the checks of groups would report symptoms, with remedies that cannot work yet.
  if (legacyLogs.length > 0) return [...legacyLogs, ...NODE_CHECKS.flatMap((check) => check(clusterView))];
  const unstranded = withoutStrandedGroups(clusterView);
  const rest = withoutLostGroups(unstranded);
  const findings = [...strandedGroups(clusterView), ...lostGroups(unstranded), ...CHECKS.flatMap((check) => check(rest))];
  const causes = withoutOverloadSymptoms(withoutStalledDiskSymptoms(findings, rest), rest);
  return causes.toSorted((a, b) => SEVERITIES.indexOf(a.weight) - SEVERITIES.indexOf(b.weight));
};

/** True if any finding is more severe than a note. */
export const hasProblems = (findings: readonly Finding[]): boolean => findings.some(({ weight }) => weight !== 'note');
