import { formatList } from '../text/format.js';
import { type ClusterView, type GroupView, hasMember } from './cluster-view.js';

/** Returns why a group would stop serving without `node`, which must have responded. Undefined if all groups can spare it. */
export const stopObstacleOf = (view: ClusterView, node: string): string | undefined => {
  const members = view.nodes.find(({ name }) => name === node)?.status?.members?.list;
  if (members === undefined) return 'it does not know its cluster yet';
  const isReady = (name: string, { reports }: GroupView): boolean => {
    const { status, hangs, heardBy = [] } = view.nodes.find((each) => each.name === name) ?? {};
    // If its operator port was not found, the report of its peer must do.
    if (status === undefined) return !hangs && heardBy.includes(node);
    return status.notReady === undefined && status.diskStalledMs === undefined && reports.has(name);
  };
  const obstacleIn = (group: GroupView): string | undefined => {
    if (!group.reports.has(node) || !hasMember(group, node)) return undefined;
    if (group.leader === node) return 'it still leads';
    const playing = (role: string) =>
      members.flatMap((each) => (each.roles.includes(role) && hasMember(group, each.node) ? each.node : []));
    const remaining = (role: string) => playing(role).filter((name) => name !== node && isReady(name, group));
    const [voters, ready] = [playing('acceptor'), remaining('acceptor')];
    const isNeeded = [...group.reports.values()].some((report) => report['synod:neededVoters']?.includes(node));
    if (isNeeded || 2 * ready.length <= voters.length)
      return `the other ready voters (${formatList(ready) || 'none'}) are no quorum of ${formatList(voters)}`;
    const role = ['leader', 'learner'].find((each) => playing(each).length > 0 && remaining(each).length === 0);
    return role && `no other ready node has the role ${role}`;
  };
  return view.groups
    .values()
    .map((group) => [group.name, obstacleIn(group)])
    .flatMap(([name, obstacle]) => (obstacle ? [`in group ${name}, ${obstacle}`] : []))
    .next().value;
};
