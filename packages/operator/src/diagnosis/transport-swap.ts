import { formatList } from '../text/format.js';
import type { NodeView } from '../view/cluster-view.js';
import { groupByValue } from '../view/group-by-value.js';
import type { Check, Finding } from './finding.js';

/** True if the node takes part in a swap, and listens on both transports. */
export const listensOnBoth = ({ status }: NodeView): boolean => status?.transportSwap !== undefined && status.transportSwap.step < 3;

const stepText = ({ status }: NodeView): string => {
  if (status === undefined) return 'at an unknown step';
  const { transportSwap: swap, transport = 'one transport' } = status;
  if (swap?.isAutomatic) return `on both ${swap.from} and ${swap.to}`;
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
  const hasNew = (node: NodeView): boolean => listensOnBoth(node) && node.status?.transportSwap?.to === swap.to;
  const unreachable = swap.membersOnlyOnOld.filter((member) => nodes.some((node) => node.name === member && hasNew(node)));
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

type Swap = NonNullable<NonNullable<NodeView['status']>['transportSwap']>;

const nextStepOf = (nodes: readonly NodeView[], swaps: readonly Swap[]): string => {
  // Some members may still have the settings of the previous swap.
  const { from, to, isAutomatic } = swaps.find((swap) => !swaps.some((later) => later.from === swap.to)) ?? swaps[0]!;
  const stepOf = ({ status }: NodeView): number => {
    if (status?.transportSwap === undefined) return status?.transport === to ? 3 : 0;
    return status.transportSwap.to === to ? status.transportSwap.step : 0;
  };
  const silent = nodes.filter(({ status }) => status === undefined).map(({ name }) => name);
  const step = Math.min(...nodes.filter(({ status }) => status !== undefined).map(stepOf));
  const behind = formatList(nodes.filter((node) => node.status !== undefined && stepOf(node) === step).map(({ name }) => name));
  const restart = (how: string): string => `Next: restart ${behind} ${how}, one at a time.`;
  if (step < 2) return restart(isAutomatic ? `with the settings that swap ${from} for ${to}` : `at step ${step + 1}`);
  if (silent.length > 0) return `Next: make sure that ${formatList(silent)} can run on ${to}. Keep ${from} until then.`;
  const current = swaps.filter((swap) => swap.to === to);
  const unreached = [...new Set(current.flatMap(({ membersOnlyOnOld }) => membersOnlyOnOld))];
  if (unreached.length > 0) return `Next: wait until all members reach ${formatList(unreached)} over ${to}. Keep ${from} until then.`;
  const clients = [...new Set(current.flatMap(({ clientsOnOld }) => clientsOnOld))];
  if (clients.length > 0)
    return `Next: restart these clients on ${to}, unless they have exited, because they used ${from} in the last 40 s: ${formatList(clients)}.`;
  if (isAutomatic)
    return `All traffic uses ${to}. Next: unset SYNOD_TRANSPORT_FROM, or remove swapTransport, in any later deployment, which closes ${from}.`;
  return step === 2 ? restart('at step 3') : 'Next: replace swapTransport with the new transport in any later deployment.';
};

/** Reports each member's step in a swap of transports, the next step, and the obstacles to it. */
export const transportSwaps: Check = ({ nodes }) => {
  const swaps = nodes.flatMap(({ status }) => status?.transportSwap ?? []);
  if (swaps.length === 0) return [];
  const steps = [...groupByValue(nodes.map((node) => [node.name, stepText(node)] as const))];
  return [
    ...nodes.flatMap((node) => problemsOf(node, nodes)),
    {
      code: 'TRANSPORT_SWAP',
      weight: 'note',
      text: `Transport swap: ${steps.map(([step, names]) => `${formatList(names)} ${names.length === 1 ? 'is' : 'are'} ${step}`).join('; ')}.`,
      advice: nextStepOf(nodes, swaps),
      short: 'transport swap',
      nodes: nodes.filter(listensOnBoth).map(({ name }) => name),
    },
  ];
};
