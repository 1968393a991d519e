import { formatList } from '../text/format.js';
import { isUp } from '../view/cluster-view.js';
import type { Check } from './finding.js';

/** Reports members that are running but sent no status. They may have any problem, such as no vote. */
export const uncheckedNodes: Check = ({ nodes }) => {
  const names = nodes.filter((node) => node.status === undefined && isUp(node) && !node.hangs).map(({ name }) => name);
  if (names.length === 0) return [];
  const [subject, ports] = names.length === 1 ? ['Node', 'its operator port'] : ['Nodes', 'their operator ports'];
  return [
    {
      code: 'NOT_CHECKED',
      weight: 'may soon',
      text: `${subject} ${formatList(names)} could not be checked: ${ports} could not be reached from here.`,
      advice:
        'Give every node the operator() part, with a "listen" address that this machine can reach. Other machines need the same SYNOD_SECRET or SYNOD_TOKEN as the node. If you reach the ports through tunnels, pass them all: --at HOST:PORT,HOST:PORT.',
      short: 'not checked',
      nodes: names,
    },
  ];
};
