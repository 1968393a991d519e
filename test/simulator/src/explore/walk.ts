import type { Flight, HistoryResult, ListClient, SeededRandom, Subject, Workload } from '@synod/core/simulation';
import type { TracedEvent } from '@synod/core/tracing';
import { SimulatedCluster } from '../../../../packages/core/dist/simulation/simulated-cluster.js';
import { CONDITIONS, slowDisk } from './conditions.js';
import { walkCoverage } from './coverage.js';
import { drawSteps, firstSteps } from './draw/draw.js';
import { EventWaiter, type Frequencies } from './event-waiter.js';
import { ExecutedCommands } from './executed-commands.js';
import { InvariantChecker } from './invariant-checker.js';
import { Player } from './player.js';
import { glancing, isOneList } from './read-invariants.js';
import type { Copies } from './restored.js';
import { StateAbstraction } from './state-abstraction.js';
import { describeStep, type Step } from './step.js';

/** The result of a walk. */
export interface WalkResult {
  readonly steps: readonly Step[];
  /** The names of the world's states after each step. */
  readonly states: readonly (readonly string[])[];
  /** The number of dangers that the specification reports after each step. */
  readonly dangers: readonly number[];
  readonly result: HistoryResult;
  readonly moments: EventWaiter;
  /** The copies of disks to restore. */
  readonly copies: readonly Copies[];
  /** All commands that were executed, in order. */
  readonly ops: readonly string[];
}

/** The time in ms that a cluster gets to boot before the first step. */
const BOOT_MS = 1000;
/** A walk may have as many events as a history of this length, in ms. */
const EVENT_BUDGET_MS = 20_000;
/** The recovery timeout in ms. It is long because a removed member that lags far behind polls rarely. */
const RECOVERY_MS = 60_000;
/** The recovery timeout if programs must be repaired, where each failing command needs a restart of a node. */
const RECOVERY_WITH_REPAIRS_MS = 3 * RECOVERY_MS;

/** The budget of the linearizability search. One walk in a few thousand has two dozen concurrent calls. */
const MAX_SEARCH_STEPS = 10_000_000;

/**
 * One in this many seeds starts with clocks that are ahead. For half of these the clocks are corrected at once, so that log time runs
 * slower than real time.
 */
const SEEDS_AHEAD = 4;
/** The offset of such clocks, in ms. */
const CLOCK_OFFSET_MS = 600_000;

/** One in this many seeds has a client node outside the cluster. */
const SEEDS_OUTSIDE = 3;

/** One in this many seeds has disks with a sync latency. */
const SEEDS_SLOW = 5;

/** The options for extending a walk with random steps. */
export interface WalkExtension {
  readonly random: SeededRandom;
  /** The minimum number of steps to draw. */
  readonly steps: number;
  /** The events and the kinds of message seen in earlier walks. */
  readonly moments: Frequencies;
  readonly kinds: Frequencies;
  /** Called before each drawn step. */
  beforeDrawnStep(step: Step): void;
}

/** Receives every event, and every frame that is sent. */
export interface WalkListener {
  listen(event: TracedEvent): void;
  follow(flight: Flight): void;
}

/**
 * Performs `steps`, and then optionally further steps that are drawn based on the state of the world. Finally ends all faults, and checks
 * the history.
 */
export const walk = (
  subject: Subject<unknown>,
  seed: number,
  steps: readonly Step[],
  further?: WalkExtension,
  { listen, follow }: Partial<WalkListener> = {},
): WalkResult => {
  const abstraction = new StateAbstraction();
  const executedCommands = new ExecutedCommands();
  const moments = new EventWaiter();
  const checker = new InvariantChecker(subject, () => scene);
  const invariants = [...checker.invariants, abstraction.invariant, executedCommands.invariant];
  const workload = isOneList(subject) ? glancing(subject.workload as Workload<ListClient>) : subject.workload;
  const how = {
    seed,
    clients: 0,
    duration: EVENT_BUDGET_MS,
    recovery: subject.mayFail === undefined ? RECOVERY_MS : RECOVERY_WITH_REPAIRS_MS,
    ...(seed % SEEDS_SLOW === 0 && { disk: slowDisk(seed / SEEDS_SLOW) }),
    linearizability: { steps: MAX_SEARCH_STEPS },
    newcomersCome: true,
    workload,
    clientNodes: seed % SEEDS_OUTSIDE === 0 ? (subject.clientNodes ?? []) : [],
    coverage: walkCoverage,
  };
  const observe = (event: TracedEvent): void => {
    moments.observe(event);
    checker.observe(event);
    listen?.(event);
  };
  const scene = new SimulatedCluster({ ...subject, ...CONDITIONS, ...how, invariants }, observe, follow);
  const { world } = scene;
  if (seed % SEEDS_AHEAD === 0) for (const host of world.hosts.values()) host.clockOffset = CLOCK_OFFSET_MS;
  const player = new Player(scene, { ...subject, workload }, moments, executedCommands, checker);
  const taken: Step[] = [];
  const states: (readonly string[])[] = [];
  const dangers: number[] = [];
  /** Runs the effects of the last step, and records the resulting state. */
  const settle = (next: Step): void => {
    player.settle(next);
    const last = taken.at(-1);
    if (last === undefined || states.length === taken.length) return;
    states.push(abstraction.after(last.do));
    dangers.push(world.observers.dangers().length);
  };
  /** Writes the next step to the transcript. */
  const announce = (step: Step, number?: number): void =>
    listen?.({ at: world.now(), node: '*', event: 'step', number, does: describeStep(step) });
  const take = (step: Step): void => {
    const before = world.now();
    settle(step);
    taken.push(step);
    announce(step, taken.length);
    checker.beforeStep(step);
    // A step that failed but took time must stay in the schedule, so that a replay takes the same time.
    if (!player.perform(step) && world.now() === before) taken.pop();
  };
  const result = scene.play(() => {
    world.runFor(BOOT_MS);
    if (seed % (2 * SEEDS_AHEAD) === 0) for (const host of world.hosts.values()) host.clockOffset = 0;
    for (const step of steps) take(step);
    if (further !== undefined) {
      const { random, kinds } = further;
      const end = taken.length + further.steps;
      const focus = random.pick([...player.nodes, ...(subject.newcomers ?? [])]);
      const go = (drawn: readonly Step[]): void => {
        for (const step of drawn) {
          further.beforeDrawnStep(step);
          take(step);
        }
      };
      if (steps.length === 0) go(firstSteps({ random, nodes: player.nodes, focus }));
      while (taken.length < end)
        go(
          drawSteps({
            random,
            world,
            nodes: player.nodes,
            newcomers: subject.newcomers,
            focus,
            few: subject.model !== undefined || subject.mayFail !== undefined,
            moments: further.moments,
            kinds,
          }),
        );
    }
    const end: Step = { do: 'heal' };
    settle(end);
    announce(end);
    player.perform(end);
  });
  return { steps: taken, states, dangers, result, moments, copies: player.copies, ops: executedCommands.ops };
};
