import { SeededRandom } from '@synod/core/simulation';
import { drawDeployment, drawSwitches, drawUniformDeployment, NAMES } from './draw-deployment.js';
import type { Deployment, History, Step } from './history.js';
import { addNode, Plan, removeNode, TASKS } from './tasks.js';

const DAYS = 4;

type TaskName = keyof typeof TASKS;

const COMPOSED_TASKS = (Object.keys(TASKS) as TaskName[]).filter((name) => name !== 'restoreInPlace');
const FOUNDING_TASKS: readonly TaskName[] = [
  'addition',
  'addition',
  'removal',
  'lostVolumes',
  'lostVolumes',
  'partition',
  'restoreInPlace',
];

/** Draws a task for each day. Half of the days end with a repair, so that faults also pile up. */
const drawWeek = (plan: Plan, tasks: readonly TaskName[]): readonly Step[] => {
  const steps: Step[] = [{ do: 'backup' }];
  for (let day = 1; day <= DAYS; day++) {
    steps.push(...TASKS[plan.random.pick(tasks)](plan), plan.pause());
    if (day === DAYS || plan.random.chance(500))
      steps.push({ do: 'repair' }, ...plan.maybe(400, { do: 'rollingRestart', nodes: [plan.node()] }));
  }
  return steps;
};

/** Replaces every initial node under a new name. A group is added after the first replacement, and another after the last. */
const drawTurnover = (plan: Plan, { nodes }: Deployment): readonly Step[] => {
  const successors = NAMES.slice(nodes.length, nodes.length + 3);
  // A single node first grows to three, so that the cluster survives a lost disk.
  const steps = successors.splice(nodes.length).flatMap((node): Step[] => [...addNode(plan, node), { do: 'repair' }]);
  for (const [i, old] of nodes.entries()) {
    steps.push(
      ...addNode(plan, successors[i]),
      { do: 'repair' },
      ...plan.maybe(330, { do: 'crash', nodes: [old] }),
      ...removeNode(plan, old),
    );
    if (i === 0) steps.push({ do: 'deploy', group: { name: 'jobs' } });
    if (i === nodes.length - 1) steps.push({ do: 'deploy', group: { name: 'locks' } });
    const emptied = [plan.node()];
    steps.push(...plan.maybe(500, { do: 'loseVolume', nodes: emptied }, { do: 'start', nodes: emptied }), plan.pause(), { do: 'repair' });
  }
  return steps;
};

/** Draws the history of a seed. Of each twenty seeds, two found and grow a uniform cluster, and one replaces all of its nodes. */
export const drawHistory = (seed: number): History => {
  const random = new SeededRandom(seed);
  if (seed % 10 === 0) {
    const deployment = drawUniformDeployment(random);
    return { seed, deployment, steps: drawWeek(new Plan(random, deployment), FOUNDING_TASKS) };
  }
  if (seed % 20 === 15) {
    const uniform = drawUniformDeployment(random);
    const deployment = { ...uniform, seeds: NAMES.slice(uniform.nodes.length, uniform.nodes.length + 3) };
    return { seed, deployment, steps: drawTurnover(new Plan(random, deployment), deployment) };
  }
  const isOn = drawSwitches(random);
  const deployment = drawDeployment(random, isOn);
  const tasks = COMPOSED_TASKS.filter(isOn);
  return { seed, deployment, steps: drawWeek(new Plan(random, deployment), tasks.length > 0 ? tasks : COMPOSED_TASKS) };
};
