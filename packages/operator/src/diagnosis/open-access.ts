import { formatList } from '../text/format.js';
import type { Check } from './finding.js';

/** Max number of peers that the finding names. */
const MAX_LISTED_PEERS = 10;

/** Reports the nodes that have a secret, but still admit peers without one, as they do while a cluster adopts it. */
export const openAccess: Check = ({ nodes }) => {
  const open = nodes.filter(({ status }) => status?.openAccess !== undefined);
  if (open.length === 0) return [];
  const names = open.map(({ name }) => name);
  const peers = [...new Set(open.flatMap(({ status }) => status?.openAccess?.peers ?? []))].sort();
  const more = peers.length > MAX_LISTED_PEERS ? [`${peers.length - MAX_LISTED_PEERS} more`] : [];
  const connected = peers.length === 0 ? '' : ` Connected without it: ${formatList([...peers.slice(0, MAX_LISTED_PEERS), ...more])}.`;
  const remedy = open.every(({ status }) => status?.transport === 'NATS')
    ? 'NATS does not use the secret. Require a login on its servers, and give one to all nodes and clients'
    : 'Give SYNOD_SECRET to all nodes, and then to all clients';
  return [
    {
      code: 'PEERS_WITHOUT_SECRET',
      weight: 'may soon',
      text: `${names.length === 1 ? `Node ${names[0]} has a secret, but still admits` : `Nodes ${formatList(names)} have a secret, but still admit`} peers without one, so anyone can change the data.${connected}`,
      advice: `${remedy}. Then restart ${formatList(names)} without SYNOD_INSECURE, one at a time.`,
      short: 'admits anyone',
      nodes: names,
    },
  ];
};
