import { SeededRandom } from '@synod/core/simulation';
import { drawDeployment, drawSwitches, drawUniformDeployment, NAMES } from './draw-deployment.js';
import type { Deployment, History, Step } from './history.js';
import { DETECTION_MS } from './member-changes.js';
import { ROLLS, replaceFounders } from './switch-tasks.js';
import { addNode, Plan, removeNode, TASKS } from './tasks.js';

const DAYS = 4;
/** Pauses that outlast two epochs of a voter, and the eight minutes after which a directory forgets a node. */
const LONG_PAUSE_MS = 65_000;
const VERY_LONG_PAUSE_MS = 600_000;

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

/** Draws a roll for each day, and sometimes another task in the middle of it. The founders may be replaced before or after the first. */
const drawSwitchWeek = (plan: Plan, tasks: readonly TaskName[]): readonly Step[] => {
  const { random } = plan;
  const steps: Step[] = [{ do: 'backup' }];
  const replacementDay = random.pick([0, 0, 0, 1, 2]);
  for (let day = 1; day <= DAYS; day++) {
    if (day === replacementDay) steps.push(...replaceFounders(plan));
    const first = random.pick([ROLLS.switch, ROLLS.switch, ROLLS.switch, ROLLS.skippedNode, ROLLS.wrongIdentity]);
    const roll = (day === 1 ? first : random.pick([ROLLS.switch, ...Object.values(ROLLS)]))(plan);
    if (tasks.length > 0 && random.chance(400)) {
      const done = random.between(1, roll.nodes.length);
      steps.push({ ...roll, nodes: roll.nodes.slice(0, done) }, ...TASKS[random.pick(tasks)](plan));
      if (done < roll.nodes.length) steps.push({ ...roll, nodes: roll.nodes.slice(done) });
    } else steps.push(roll);
    steps.push(plan.pause(), { do: 'check' });
    if (day === DAYS || random.chance(500)) steps.push({ do: 'repair' });
  }
  return steps;
};

/**
 * Draws the deployment and the tasks of a seed. Of each twenty seeds, two found and grow a uniform cluster, one replaces all of its nodes, and four switch
 * their protocol.
 */
const drawTasks = (seed: number): History => {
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
  if (seed % 10 === 1 || seed % 10 === 2) {
    const isUsed = (feature: string): boolean => feature !== 'rollBack' && isOn(feature);
    const deployment = drawDeployment(random, isUsed);
    return { seed, deployment, steps: drawSwitchWeek(new Plan(random, deployment), COMPOSED_TASKS.filter(isUsed)) };
  }
  const deployment = drawDeployment(random, isOn);
  const tasks = COMPOSED_TASKS.filter(isOn);
  return { seed, deployment, steps: drawWeek(new Plan(random, deployment), tasks.length > 0 ? tasks : COMPOSED_TASKS) };
};

/** Lets the cluster calm down before some changes, so that their checks apply. */
const withCalmChanges = (random: SeededRandom, steps: readonly Step[]): readonly Step[] =>
  steps.flatMap((step): readonly Step[] => {
    if (step.do !== 'change' || step.inBackground || random.chance(400)) return [step];
    return [...(random.chance(400) ? [{ do: 'repair' } as const] : []), { do: 'wait', ms: DETECTION_MS }, step];
  });

/** Prolongs one pause in some histories. */
const withLongPause = (random: SeededRandom, steps: readonly Step[]): readonly Step[] => {
  if (!random.chance(150)) return steps;
  const at = random.pick(steps.flatMap((step, i) => (step.do === 'wait' ? i : [])));
  return steps.with(at, { do: 'wait', ms: random.chance(200) ? VERY_LONG_PAUSE_MS : LONG_PAUSE_MS });
};

const RESTORE_DRILL: readonly Step[] = [{ do: 'backup' }, { do: 'restore', copies: [], withBackup: true }, { do: 'repair' }];

/** Draws the history of a seed. Some histories end with a restore from a new backup. */
export const drawHistory = (seed: number): History => {
  const history = drawTasks(seed);
  const random = new SeededRandom(seed).split('pace');
  const steps = withCalmChanges(random, withLongPause(random, history.steps));
  return { ...history, steps: random.chance(200) ? [...steps, ...RESTORE_DRILL] : steps };
};
