import { formatList, groupsText } from '../text/format.js';
import { irreplaceableVotersOf } from './emptied-nodes.js';
import type { Check } from './finding.js';
import { groupByContent } from './group-by-content.js';
import { RECOVERY_STEPS } from './outages.js';

/** Reports groups that still have a leader, although the voters that have their data could not elect another, or cannot accept writes. */
export const lostElectionQuorums: Check = ({ groups }) =>
  groupByContent(groups.map((group) => [group.name, irreplaceableVotersOf(group)])).flatMap(([nodes, names]) => {
    if (nodes.length === 0) return [];
    return {
      code: 'ELECTION_QUORUM_LOST',
      weight: 'may soon',
      text: `Without the previous data of ${formatList(nodes)}, the other voters of ${groupsText(names)} are no quorum, so the rule allows no replacement. Writes stop at the next election, or have stopped already.`,
      step: 'RETURN_DATA',
      advice: `Keep the leader running, and restart ${formatList(nodes)} on the previous data: check that the volumes are mounted. If that data is permanently lost, ${RECOVERY_STEPS}`,
      short: 'no vote',
      nodes,
      groups: names,
    };
  });
