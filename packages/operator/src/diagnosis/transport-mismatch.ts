import { legacyText } from '@synod/core/internal/text';
import { formatList } from '../text/format.js';
import type { NodeView } from '../view/cluster-view.js';
import { groupByValue } from '../view/group-by-value.js';
import type { Check } from './finding.js';
import { listensOnBoth } from './transport-swap.js';

const soleTransportOf = (node: NodeView | undefined): string | undefined =>
  node && !listensOnBoth(node) ? node.status?.transport : undefined;

/** Groups the nodes that listen on one transport by that transport, largest group first. */
const byTransport = (nodes: readonly NodeView[]): readonly (readonly [transport: string, names: readonly string[]])[] =>
  [...groupByValue(nodes.map((node) => [node.name, soleTransportOf(node)] as const))]
    .flatMap(([transport, names]) => (transport === undefined ? [] : [[transport, names] as const]))
    .sort(([, a], [, b]) => b.length - a.length);

export const haveSeveralTransports = (nodes: readonly NodeView[]): boolean => byTransport(nodes).length > 1;

/** True if the two nodes report different transports, so that checking their addresses would not help. */
export const transportsDiffer = (nodes: readonly NodeView[], one: string, other: string): boolean => {
  const transportOf = (wanted: string): string | undefined => soleTransportOf(nodes.find(({ name }) => name === wanted));
  return transportOf(one) !== undefined && transportOf(other) !== undefined && transportOf(one) !== transportOf(other);
};

/**
 * Reports a transport mismatch: nodes that cannot reach their peers because they use another transport, or differ in whether they encrypt.
 */
export const transportMismatches: Check = ({ nodes }) => {
  const transports = byTransport(nodes);
  const [[commonTransport, largest] = ['', []], ...others] = transports;
  if (others.length === 0) return [];
  const minority = others.flatMap(([, names]) => names);
  const hasMajority = largest.length > minority.length;
  const plain = new Set(transports.map(([transport]) => legacyText.plainTransport(transport)));
  const explanation = plain.size === 1 ? 'If one node encrypts, all must, with matching keys' : 'Transports do not interoperate';
  return [
    {
      code: 'SEVERAL_TRANSPORTS',
      weight: 'may soon',
      text: `The nodes use different transports, so they cannot communicate: ${transports.map(([transport, names]) => `${formatList(names)} ${transport}`).join(', ')}. ${explanation}.`,
      advice: `Start ${hasMajority ? `${formatList(minority)} with ${commonTransport}` : 'all nodes with the same transport'}: check SYNOD_TRANSPORT and the keys, "transport" in the configuration, or the transport part in the program. A running cluster needs SYNOD_TRANSPORT_FROM to change it.`,
      short: 'transport mismatch',
      nodes: hasMajority ? minority : [...largest, ...minority],
    },
  ];
};
