import type { GroupStatus } from '@synod/core';
import { groupsText, sentence } from '../format.js';
import { type Check, groupByValue } from './finding.js';

/** Returns true if a node's program does not define the group's quorum rule. */
export const lacksQuorumRule = (report: GroupStatus | undefined): boolean =>
  report?.noVoteDiagnosis?.code === 'UNKNOWN_QUORUMS' || report?.obstacleDiagnosis?.code === 'UNKNOWN_QUORUMS';

/** Reports the nodes that lack a quorum rule, and so can neither lead nor serve. `withoutVote` reports the voters among them. */
export const nonVotersWithoutQuorumRule: Check = ({ groups }) => {
  const reports = groups.flatMap(({ name, told }) =>
    [...told]
      .filter(([, report]) => lacksQuorumRule(report) && report.noVoteDiagnosis?.code !== 'UNKNOWN_QUORUMS')
      .map(([node, { obstacle }]) => [name, JSON.stringify([node, obstacle])] as const),
  );
  return [...groupByValue(reports)].map(([key, names]) => {
    const [node, reason] = JSON.parse(key) as [string, string];
    return {
      code: 'UNKNOWN_QUORUMS',
      weight: 'may soon',
      text: `Node ${node} cannot serve requests in ${groupsText(names)}. ${sentence(reason)}`,
      advice: 'Restart it on its data, with a program that defines this quorum rule.',
      short: 'unavailable',
      nodes: [node],
      groups: names,
    };
  });
};
