import { checkProgress } from './availability-checks.js';
import type { Step, StepArguments } from './history.js';
import { changeChecked } from './member-changes.js';
import { OBSERVATION_INTERVAL_MS, type OperatorWeek } from './operator-week.js';
import { repair } from './repair.js';
import { restore, restoreInPlace, takeBackup, volumesOf, withAllStopped } from './restores.js';
import { deploy, rollingRestart } from './rollouts.js';
import { roll } from './switches.js';

/** Max time that `interrupt` waits for a membership change to begin. */
const CHANGE_START_TIMEOUT_MS = 6000;
/** Number of scheduler events between observations while a membership change runs, which takes almost no virtual time. */
const OBSERVATION_INTERVAL_EVENTS = 8;

type Perform<Arguments> = (week: OperatorWeek, step: Readonly<Arguments>) => unknown;

/** Creates a step that acts on each of its nodes that is a server. */
const onEach =
  <Arguments extends { readonly nodes: readonly string[] }>(
    act: (week: OperatorWeek, node: string, step: Arguments) => unknown,
  ): Perform<Arguments> =>
  (week, step) => {
    for (const node of step.nodes) if (week.cluster.servers.some(({ id }) => id === node)) act(week, node, step);
  };

const STEPS: { readonly [Name in keyof StepArguments]: Perform<StepArguments[Name]> } = {
  wait: (week, { ms }) => week.run(ms),
  start: (week, { nodes }) => nodes.map((node) => week.start(node)),
  crash: (week, { nodes }) => nodes.map((node) => week.crash(node)),
  stop: onEach((week, node) => week.stop(node)),
  /** Crashes a node in the middle of the next membership change. */
  interrupt: (week, { node, afterEvents }) => {
    const { cluster } = week;
    let isChanging = false;
    for (const { id, isUp } of cluster.servers)
      if (isUp) cluster.node(id).events$.subscribe(({ event }) => (isChanging ||= event === 'joins' || event === 'members changed'));
    const end = week.now + CHANGE_START_TIMEOUT_MS;
    for (let next = 0; !isChanging && week.now < end && cluster.scheduler.step();) {
      if (week.now < next) continue;
      week.observe();
      next = week.now + OBSERVATION_INTERVAL_MS;
    }
    for (let left = isChanging ? afterEvents : 0; left > 0 && cluster.scheduler.step(); left--)
      if (left % OBSERVATION_INTERVAL_EVENTS === 0) week.observe();
    week.crash(node);
  },
  partition: (week, { nodes }) => week.partition(nodes),
  heal: (week) => week.partition([]),
  fill: onEach((week, node, { resource }) => {
    week.cluster.machine(node).shortOf = resource;
  }),

  // These steps leave their nodes stopped.
  loseVolume: onEach((week, node) => week.swapVolume(node)),
  unmount: onEach((week, node) => {
    const volume = week.swapVolume(node);
    if (volume !== undefined) week.cluster.machine(node).unmounted.push(volume);
  }),
  remount: onEach((week, node) => {
    const volume = week.cluster.machine(node).unmounted.at(-1);
    if (volume !== undefined) week.remount(node, volume);
  }),
  /** Mounts a copy of the node's snapshot, and keeps the current volume. */
  mountSnapshot: onEach((week, node) => {
    const copy = week.snapshots.get(node)?.data.clone();
    if (copy === undefined) return;
    copy.isOutdated = true;
    week.founding = undefined;
    const volume = week.swapVolume(node, copy);
    if (volume !== undefined) week.cluster.machine(node).unmounted.push(volume);
  }),
  forgetJoin: (week, { node }) => {
    if (week.cluster.initial.nodes.includes(node) || week.model.entriesOf(node).length === 0) return;
    week.crash(node);
    week.cluster.machine(node).forgetsJoin = true;
  },
  /** Returns a node to the previous program. */
  rollBack: (week, { node }) => {
    if (week.crash(node)) week.cluster.machine(node).hasPreviousProgram = true;
  },

  snapshot: onEach((week, node) => {
    week.labelVolumes();
    const volume = week.cluster.storages.get(node);
    if (volume?.version && !volume.isOutdated) week.snapshots.set(node, { data: volume.clone(), acknowledged: week.ledger.acknowledged });
  }),
  /** Starts a machine that is to be added. */
  provision: (week, { node }) => {
    const { cluster } = week;
    cluster.machine(node).isRetired = false;
    week.start(node);
  },
  change: changeChecked,
  rollingRestart: (week, { nodes }) => rollingRestart(week, nodes),
  roll,
  /** Adds a group to the program. */
  deploy: (week, { group }) => week.cluster.groups.some(({ name }) => name === group.name) || deploy(week, group),
  backup: takeBackup,
  restore: (week, { copies, withBackup = false }) => withAllStopped(week, () => restore(week, volumesOf(week, copies), withBackup)),
  restoreInPlace,
  check: checkProgress,
  repair,
};

export const perform = async (week: OperatorWeek, step: Step): Promise<void> => {
  await (STEPS[step.do] as Perform<Step>)(week, step);
};
