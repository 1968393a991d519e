import type { FastModeContext, PathLatencies } from './fast-mode-context.js';

/** The time in ms from the start of a write until a replica has executed it. */
type ExecutionTimes = (replica: string) => number;

/** Returns the latency of a write from `origin` without a collision, counting only message delays. It is infinite if they are unknown. */
export const pathLatenciesOf = (group: FastModeContext, origin: string): PathLatencies => {
  const { node: leader, roundTripMs, quorumMs, isConfirming } = group;
  const { acceptors, learners } = group.members;
  const delay = (from: string, to: string): number => roundTripMs(from, to) / 2;
  const leadersReplica = learners.includes(leader) ? leader : (learners[0] as string);
  const hasReplica = learners.includes(origin);

  /** Returns when `origin` has the result from `replica`. */
  const resultMs = (executedMs: ExecutionTimes, replica: string): number => {
    const checksumsMs = isConfirming ? learners.map((node) => executedMs(node) + delay(node, replica)) : [];
    const confirmedMs = checksumsMs.sort((one, other) => one - other || 0)[learners.length >> 1] ?? 0;
    return Math.max(executedMs(replica), confirmedMs) + delay(replica, origin);
  };

  const requestMs = delay(origin, leader);
  const chosenMs = quorumMs('classic', (node) => roundTripMs(leader, node));
  // A follower that forms a classic quorum with the leader executes on its own vote. (`RULES.md` of core, §4.15)
  const isPartner = (replica: string): boolean =>
    replica !== leader && acceptors.includes(replica) && quorumMs('classic', (node) => (node === leader || node === replica ? 0 : 1)) === 0;
  const classic: ExecutionTimes = (replica) => requestMs + (isPartner(replica) ? 0 : chosenMs) + delay(leader, replica);
  const classicMs = Math.min(resultMs(classic, leadersReplica), hasReplica ? resultMs(classic, origin) : Number.POSITIVE_INFINITY);

  const proposedBy =
    (proposer: string): ExecutionTimes =>
    (replica) =>
      delay(origin, proposer) + quorumMs('fast', (node) => delay(proposer, node) + delay(node, replica));
  const directMs = hasReplica || !group.needsDrafts ? resultMs(proposedBy(origin), hasReplica ? origin : leadersReplica) : undefined;
  // A proposer that reaches no fast quorum sends its batches to the leader too.
  const isDirect = directMs !== undefined && Number.isFinite(directMs);
  return { classicMs, fastMs: isDirect ? directMs : resultMs(proposedBy(leader), leadersReplica) };
};
