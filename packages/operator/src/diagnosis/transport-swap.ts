import { formatList } from '../text/format.js';
import type { NodeView } from '../view/cluster-view.js';
import { groupByValue } from '../view/group-by-value.js';
import type { Check, Finding } from './finding.js';

/** True if the node takes part in a swap, and listens on both transports. */
export const listensOnBoth = ({ status }: NodeView): boolean => status?.transportSwap !== undefined && status.transportSwap.step < 3;

const stepText = ({ status }: NodeView): string => {
  if (status === undefined) return 'at an unknown step';
  const { transportSwap: swap, transport = 'one transport' } = status;
  return swap === undefined ? `only on ${transport}` : `at step ${swap.step} of 3 from ${swap.from} to ${swap.to}`;
};

const problemsOf = ({ name, status }: NodeView, nodes: readonly NodeView[]): readonly Finding[] => {
  const swap = status?.transportSwap;
  if (swap === undefined) return [];
  const findings: Finding[] = [];
  if (swap.waiting !== undefined)
    findings.push({
      code: 'SWAP_STEP_TOO_EARLY',
      weight: 'may soon',
      text: `Node ${name} is not ready: ${swap.waiting}.`,
      advice: `Complete step ${swap.step - 1} on the other members, or restart ${name} at its previous step.`,
      short: 'swap step too early',
      nodes: [name],
    });
  const unreachable = swap.membersOnlyOnOld.filter((member) => nodes.some((node) => node.name === member && listensOnBoth(node)));
  if (unreachable.length > 0)
    findings.push({
      code: 'NEW_TRANSPORT_UNREACHABLE',
      weight: 'may soon',
      text: `Node ${name} reaches ${formatList(unreachable)} over ${swap.from}, but not over ${swap.to}.`,
      advice: 'Check the addresses, keys and firewall rules of the new transport before you take the next step.',
      short: 'new transport fails',
      nodes: [name],
    });
  return findings;
};

/** Reports each member's step in a swap of transports, and the obstacles to the next step. */
export const transportSwaps: Check = ({ nodes }) => {
  const swaps = nodes.flatMap(({ status }) => status?.transportSwap ?? []);
  if (swaps.length === 0) return [];
  const steps = [...groupByValue(nodes.map((node) => [node.name, stepText(node)] as const))];
  const clients = [...new Set(swaps.flatMap(({ clientsOnOld }) => clientsOnOld))];
  return [
    ...nodes.flatMap((node) => problemsOf(node, nodes)),
    {
      code: 'TRANSPORT_SWAP',
      weight: 'note',
      text: `Transport swap: ${steps.map(([step, names]) => `${formatList(names)} ${names.length === 1 ? 'is' : 'are'} ${step}`).join('; ')}.`,
      advice:
        clients.length === 0
          ? ''
          : `Before step 3, move the clients that used the old transport in the last 40 s, unless they have exited: ${formatList(clients)}.`,
      short: 'transport swap',
      nodes: nodes.filter(listensOnBoth).map(({ name }) => name),
    },
  ];
};
