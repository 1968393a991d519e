/** The operator's tasks and slips around a switch of protocol. */

import { QUORUM_SHAPES, some } from './draw-deployment.js';
import type { ProtocolEdit, Step, StepArguments } from './history.js';
import { addNode, type Plan, removeNode } from './tasks.js';

export type Roll = { readonly do: 'roll' } & Readonly<StepArguments['roll']>;

const drawEdit = ({ random }: Plan): ProtocolEdit =>
  random.pick<ProtocolEdit>([
    {},
    {},
    { quorums: 'home site' },
    { quorums: 'home site' },
    { quorums: random.pick(['two thirds', 'small writes'] as const) },
    { quorums: random.pick(['majority', ...QUORUM_SHAPES] as const), classic: true },
  ]);

/** Returns all members and some clients, in random order. */
const allMachines = ({ random, nodes, deployment }: Plan): readonly string[] =>
  random.shuffle([...nodes, ...some(random, deployment.clients ?? [], 0, 1)]);

const rollOf = ({ random, deployment }: Plan, roll: Omit<Roll, 'do'>): Roll => ({
  do: 'roll',
  ...(random.chance(300) && { group: random.pick(deployment.groups).name }),
  ...roll,
});

export const ROLLS = {
  switch: (plan) => rollOf(plan, { to: drawEdit(plan), nodes: allMachines(plan), ...(plan.random.chance(300) && { atOnce: true }) }),
  skippedNode: (plan) => rollOf(plan, { to: drawEdit(plan), nodes: allMachines(plan).slice(1) }),
  rollback: (plan) => rollOf(plan, { nodes: allMachines(plan), followsAdvice: true }),
  hastyRollback: (plan) => rollOf(plan, { nodes: allMachines(plan), ...(plan.random.chance(500) && { atOnce: true }) }),
  rolledBackNodes: (plan) => rollOf(plan, { nodes: plan.victims(), atOnce: true }),
  wrongIdentity: (plan) => {
    const { random } = plan;
    const slip = random.pick(['no startedAs', 'no startedAs', 'other startedAs', 'other initialQuorums'] as const);
    const nodes = random.chance(400) ? allMachines(plan) : plan.victims();
    return rollOf(plan, { to: { slip, ...(random.chance(500) && { quorums: 'home site' }) }, nodes, atOnce: true });
  },
} satisfies Record<string, (plan: Plan) => Roll>;

/** Replaces every initial node, under its own name or, in a small cluster, under a new one. */
export const replaceFounders = (plan: Plan): readonly Step[] => {
  const { nodes } = plan.deployment;
  const repair = { do: 'repair' } as const;
  if (nodes.length > 3 || plan.random.chance(600))
    return nodes.flatMap((node): Step[] => [{ do: 'loseVolume', nodes: [node] }, { do: 'start', nodes: [node] }, repair]);
  return nodes.flatMap((node, i) => [...addNode(plan, 'def'[i], true), repair, ...removeNode(plan, node), repair]);
};
