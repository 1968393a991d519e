import { formatList, HUNG_PROCESS_ADVICE } from '../text/format.js';
import { isHanging } from '../view/cluster-view.js';
import type { Check } from './finding.js';

/** Reports hung nodes: their processes accept connections but do not respond. They must not be started a second time. */
export const hungNodes: Check = ({ nodes, silent }) => {
  const addresses = silent
    .filter(isHanging)
    .map(({ place: address }) => address.text)
    .sort();
  if (addresses.length === 0) return [];
  const names = nodes.filter(({ hangs }) => hangs).map(({ name }) => name);
  const isOne = addresses.length === 1;
  const subject =
    names.length > 0 ? `${isOne ? 'Node' : 'Nodes'} ${formatList(names)}` : `The ${isOne ? 'node' : 'nodes'} at ${formatList(addresses)}`;
  return [
    {
      code: 'STANDS_STILL',
      weight: 'may soon',
      text: `${subject} ${isOne ? 'is' : 'are'} hung: ${names.length > 0 ? formatList(addresses) : 'a process there'} ${isOne || names.length === 0 ? 'accepts connections, but does' : 'accept connections, but do'} not respond.`,
      advice: `The process is suspended ("kill -CONT PID" resumes it) or overloaded, for example while it loads a large state. Do not start a second instance while it runs. ${HUNG_PROCESS_ADVICE}.`,
      short: 'hung',
      nodes: names,
    },
  ];
};
