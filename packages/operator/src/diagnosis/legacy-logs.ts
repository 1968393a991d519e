import { formatList, groupsText } from '../text/format.js';
import type { ClusterView } from '../view/cluster-view.js';
import type { Finding } from './finding.js';

export const LEGACY_LOG_LABEL = 'waits to switch the log format';

/** Reports the nodes that start no group until all members run this release, because they have logs below format 11. */
export const legacyLogWaits = ({ nodes }: ClusterView): readonly Finding[] => {
  const waits = nodes.flatMap(({ name, status }) => (status?.legacyLogWait ? { name, ...status.legacyLogWait } : []));
  const [first] = waits;
  if (first === undefined) return [];
  const waiting = waits.map(({ name }) => name);
  const groups = [...new Set(waits.flatMap((wait) => wait.groups))];
  const awaited = [...new Set(waits.flatMap((wait) => wait.nodes))];
  return [
    {
      code: 'LEGACY_LOG_FORMAT',
      weight: 'nothing commits',
      text: `The log format of ${groupsText(groups)} is below 11, and switches once all members run this release. No group runs on ${formatList(waiting)} until ${formatList(awaited)} ${awaited.length === 1 ? 'does' : 'do'}.`,
      advice: `${first.advice}.`,
      short: LEGACY_LOG_LABEL,
      nodes: waiting,
      groups,
    },
  ];
};
