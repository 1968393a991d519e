import { isCurrent } from '../../cluster/carriers/service-probe.js';
import type { BriefStatus } from '../../status/group-status.js';
import type { ResolvedGroup } from '../../wiring/resolved-group.js';
import type { GroupStatusInputs } from './group-status-inputs.js';
import { hasRole } from './group-verdict.js';
import { notConnectedReason, refusalReason } from './unavailable-reason.js';

/** Returns why no member can serve a group to this client. Undefined if one can, if nothing is known yet, or if this node is no client. */
export const clientObstacle = (resolved: ResolvedGroup, brief: BriefStatus, inputs: GroupStatusInputs): string | undefined => {
  const { identity, traffic, peers } = inputs;
  if (!peers.hasServiceProbe) return undefined;
  const reports = peers.all('service');
  const { leader, members = resolved.topology.nodes } = brief;
  const isDisconnected = (node: string): boolean => traffic.peers[node] === 'disconnected';
  const known = reports.filter(([node]) => members.includes(node));
  const current = known.filter(([node, report]) => isCurrent(report) && !isDisconnected(node));
  if (current.length === 0) {
    const isSilent =
      known.length > 0 ||
      members.every(isDisconnected) ||
      (leader === undefined && members.every((node) => peers.directory?.silent.includes(node)));
    if (!isSilent) return undefined;
    const disconnected = members.filter(isDisconnected);
    // Another node may know that the members were removed.
    const [reportOfOther] = reports.flatMap(([node, report]) => {
      const problem = !members.includes(node) && isCurrent(report) && report.problems.get(resolved.group.name);
      return problem ? `node ${node} ${problem}` : [];
    });
    const causes = [
      ...(disconnected.length > 0 ? [notConnectedReason(disconnected, traffic, true)] : []),
      ...(traffic.refusal === undefined ? [] : [refusalReason(traffic.refusal)]),
      ...(reportOfOther === undefined ? [] : [reportOfOther]),
    ];
    // Some transports cannot distinguish a member with another cluster name from a silent one.
    const advice = `check that they run, and that their cluster is named ${JSON.stringify(identity.cluster)}: a restore renames it`;
    return `no member answers (${members.join(', ')}); ${causes.join('; ') || advice}`;
  }
  // A witness or a read replica does not notice the loss of a quorum.
  const candidates = current.filter(([node]) => hasRole(resolved, node, 'leader', inputs));
  const problems = (candidates.length > 0 ? candidates : current).map(([node, report]) => {
    const problem = report.problems.get(resolved.group.name);
    return problem && `node ${node} ${problem}`;
  });
  return problems.includes(undefined) ? undefined : problems[0];
};
